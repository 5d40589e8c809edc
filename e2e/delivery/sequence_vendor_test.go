//go:build system

package delivery_test

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// update is an event in the format of providers/testdata/stories. As JSON, it overrides the sheet's sample.
type update struct {
	Type        string            `json:"type,omitempty"`
	ContentType string            `json:"content_type,omitempty" yaml:"content_type"`
	Headers     map[string]string `json:"headers,omitzero"`
	Query       map[string]string `json:"query,omitzero"`
	Opened      string            `json:"opened,omitempty"`
	Payload     string            `json:"payload,omitempty"`
	Body        string            `json:"body,omitempty"`
}

// inStates returns a copy of the update for each state, which replaces $state.
func (u update) inStates(states ...string) (updates []update) {
	for _, state := range states {
		updates = append(updates, u.filled(strings.NewReplacer("$state", state).Replace))
	}
	return updates
}

func (u update) filled(fill func(string) string) update {
	u.Type, u.Opened, u.Payload, u.Body = fill(u.Type), fill(u.Opened), fill(u.Payload), fill(u.Body)
	for _, texts := range []*map[string]string{&u.Headers, &u.Query} {
		if original := *texts; original != nil {
			*texts = map[string]string{}
			for name, text := range original {
				(*texts)[name] = fill(text)
			}
		}
	}
	return u
}

// updatesOfStory returns three events of the sheet's first story that has so many, and whose name contains the words.
func updatesOfStory(t *testing.T, sheet, words string) []update {
	t.Helper()
	var stories []struct {
		Name   string
		Events []update
	}
	if err := yaml.Unmarshal(rig.ReadFile(t, "../../providers/testdata/stories/"+sheet+".yaml"), &stories); err != nil {
		t.Fatal(err)
	}
	for _, s := range stories {
		if strings.Contains(s.Name, words) && len(s.Events) >= 3 {
			return s.Events[:3]
		}
	}
	t.Fatalf("%s has no story with three events and %q in its name", sheet, words)
	return nil
}

// vendor signs the requests of one account.
type vendor struct {
	catalog *providers.Catalog
	source  inbox.Source
	began   time.Time // the time of the first update
}

// newVendor signs with a copy of the sheet that lets a source set the sample. The times in that copy are fixed, so that
// a resend has its event's time and a new signature.
func newVendor(t *testing.T, source inbox.Source) *vendor {
	t.Helper()
	v := &vendor{source: source, began: time.Now().Add(-time.Minute)}
	folder := t.TempDir()
	file := source.Provider + ".yaml"
	sheet := string(rig.ReadFile(t, "../../providers/sheets/"+file))
	if !strings.Contains(sheet, "\nsettings:") {
		sheet += "\nsettings: [config]\n"
	}
	sheet = strings.NewReplacer("\nsettings: [", "\nsettings: [sample, ", "$time", v.began.UTC().Format(time.RFC3339)).
		Replace(sheet)
	err := os.WriteFile(filepath.Join(folder, file), []byte(sheet), 0o600)
	if err == nil {
		v.catalog, err = providers.Load(folder)
	}
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func (v *vendor) verifier(t *testing.T, sample update) *providers.Verifier {
	t.Helper()
	source := v.source
	settings := map[string]any{"sample": sample}
	if err := json.Unmarshal([]byte(cmp.Or(string(source.Settings), "{}")), &settings); err != nil {
		t.Fatal(err)
	}
	source.Settings, _ = json.Marshal(settings)
	verifier, err := v.catalog.Configure(&source)
	if err != nil {
		t.Fatal(err)
	}
	return verifier
}

// attempt selects one of the two texts in each $attempt(FIRST|RESEND).
type attempt string

const firstAttempt, secondAttempt attempt = "$1", "$2"

var (
	attemptTexts = regexp.MustCompile(`\$attempt\((.*?)\|(.*?)\)`)
	innerTokens  = regexp.MustCompile(`(?s)\$jws\(.*?\)`)
)

// sign returns the request for an object's nth update.
func (v *vendor) sign(t *testing.T, url string, u update, n int, a attempt) *providers.Request {
	t.Helper()
	at := v.began.Add(time.Duration(n) * time.Second).UTC()
	values := strings.NewReplacer("$n", "1", "$time", at.Format(time.RFC3339), "$unix_ms", fmt.Sprint(at.UnixMilli()),
		"$unix", fmt.Sprint(at.Unix()), "$beijing", at.Add(8*time.Hour).Format(time.DateTime))
	sample := u.filled(func(text string) string {
		text = values.Replace(attemptTexts.ReplaceAllString(text, string(a)))
		return innerTokens.ReplaceAllStringFunc(text, func(call string) string {
			return "e30." + base64.RawURLEncoding.EncodeToString([]byte(call[len("$jws("):len(call)-1])) + ".e30"
		})
	})
	sample.Type = ""
	url, query, _ := strings.Cut(url, "?")
	signed, err := v.verifier(t, sample).Sign(providers.Draft{
		Path: strings.TrimPrefix(url, "https://hooks.example"), URL: url, Now: time.Now(),
		MessageID: fmt.Sprint(1000 + n), MessageType: u.Type,
	})
	if err != nil {
		t.Fatalf("sign update %d: %v", n+1, err)
	}
	signed.RawQuery = cmp.Or(query, signed.RawQuery) // a vendor adds nothing to a URL with a token in its query
	return signed
}
