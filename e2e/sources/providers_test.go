//go:build system

package sources_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// A new provider is a file, from its check to a message in the inbox.
func TestProviderOfOnesOwn(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	file := filepath.Join(folder, "acme.yaml")
	if err := os.WriteFile(file, []byte(strings.Replace(rig.Acme, "hex-upper", "hexx", 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	if out := rig.Local(t, 1, "providers", "check", file); !strings.Contains(out,
		"acme.yaml:5: signature.encoding: must be one of") {
		t.Errorf("a mistake is told as %s", out)
	}
	if err := os.WriteFile(file, []byte(rig.Acme), 0o600); err != nil {
		t.Fatal(err)
	}
	rig.Local(t, 0, "providers", "check", file)

	w := rig.NewWorld(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.ProvidersDir = folder })
	// Scripts may have --mock by its older name.
	i.Command(t, 0, "sources", "create", "parcels", "--provider", "acme", "--mock", "--providers-dir", folder)
	sent := rig.Local(t, 0, "send", "parcels", "--database-url", w.URL, "--secret-keys", rig.SecretKeys,
		"--providers-dir", folder,
		"--to", i.Public)
	if !strings.Contains(sent, "200") {
		t.Errorf("inboxd send printed %s", sent)
	}
	if n := w.Count(t, `SELECT count(*) FROM inbox_message WHERE message_type = 'delivered'`); n != 1 {
		t.Errorf("%d messages were stored, want 1", n)
	}
}

func TestProvidersShow(t *testing.T) {
	t.Parallel()
	if out := rig.Local(t, 0, "providers", "list"); !strings.Contains(out, "Stripe") {
		t.Errorf("providers list:\n%s", out)
	}
	if out := rig.Local(t, 0, "providers", "show", "shippo"); !strings.Contains(out, "Variant url-token") ||
		!strings.Contains(out, "?token=") {
		t.Errorf("providers show shippo:\n%s", out)
	}
	out := rig.Local(t, 0, "providers", "show", "stripe")
	for _, want := range []string{
		"message_id", "ordering_key", "{json:data.object.id}", "such as payment_intent.succeeded",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("providers show stripe has no %s:\n%s", want, out)
		}
	}
	rig.Local(t, rig.ExitNotFound, "providers", "show", "nobody")

	out += rig.Local(t, 0, "providers", "list")
	if strings.Contains(out, "Variant v1") || strings.Contains(out, "cko-by-resource") {
		t.Errorf("providers show or list names a replaced variant:\n%s", out)
	}
	out = rig.Local(t, 0, "providers", "show", "stripe", "--variant", "unnamed")
	if !strings.Contains(out, "Variant v1") || !strings.Contains(out, "a change to by-payment alters") {
		t.Errorf("providers show stripe --variant unnamed:\n%s", out)
	}
	rig.Local(t, rig.ExitNotFound, "providers", "show", "stripe", "--variant", "nobody")
}

func TestProvidersVerify(t *testing.T) {
	t.Parallel()
	vectors := "../../providers/vector/testdata"
	if out := rig.Local(t, 0, "providers", "verify", vectors); !strings.Contains(out, " 0 differences") {
		t.Errorf("providers verify:\n%s", out)
	}
	text, err := os.ReadFile(filepath.Join(vectors, "stripe.json"))
	if err != nil {
		t.Fatal(err)
	}
	wrong := filepath.Join(t.TempDir(), "stripe.json")
	if err := os.WriteFile(wrong, bytes.Replace(text, []byte(`"reject"`), []byte(`"accept"`), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	var result struct {
		Vectors     int
		Differences []struct{ Difference string }
	}
	if err := json.Unmarshal([]byte(rig.Local(t, 1, "providers", "verify", wrong, "--json")), &result); err != nil {
		t.Fatal(err)
	}
	if result.Vectors != 17 || len(result.Differences) != 1 ||
		!strings.Contains(result.Differences[0].Difference, "refused") {
		t.Errorf("providers verify = %+v, want one difference in 17", result)
	}
	rig.Local(t, 1, "providers", "verify", t.TempDir()) // nothing was verified
}

// If the provider sends no id, the message's id is derived from the request and marked as derived. Different bodies
// are different messages.
func TestDerivedIDIsMarked(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "open", "provider": "none", "access": rig.OpenURL, "settings": map[string]any{
			"message_id": []string{"{json:id}", "body:{sha256:body}"},
		},
	}, nil)
	for body, derived := range map[string]bool{
		`{"id":"a"}`: false, `{"id":""}`: true, `{"id":null}`: true, `{"id":{}}`: true, `{}`: true,
	} {
		response, err := http.Post(i.Public+"/in/open", "application/json", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		id := response.Header.Get("Inbox-Message")
		if response.StatusCode != http.StatusOK || response.Header.Get("Inbox-Duplicate") != "" {
			t.Fatalf("%s was answered %s, %v", body, response.Status, response.Header)
		}
		var detail client.MessageDetail
		i.Call(t, http.MethodGet, "/messages/"+id, nil, &detail)
		var story client.Timeline
		i.Call(t, http.MethodGet, "/messages/"+id+"/timeline", nil, &story)
		if detail.IDDerived != derived || rig.Tells(story, "stored", "sent no id") != derived {
			t.Errorf("%s: id_derived = %t, and the timeline %+v, want %t", body, detail.IDDerived, story.Events, derived)
		}
	}
}
