package inbox_test

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestOriginalIsStoredExactly(t *testing.T) {
	t.Parallel()
	plain := inbox.NewHeaders(
		inbox.Notes{SecretID: "s1"}, map[string][]string{"X-Signature": {"abc"}}, func(string) bool { return true },
	)
	if o := plain.Original(); o != nil {
		t.Errorf("a webhook has the original %+v", o)
	}
	for _, want := range []*inbox.QueueOriginal{
		{System: "kafka", Tombstone: true, Key: []byte{0, 0xff, '\n'}},
		{System: "kafka", Key: []byte{}, Headers: []inbox.QueueHeader{{Name: "null"}, {Name: "", Value: []byte{}}}},
		{System: "nats", Headers: []inbox.QueueHeader{
			{Name: "X-Signature", Value: []byte("abc")},
			{Name: "X-SIGNATURE", Value: []byte("abc")},
			{Name: "X-Signature", Value: []byte("other")},
			{Name: "X-Signature", Value: []byte("abc"), Native: []byte("x")},
		}},
		{System: "amqp", Native: bytes.Repeat([]byte("\r\n"), 400), Headers: []inbox.QueueHeader{
			{Name: "x-signature", Value: []byte("abc")}, {Name: "n", Value: []byte("7"), Native: []byte{'b', 7}},
		}},
	} {
		h := plain.WithOriginal(want)
		if got := h.Original(); !reflect.DeepEqual(got, want) {
			t.Errorf("Original = %+v, want %+v", got, want)
		}
		if h.SecretID() != "s1" || h.IsTombstone() != want.Tombstone {
			t.Errorf("the notes are %q", h)
		}
		if h.Masked("").Original() != nil || h.Shown("").Original() != nil || h.Shown("").SecretID() != "s1" {
			t.Errorf("people see %q and %q", h.Masked(""), h.Shown(""))
		}
	}
}
