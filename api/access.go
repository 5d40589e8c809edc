package api

import (
	"context"
	"math"
	"net/netip"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/network"
)

// setAccess applies the access fields of a request to the source. Omitted fields stay unchanged.
func (s *server) setAccess(ctx context.Context, source *inbox.Source, in *Access, now time.Time) error {
	if in == nil {
		return nil
	}
	if in.Networks != nil {
		source.Networks = make([]netip.Prefix, len(*in.Networks))
		for i, text := range *in.Networks {
			source.Networks[i], _ = network.Parse(text) // already validated
		}
	}
	overlap := duration(or(in.Overlap, defaultOverlap))
	replace := func(field string, key inbox.AccessKey, overlap time.Duration) error {
		if err := s.checkNewSecret(ctx, field, key.Secret.Reveal()); err != nil {
			return err
		}
		source.AccessKeys = inbox.ReplaceAccessKey(source.AccessKeys, key, now, overlap)
		if len(source.AccessKeys) > maxSecrets {
			return conflict("The source already has the maximum of %d valid path tokens and passwords. "+
				"Set overlap to 0s to expire the old values immediately.", maxSecrets)
		}
		return nil
	}
	tokenOverlap := overlap
	if in.Overlap == nil && source.PathToken() == "" {
		tokenOverlap = math.MaxInt64 // a token that was removed earlier keeps the end that was chosen then
	}
	switch token := or(in.PathToken, ""); {
	case token != "":
		if err := replace("access.path_token", inbox.AccessKey{Secret: inbox.Secret(token)}, tokenOverlap); err != nil {
			return err
		}
	case in.PathToken != nil && source.TakesRequests() && source.SecretFault == "":
		// The provider still calls the old URL, and a 404 would leave no copy of its events.
		source.AccessKeys = inbox.EndAccessKeys(source.AccessKeys, false, now, tokenOverlap)
	case in.PathToken != nil: // the token may be what makes the source unusable
		source.AccessKeys = inbox.EndAccessKeys(source.AccessKeys, false, now, 0)
	}
	switch username := or(in.Username, ""); {
	case username == "" && in.Password != nil:
		return invalid("access.username", "is required with a password")
	case username != "" && in.Password == nil:
		return invalid("access.password", "is required with a username")
	case username != "":
		return replace("access.password", inbox.AccessKey{Username: username, Secret: inbox.Secret(*in.Password)}, overlap)
	case in.Username != nil: // requests with the old password still pass
		source.AccessKeys = inbox.EndAccessKeys(source.AccessKeys, true, now, 0)
	}
	return nil
}

// showAccess returns the source's access restrictions without their secrets.
func showAccess(s *inbox.Source) ShownAccess {
	username, _ := s.BasicAuth()
	shown := ShownAccess{
		Networks: make([]string, len(s.Networks)), PathToken: s.PathToken() != "", Username: some(username),
	}
	for i, n := range s.Networks {
		shown.Networks[i] = n.String()
	}
	var until time.Time
	for _, key := range s.AccessKeys {
		if key.NotAfter.After(until) {
			until = key.NotAfter
		}
	}
	shown.ReplacedUntil = someTime(until)
	return shown
}
