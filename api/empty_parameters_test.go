package api_test

import (
	"net/url"
	"testing"

	"github.com/inboxd/inboxd/api"
)

// TestEmptyParametersAreRefused tries parameters of each type. Most would otherwise select everything.
func TestEmptyParametersAreRefused(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	filters := []string{"message_id", "biz_key", "ordering_key", "message_type", "tenant", "source", "from", "status"}
	for path, names := range map[string][]string{
		"/messages":        append(filters, "cursor", "limit", "notices"),
		"/deliveries":      append(filters, "job", "response_status"),
		"/export/messages": filters,
		"/quarantine":      {"refused_for", "to", "held"},
		"/audit":           {"actor", "action", "object"},
		"/tail":            {"message_type", "since"},
	} {
		for _, name := range names {
			for _, query := range []string{name, url.Values{name: {""}}.Encode()} {
				target := "/api/v1" + path + "?" + query
				t.Run(target, func(t *testing.T) {
					if p := g.refused(t, api.ProblemInvalid, "GET", target, ""); fields(p) != name {
						t.Errorf("the problem names %q, want %s", fields(p), name)
					}
				})
			}
		}
	}
}
