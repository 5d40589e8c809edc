//go:build system

package sources_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/installed"
	"github.com/inboxd/inboxd/providers"
	"github.com/inboxd/inboxd/providers/vector"
)

const objectCases = "../testdata/objects.yaml"

// objectCase describes a provider's requests. Its texts may have $object, $tenant, $event, $type, $time and $unix.
type objectCase struct {
	Provider, Type string
	Variant        string // "" tests the default, and the variant of old sources that name none
	Split          bool

	// The body is a vector's, an example in an installed package, or Body.
	Vector, Package, Example, Body string

	Set     map[string]string // the values to replace in a vector or example, by path
	Payload string            // Body has it as $base64, or also escaped for a form as $form64
	Query   string
	Headers map[string]string // unsigned
}

type objectState struct{ object, tenant string }

func readObjectCases(t *testing.T) (cases []objectCase) {
	t.Helper()
	if err := yaml.Unmarshal(rig.ReadFile(t, objectCases), &cases); err != nil {
		t.Fatal(err)
	}
	return cases
}

// template returns the body with its placeholders.
func (c objectCase) template(t *testing.T) string {
	t.Helper()
	if c.Body != "" {
		return c.Body
	}
	body := c.published(t)
	var numbers []string
	for path, value := range c.Set {
		parent := body
		names := strings.Split(path, ".")
		for ; len(names) > 1; names = names[1:] {
			parent = parent[names[0]].(map[string]any)
		}
		if _, ok := parent[names[0]].(float64); ok {
			numbers = append(numbers, `"`+value+`"`, value)
		}
		parent[names[0]] = value
	}
	text, _ := json.Marshal(body) // it came from JSON
	return strings.NewReplacer(numbers...).Replace(string(text))
}

func (c objectCase) published(t *testing.T) map[string]any {
	t.Helper()
	switch c.Package {
	case "octokit":
		type event struct {
			Name     string
			Examples []json.RawMessage
		}
		const file = "../testdata/apps/node_modules/@octokit/webhooks-examples/api.github.com/index.json"
		events := rig.Read[[]event](t, readInstalled(t, file))
		at := slices.IndexFunc(events, func(e event) bool { return e.Name == c.Example })
		return rig.Read[map[string]any](t, events[at].Examples[0])
	case "stripe-mock":
		list := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "github.com/stripe/stripe-mock")
		list.Dir, list.Env = "../../providers/oracles", append(os.Environ(), "GOPROXY=off")
		folder, _ := list.Output() // empty unless the module has been downloaded
		text := readInstalled(t, strings.TrimSpace(string(folder))+"/embedded/openapi/fixtures3.json")
		fixtures := rig.Read[struct{ Resources map[string]map[string]any }](t, text).Resources
		fixtures["event"]["data"] = map[string]any{"object": fixtures[c.Example]}
		return fixtures["event"]
	}
	vectors, err := vector.Read("../../providers/vector/testdata/" + c.Provider + ".json")
	at := slices.IndexFunc(vectors, func(v vector.Vector) bool { return v.Name == c.Vector })
	if at < 0 {
		t.Fatalf("there is no vector %q: %v", c.Vector, err)
	}
	return rig.Read[map[string]any](t, vectors[at].Body)
}

// readInstalled reads a file of a vendor's package. Developers need not download it, but CI must have it.
func readInstalled(t *testing.T, file string) []byte {
	t.Helper()
	installed.File(t, file, "run npm ci in e2e/testdata/apps, and go mod download in providers/oracles")
	return rig.ReadFile(t, file)
}

// request returns the signed request for a state, and the body that a handler gets for it.
func (c objectCase) request(
	t *testing.T, catalog *providers.Catalog, source *inbox.Source, state objectState, at time.Time,
) (*providers.Request, string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	unix := fmt.Sprint(at.Unix())
	fill := strings.NewReplacer("$object", state.object, "$tenant", state.tenant, "$event", unix, "$type", c.Type,
		"$time", at.UTC().Format(time.RFC3339), "$unix", unix).Replace
	encoded := base64.StdEncoding.EncodeToString([]byte(fill(c.Payload)))
	body := strings.NewReplacer("$base64", encoded, "$form64", url.QueryEscape(encoded)).Replace(fill(c.Body))

	verifier, err := catalog.Configure(source)
	must(err)
	// Sign uses the sample's query, so a request with another one gets its valid signature in a second step.
	r, err := verifier.Sign(providers.Draft{
		Path: inbox.SourcePath(source.Name), URL: source.PublicURL, Body: []byte(body), MessageType: c.Type, Now: at,
		Forge: c.Query != "",
	})
	must(err)
	if c.Query != "" {
		r.RawQuery, source.SecretInfo = fill(c.Query), inbox.DescribeSecrets(source.Secrets, nil, at)
		signer, err := catalog.Resigner(source)
		must(err)
		again := &providers.ResignRequest{Query: r.RawQuery, Header: r.Header, Body: r.Body}
		_, err = signer.Sign(again, providers.OriginalRequest{Trusted: true}, 0, at)
		must(err)
	}
	for name, value := range c.Headers {
		r.Header.Set(name, fill(value))
	}
	items, err := verifier.Verify(r)
	must(err)
	return r, string(items[0].Body)
}
