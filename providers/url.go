package providers

import (
	"slices"
	"strings"
)

// decodedURL returns a URL as HubSpot signs it, with the characters in urlDecoder unescaped.
func decodedURL(url string) string { return urlDecoder.Replace(url) }

var urlDecoder = func() *strings.Replacer {
	var pairs []string
	for encoded, decoded := range map[string]string{
		"%3A": ":", "%2F": "/", "%3F": "?", "%40": "@", "%21": "!", "%24": "$",
		"%27": "'", "%28": "(", "%29": ")", "%2A": "*", "%2C": ",", "%3B": ";",
	} {
		pairs = append(pairs, encoded, decoded, strings.ToLower(encoded), decoded)
	}
	return strings.NewReplacer(pairs...)
}()

// maxReordered is the most query parameters for which all orders are tried. 120 orders take 0.1 ms.
const maxReordered = 5

// anyOrderScheme also accepts a signature of the URL with its query parameters in a different order. Twilio signs a
// URL as it was entered, but sorts the query before it sends the request.
type anyOrderScheme struct{ scheme }

func (s anyOrderScheme) matches(c *requestState) Reason {
	reason := s.scheme.matches(c)
	if reason != SignatureMismatch {
		return reason
	}
	sent := c.req
	defer func() { c.req = sent }()
	for _, url := range reordered(sent.URL) {
		signed := *sent
		signed.URL = url
		c.req = &signed
		if s.scheme.matches(c) == "" {
			return ""
		}
	}
	return reason
}

// reordered returns the URL with every other order of its query parameters. It returns nil if there are too many, or
// if a name is repeated, because the order of those values may matter.
func reordered(url string) []string {
	path, query, _ := strings.Cut(url, "?")
	parameters := strings.Split(query, "&")
	if len(parameters) < 2 || len(parameters) > maxReordered {
		return nil
	}
	names := map[string]bool{}
	for _, parameter := range parameters {
		name, _, _ := strings.Cut(parameter, "=")
		if names[name] {
			return nil
		}
		names[name] = true
	}
	var urls []string
	var permute func(done, left []string)
	permute = func(done, left []string) {
		if len(left) == 0 {
			if other := path + "?" + strings.Join(done, "&"); other != url {
				urls = append(urls, other)
			}
			return
		}
		for i, next := range left {
			permute(append(done, next), slices.Delete(slices.Clone(left), i, i+1))
		}
	}
	permute(make([]string, 0, len(parameters)), parameters)
	return urls
}

// listedHeaders returns the values of the headers that a signature pair lists. The pair separates names with spaces,
// and the result separates values with dots. It returns false if a header is missing or repeated.
func (c *requestState) listedHeaders(pair string) (string, bool) {
	names, ok := c.pair(pair)
	if !ok {
		return "", false
	}
	var values []string
	for name := range strings.SplitSeq(names, " ") {
		value, ok := only(withoutCopies(c.req.Header.Values(name)))
		if !ok || len(values) == maxCandidates {
			return "", false
		}
		values = append(values, value)
	}
	return strings.Join(values, "."), true
}
