//go:build system

package delivery_test

import (
	"cmp"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// For every sheet, the sample reaches an app through exactly the URL that connect prints. The app verifies it with the
// vendor's library if testdata/apps has one, and otherwise with the sheet.
func TestConnectForEverySheet(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	mocks := map[string]*inbox.Source{}
	flags := map[string][]string{}
	for _, name := range catalog.Names() {
		if name == inbox.ProviderQueue {
			continue
		}
		source := inbox.Source{Provider: name}
		if p, _ := catalog.Provider(name); p.Default == "" && p.Variants[0].Name != "" {
			source.Variant = cmp.Or(p.Variants[0].ReplacedBy, p.Variants[0].Name)
			flags[name] = []string{"--variant", source.Variant}
		}
		plan, err := connect.Choose(catalog, source)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		mocks[name], _ = catalog.Mock(name, plan.Variant.Name)
	}
	mocks["hmac"].Settings = []byte(`{"signature": {"in": "header:X-Signature"}, "message_id": "{json:id}"}`)
	withLibrary := map[string]string{}
	for _, name := range []string{"stripe", "shopify", "paddle", "slack", "twilio", "github", "svix"} {
		withLibrary[name] = mocks[name].Secrets[0].Reveal()
	}
	libraries, _ := startApps(t, withLibrary)
	var verifiers sync.Map
	app := rig.NewDownstream(t, func(rw http.ResponseWriter, r *http.Request, body []byte) {
		if v, ok := verifiers.Load(r.URL.Path); ok {
			_, err := v.(*providers.Verifier).Verify(&providers.Request{
				Method: r.Method, Path: r.URL.Path, RawQuery: r.URL.RawQuery, URL: "http://" + r.Host + r.RequestURI,
				Header: r.Header, Body: body, Now: time.Now(),
			})
			if err != nil {
				http.Error(rw, err.Error(), http.StatusUnauthorized)
				return
			}
			_, _ = rw.Write(v.(*providers.Verifier).Answer().Body) // an app answers as its provider requires
		}
	})

	w, i := startWithPublicURL(t)
	for name, mock := range mocks {
		t.Run(name, func(t *testing.T) {
			verifier, err := catalog.Configure(mock)
			if err != nil {
				t.Fatal(err)
			}
			to := app.URL
			if scheme, _ := catalog.ResignScheme(mock); withLibrary[name] != "" {
				to = libraries
			} else if scheme.Kind != providers.SchemeToken { // connect says that it isn't passed on
				verifiers.Store("/"+name, verifier)
			}
			args := append([]string{
				"connect", name, "--to", to + "/" + name, "--settings", cmp.Or(string(mock.Settings), "{}"),
			}, flags[name]...)
			i.Command(t, 0, append(args, "--dry-run")...) // it also works before there is a secret
			for _, secret := range mock.Secrets {
				args = append(args, "--secret-file", rig.TempFile(t, secret.Reveal()))
			}
			output := i.Command(t, 0, args...)
			printed := regexp.MustCompile(`Enter this URL (?:at the provider|in your app): (.+)`).FindStringSubmatch(output)
			url, query, _ := strings.Cut(printed[1], "?")
			signed, err := verifier.Sign(providers.Draft{
				Path: strings.TrimPrefix(url, "https://hooks.example"), URL: url, Now: time.Now(),
				MessageType: map[string]string{"paddle": "customer.created"}[name],
			})
			if err != nil {
				t.Fatal(err)
			}
			if scheme, _ := catalog.ResignScheme(mock); query != "" || scheme.Parameter != "" {
				signed.RawQuery = query // such a provider adds nothing to its URL
			}
			if status := i.PostSigned(t, signed); status/100 != 2 {
				t.Errorf("the sample got %d", status)
			}
		})
	}
	if t.Failed() {
		return
	}
	for name := range mocks {
		rig.Eventually(t, "the app of "+name+" accepts the sample", func() bool {
			if refused := refusalOf(t, w, name); refused != "" {
				t.Errorf("the app of %s %s", name, refused)
				return true
			}
			return w.Count(t, `SELECT count(*) FROM outcome AS o JOIN handler AS h ON h.id = o.handler_id
				WHERE h.name = $1 AND result = 'DONE'`, name) > 0
		})
	}
	var missing client.FindingList
	i.Call(t, http.MethodGet, "/safeguards", nil, &missing)
	for _, f := range missing.Items {
		beyondConnect := slices.Contains([]string{"mock_secret", "answer_decides", "app_check_fails"}, f.Kind)
		if (f.Source != nil || f.Handler != nil) && !beyondConnect {
			t.Errorf("after connect: %s", f.Problem)
		}
	}
}
