// Package pulled decodes the response to a poll of receiver.Worker. Its tests are among those of receiver.
package pulled

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"net/http"
)

// Claim identifies a worker's claim on a delivery.
type Claim struct {
	ID    string `json:"id"`
	Token string `json:"claim_token"`
}

// Response is the response to a poll.
type Response struct {
	Items        []Delivery `json:"items"`
	LeaseSeconds int        `json:"lease_seconds"`
}

// Delivery is a delivery that the poll has claimed.
type Delivery struct {
	Claim
	Headers []struct {
		Name  string `json:"name"`
		Value string `json:"value"`
		Exact []byte `json:"value_base64"`
	} `json:"headers"`
	Body []byte `json:"body_base64"`
}

// Header returns the delivery's headers, with their exact bytes.
func (d *Delivery) Header() http.Header {
	header := make(http.Header, len(d.Headers))
	for _, h := range d.Headers {
		header.Add(h.Name, cmp.Or(string(h.Exact), h.Value))
	}
	return header
}

// bodyField precedes the body of a delivery. It can't occur within a JSON string, whose quotes are escaped.
const bodyField = `"body_base64":"`

// Decode reads the response to a poll. The bodies are most of it, and encoding/json would scan them three times before
// it decodes them. So they are cut out first, unless a proxy has rewritten the response.
func (p *Response) Decode(text []byte) error {
	rest, bodies := cutBodies(text)
	if json.Unmarshal(rest, p) != nil || len(p.Items) != len(bodies) {
		*p = Response{}
		return json.Unmarshal(text, p)
	}
	for i, body := range bodies {
		p.Items[i].Body = body
	}
	return nil
}

// cutBodies returns the text with empty bodies, and the decoded bodies. It returns nothing if one isn't plain base64.
func cutBodies(text []byte) (rest []byte, bodies [][]byte) {
	for {
		before, after, found := bytes.Cut(text, []byte(bodyField))
		rest = append(rest, before...)
		if !found {
			return rest, bodies
		}
		encoded, after, _ := bytes.Cut(after, []byte(`"`))
		body, err := base64.StdEncoding.AppendDecode([]byte{}, encoded)
		if err != nil {
			return nil, nil
		}
		rest = append(rest, bodyField+`"`...)
		bodies = append(bodies, body)
		text = after
	}
}
