//go:build system

package sources_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/providers"
)

func TestAStrangerCannotFeedANewSource(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	out, _ := i.Say(t, 0, "sources", "create", "alerts", "--provider", "none", "--json")
	made := rig.Read[struct{ URL, Path string }](t, []byte(out))
	if made.URL != i.Public+made.Path {
		t.Errorf("the command prints the URL %q and the path %q", made.URL, made.Path)
	}
	for path, want := range map[string]int{"/in/alerts": http.StatusNotFound, made.Path: http.StatusOK} {
		request := &providers.Request{Method: http.MethodPost, Path: path, Header: http.Header{}, Body: []byte("{}")}
		if got := i.PostSigned(t, request); got != want {
			t.Errorf("POST %s = %d, want %d", path, got, want)
		}
	}

	i.Expect(t, 0, "sources create pay --provider adyen --mock", "The path token is shown only once")
	i.Expect(t, 0, "send pay", "stored as message")
}

func TestANewSourceTakesAndFindsALargeOrder(t *testing.T) {
	t.Parallel()
	const secret = "whsec_large"
	i := rig.NewWorld(t).Start(t)
	i.Expect(t, 0, "sources create shop --provider stripe --secret-file "+rig.TempFile(t, secret))
	const order = `{"id": "evt_1", "type": "charge.succeeded", "data": {"object": {"customer": "cus_7"}}}`
	for size, want := range map[int]int{4 << 20: http.StatusOK, 4<<20 + 1: http.StatusRequestEntityTooLarge} {
		body := fmt.Append(nil, order, strings.Repeat(" ", size-len(order)))
		if got, _ := rig.PostStripe(t, i, "shop", secret, body); got != want {
			t.Errorf("a body of %d bytes got %d, want %d", size, got, want)
		}
	}

	i.Expect(t, 0, "lookup cus_7", "charge.succeeded")
	i.Expect(t, 0, "sources get shop", "{json:data.object.customer}")
}
