package openid

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// secretPart is the length from which a fragment of a secret is redacted. Providers may truncate what they echo.
const secretPart = 8

// redact replaces with *** each word of an error that contains part of the client secret or of the other secrets. A
// provider's error may echo the request. The result wraps nothing, so the original text is unreachable.
func (p *Provider) redact(err error, others ...string) error {
	id, secret := p.cfg.ClientID, p.cfg.ClientSecret
	var forms []string
	if secret != "" {
		// RFC 6749, section 2.3.1, encodes both parts of the Authorization header.
		for _, text := range []string{secret, id + ":" + secret, url.QueryEscape(id) + ":" + url.QueryEscape(secret)} {
			forms = append(forms, base64.StdEncoding.EncodeToString([]byte(text)))
		}
	}
	for _, text := range append(others, secret) {
		inJSON, _ := json.Marshal(text) // can't fail for a string
		forms = append(forms, text, url.QueryEscape(text), html.EscapeString(text),
			strings.Trim(string(inJSON), `"`), strings.Trim(strconv.Quote(text), `"`))
	}

	text := fmt.Sprintf("%.2000s", err)
	hidden := make([]bool, len(text))
	for _, form := range forms {
		n := min(secretPart, len(form))
		for i := 0; n > 0 && i+n <= len(text); i++ {
			if strings.Contains(form, text[i:i+n]) {
				for j := range n {
					hidden[i+j] = true
				}
			}
		}
	}
	words := strings.Split(text, " ")
	at := 0
	for i, word := range words {
		if slices.Contains(hidden[at:at+len(word)], true) {
			words[i] = "***"
		}
		at += len(word) + 1
	}
	return errors.New(strings.Join(words, " "))
}
