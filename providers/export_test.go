package providers

import (
	"cmp"
	"maps"
)

// Sample has the keys of a sheet's sample.
type Sample struct {
	ContentType    string `yaml:"content_type"`
	Headers, Query map[string]string
	Opened         string
	Payload        string
	Body           string
}

// SignSample is like Sign, with the parts of the sheet's sample replaced that the given one sets.
func (v *Verifier) SignSample(given Sample, d Draft) (*Request, error) {
	merged := func(base, over map[string]string) map[string]string {
		all := map[string]string{}
		maps.Copy(all, base)
		maps.Copy(all, over)
		return all
	}
	s := v.spec.sample
	s.contentType = cmp.Or(given.ContentType, s.contentType)
	s.body = cmp.Or(given.Body, s.body)
	s.opened = cmp.Or(given.Opened, s.opened)
	s.payload = cmp.Or(given.Payload, s.payload)
	s.headers, s.query = merged(s.headers, given.Headers), merged(s.query, given.Query)
	return v.signDraft(&s, d)
}

// Sample returns the texts of the sheet's sample.
func (v *Verifier) Sample() Sample {
	s := &v.spec.sample
	return Sample{Opened: s.opened, Payload: s.payload, Body: s.body}
}

// SignAny signs a sample with the given texts, whether or not the source would accept it.
func (v *Verifier) SignAny(given Sample, d Draft) (*Request, error) {
	s := v.spec.sample
	s.opened = given.Opened
	s.payload = given.Payload
	s.body = given.Body
	s.contentType = cmp.Or(given.ContentType, s.contentType)
	r, opened := v.fillSample(&s, d)
	if v.scheme == nil {
		return r, nil
	}
	return r, v.sign(r, opened, false)
}
