package messagetype_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

func TestRespellingsFindsWhatRespellDoes(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 2))
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	word := func() string {
		return pick("invoice", "invoices", "Invoice", "invioce", "paid", "piad",
			"canceled", "cancelled", "v1", "v11", "é", "")
	}
	var subscribed, received []string
	for range 300 {
		received = append(received, word()+pick(".", "/", "_", "")+word()+pick("", ".paid"))
		subscribed = append(subscribed, word()+pick(".", "/", "_", "")+pick(word(), word()+".*", "*"))
	}
	all := messagetype.Respellings(subscribed, received)
	found := 0
	for _, text := range subscribed {
		var want []messagetype.Respelling
		for _, other := range received {
			if meant, similar := messagetype.Respell(text, other); similar {
				want = append(want, messagetype.Respelling{Received: other, Meant: meant})
			}
		}
		found += len(want)
		if !slices.Equal(all[text], want) {
			t.Errorf("the respellings of %q are %v, want %v", text, all[text], want)
		}
	}
	if found < 100 {
		t.Errorf("only %d pairs are similar, which tests too little", found)
	}
}
