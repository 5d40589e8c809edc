//go:build system

package commands_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/providers"
)

// TestMessagesWithoutAnOrderingKey: the bodies are those of DoorDash Drive's classic API, which an old variant
// doesn't read.
func TestMessagesWithoutAnOrderingKey(t *testing.T) {
	t.Parallel()
	const (
		password = "Yx3kQ9mVb7Lr2TnW8cZd5HfJ"
		classic  = `{"event_category": "dasher_confirmed", "delivery": {"id": 7, "external_delivery_id": "D%d"}}`
	)
	i := rig.NewWorld(t).Start(t)
	app := rig.NewDownstream(t, nil).URL
	i.Expect(t, 0, "connect doordash-drive --variant basic --name dash --to "+app+
		" --secret-file "+rig.TempFile(t, "hook:"+password))
	post := func(body string) {
		credentials := base64.StdEncoding.EncodeToString([]byte("hook:" + password))
		request := &providers.Request{
			Method: http.MethodPost, Path: "/in/dash", Body: []byte(body),
			Header: http.Header{"Authorization": {"Basic " + credentials}, "Content-Type": {"application/json"}},
		}
		if status := i.PostSigned(t, request); status != http.StatusOK {
			t.Fatalf("%s got %d", body, status)
		}
	}
	wantNote := func(when string, want bool) {
		t.Helper()
		if found := i.Findings(t); slices.Contains(rig.Kinds(found), "ordering_key_missing") != want {
			t.Errorf("%s, doctor reports %+v", when, found)
		}
	}

	// The sample of this sheet has no key, unlike Apple's real events.
	i.Expect(t, 0, "sources create apple --provider apple-app-store --variant by-purchase --mock")
	i.Expect(t, 0, "handlers create apple --source apple --ordering key --to "+app)
	for n := range 10 {
		wantNote("with few messages", false)
		post(fmt.Sprintf(classic, n))
		i.Shell(t, "inboxd send apple")
	}
	wantNote("with ten messages", true)
	i.Shell(t, "inboxd send dash --yes")
	wantNote("after a sample with a key", true)

	i.Expect(t, 0, "handlers change dash --ordering none")
	wantNote("without an ordered handler", false)
	i.Expect(t, 0, "handlers change dash --ordering key")
	post(`{"event_name": "DASHER_CONFIRMED", "external_delivery_id": "D1"}`)
	wantNote("after a message with a key", false)
}
