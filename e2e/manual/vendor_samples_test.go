//go:build system

package manual_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/installed"
	"github.com/inboxd/inboxd/providers"
	"github.com/inboxd/inboxd/providers/vector"
)

// sample is an event of a vendor.
type sample struct {
	object string // events of one object must arrive in order; "" if connect promises no order
	kind   string // for vendors that send the type in a header
	body   []byte
}

// vendorSamples has the events of each provider, in the order of sending.
var vendorSamples = map[string]func(*testing.T) []sample{
	"stripe": stripeSamples,
	"github": githubSamples,
	"gocardless": func(t *testing.T) []sample {
		batch := rig.Read[struct{ Events []json.RawMessage }](t, vectorBody(t, "gocardless", "accept_published"))
		return series(t, batch.Events[0], "links.payment", "id")
	},
	"paddle": func(t *testing.T) []sample {
		return series(t, vectorBody(t, "paddle", "accept_published"), "data.id", "event_id")
	},
	"easypost": func(t *testing.T) []sample {
		return series(t, vectorBody(t, "easypost", "published-fixture"), "result.id", "id")
	},
	// No installed package has a payload of WooCommerce, so this is the sheet's sample.
	"woocommerce": func(t *testing.T) []sample {
		return series(t, signAs(t, "woocommerce", providers.Draft{}).Body, "id", "customer_note")
	},
}

// series turns one payload into four events for each of three objects. It changes only the values at the two paths.
func series(t *testing.T, payload []byte, objectPath, eventPath string) (samples []sample) {
	t.Helper()
	for n := range 12 {
		object := fmt.Sprint(1001 + n%3)
		body := withValue(t, withValue(t, payload, objectPath, object), eventPath, fmt.Sprint("evt_", n))
		samples = append(samples, sample{object: object, body: body})
	}
	return samples
}

// withValue returns a JSON object with the value at a path such as data.id.
func withValue(t *testing.T, object []byte, path string, value any) []byte {
	t.Helper()
	fields := rig.Read[map[string]json.RawMessage](t, object)
	name, rest, nested := strings.Cut(path, ".")
	if nested {
		value = json.RawMessage(withValue(t, fields[name], rest, value))
	}
	var err error
	if fields[name], err = json.Marshal(value); err == nil {
		object, err = json.Marshal(fields)
	}
	if err != nil {
		t.Fatal(err)
	}
	return object
}

func vectorBody(t *testing.T, provider, name string) []byte {
	t.Helper()
	vectors, err := vector.Read("../../providers/vector/testdata/" + provider + ".json")
	at := slices.IndexFunc(vectors, func(v vector.Vector) bool { return v.Name == name })
	if at < 0 {
		t.Fatalf("%s has no vector %q: %v", provider, name, err)
	}
	return vectors[at].Body
}

// stripeSamples wraps the objects of stripe-mock in its event. One event of each object names an account.
func stripeSamples(t *testing.T) (samples []sample) {
	t.Helper()
	list := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "github.com/stripe/stripe-mock")
	list.Dir, list.Env = "../../providers/oracles", append(os.Environ(), "GOPROXY=off")
	folder, _ := list.Output() // empty unless the module has been downloaded
	text := readInstalled(t, string(bytes.TrimSpace(folder))+"/embedded/openapi/fixtures3.json")
	fixtures := rig.Read[struct{ Resources map[string]json.RawMessage }](t, text).Resources
	for round, action := range []string{"created", "updated", "updated", "deleted"} {
		for _, kind := range []string{"customer", "customer.subscription", "invoice", "product", "coupon"} {
			body := withValue(t, fixtures["event"], "data.object", fixtures[strings.TrimPrefix(kind, "customer.")])
			body = withValue(t, withValue(t, body, "type", kind+"."+action), "id", fmt.Sprint("evt_", len(samples)))
			if round == 1 {
				body = withValue(t, body, "account", "acct_1")
			}
			samples = append(samples, sample{object: kind, body: body})
		}
	}
	return samples
}

// githubSamples returns an unchanged example of some events.
func githubSamples(t *testing.T) (samples []sample) {
	t.Helper()
	type event struct {
		Name     string
		Examples []json.RawMessage
	}
	const file = "../testdata/apps/node_modules/@octokit/webhooks-examples/api.github.com/index.json"
	for _, e := range rig.Read[[]event](t, readInstalled(t, file)) {
		if slices.Contains([]string{"check_run", "issue_comment", "issues", "pull_request", "push", "release"}, e.Name) {
			samples = append(samples, sample{kind: e.Name, body: e.Examples[0]})
		}
	}
	return samples
}

// readInstalled reads a file of a vendor's package. Developers need not download it, but CI must have it.
func readInstalled(t *testing.T, file string) []byte {
	t.Helper()
	installed.File(t, file, "run npm ci in e2e/testdata/apps, and go mod download in providers/oracles")
	return rig.ReadFile(t, file)
}
