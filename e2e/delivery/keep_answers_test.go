//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestKeepAnswers(t *testing.T) {
	t.Parallel()
	w, i := startWithPublicURL(t)
	shop := registerMock(t, i, "shop", "stripe", "", nil)
	app := rig.NewDownstream(t, func(w http.ResponseWriter, r *http.Request, _ []byte) {
		if r.Header.Get("Inbox-Replay") == "0" {
			fmt.Fprint(w, "Fatal error\x00\xff")
		}
	})
	for _, handler := range []string{"plain --keep-answers=false", "books --as-provider", "marks --late mark"} {
		i.Expect(t, 0, "handlers create "+handler+" --source shop --to "+app.URL)
	}
	number := shop.send(t, i, time.Now())
	awaitOutcomes := func(n int) {
		rig.Eventually(t, "the outcomes are recorded", func() bool { return w.Count(t, `SELECT count(*) FROM outcome`) == n })
	}
	wantKept := func(n int) {
		t.Helper()
		if got := w.Count(t, `SELECT count(response_body) FROM outcome`); got != n {
			t.Errorf("%d answers are stored, want %d", got, n)
		}
	}
	wantFound := func(by *rig.Instance, filter string, n int) []client.Delivery {
		t.Helper()
		var list client.DeliveryList
		by.Call(t, http.MethodGet, "/deliveries?text=fatal"+filter, nil, &list)
		if len(list.Items) != n {
			t.Fatalf("the search with %q finds %d deliveries, want %d", filter, len(list.Items), n)
		}
		return list.Items
	}
	awaitOutcomes(3)
	wantKept(2)
	i.Expect(t, 0, "messages timeline "+number, "Fatal error")
	i.Expect(t, 0, "messages list --text fatal", "answer: «Fatal» error")
	i.Expect(t, 0, "deliveries get "+wantFound(i, "&handler=books", 1)[0].ID, "Fatal error")
	wantFound(i, "&handler=plain", 0)
	other := rig.CreateToken(t, i,
		map[string]any{"name": "other", "role": "operate", "sources": []string{"*"}, "handlers": []string{"plain"}})
	wantFound(&rig.Instance{Admin: i.Admin, Token: other}, "", 0)

	i.Expect(t, 0, "messages replay --handler books --text fatal", "skips known event IDs")
	awaitOutcomes(4)
	wantFound(i, "&handler=books", 0)

	i.Expect(t, 0, "messages erase --text fatal --reason request")
	wantKept(2) // an erasure selects by the message's own content
	i.Expect(t, 0, "messages erase "+number+" --reason request")
	wantKept(0)
}
