package smoke_test

import (
	"net/http"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

func TestOutboxRelaysWhatIsCommitted(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	i := w.Start(t)
	var got rig.LockedBuffer
	books := rig.NewDownstream(t, func(_ http.ResponseWriter, _ *http.Request, body []byte) {
		_, _ = got.Write(append(body, ' '))
	})
	rig.RegisterHandler(t, i, "books", books.URL, map[string]any{"ordering": "key"})
	rig.RegisterOutbox(t, i, "orders", shop.URL)
	for _, commit := range []bool{true, false, true} {
		if _, err := shop.Change(t.Context(), 57, func() {}, commit); err != nil {
			t.Fatal(err)
		}
	}
	shop.Relayed(t)
	awaitFinished(t, w)
	if want := "57/1 57/2 "; got.String() != want {
		t.Errorf("the handler got %q, want %q", got.String(), want)
	}
}

func TestFromQueueToQueue(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	nats := rig.NewNATS(t)
	i := w.Start(t)
	rig.RegisterHandler(t, i, "out", nats.Address+"/?subject=out", map[string]any{"ordering": "key"})
	i.Command(t, 0, "sources", "create", "erp", "--provider", "queue", "--queue", nats.Address+"/?"+nats.FromIn,
		"--settings", `{"message_id": "{json:id}", "ordering_key": "{json:order}"}`)
	in := nats.Writer(t, nats.ToIn)
	for _, id := range []string{"created", "paid", "created", "end"} {
		if err := in.Write(t.Context(), &queue.Outgoing{Body: []byte(`{"order": 57, "id": "` + id + `"}`)}); err != nil {
			t.Fatal(err)
		}
	}
	awaitRows(t, w, 3, `outcome`)
	if got, want := nats.Written(t), []string{"created", "paid"}; !slices.Equal(got, want) {
		t.Errorf("the queue got %v before the end, want %v", got, want)
	}
}
