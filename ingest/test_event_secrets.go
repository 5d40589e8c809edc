package ingest

import (
	"crypto/rand"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// withFakeSecrets returns a copy of the ingress for a test event. The copy has random values for all secrets that a
// request contains in plain text: the token, the path token and the password. A source's settings control what is
// stored of a test event, so an admin of the source could otherwise use a test to read the real secrets.
func (in *ingress) withFakeSecrets() (*ingress, error) {
	standIn, source := *in, *in.source
	standIn.source = &source

	source.AccessKeys = slices.Clone(source.AccessKeys)
	for i := range source.AccessKeys {
		source.AccessKeys[i].Secret = inbox.Secret(rand.Text())
	}

	if in.verifier == nil {
		return &standIn, nil
	}
	var err error
	if standIn.verifier, err = in.verifier.StandIn(); err != nil {
		return nil, err
	}
	standIn.access, err = newAccess(&source)
	return &standIn, err
}
