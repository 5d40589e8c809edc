package released

import (
	"bytes"
	"path/filepath"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// CopySpool copies a release's spool, and moves its times as rig.RestoreDump moves those of the dump.
func CopySpool(t *testing.T, from, to, dump, secretKeys string) {
	t.Helper()
	keys, err := seal.Parse(secretKeys)
	if err != nil {
		t.Fatal(err)
	}
	shift := rig.ShiftOf(t, dump)
	for name, content := range readFiles(t, from) {
		switch {
		case name == "sources":
			content = shiftSealed(t, content, "spooled sources", keys, shift)
		case filepath.Ext(name) == ".spool":
			content = shiftSealed(t, content, "spooled requests", keys, shift)
		default:
			content = []byte(shift.Text(string(content)))
		}
		writePrivate(t, filepath.Join(to, shift.Text(name)), content)
	}
}

// gob writes a time as the length and the bytes of Time.MarshalBinary. Those begin with the version 1, and the seconds
// as a 64-bit number whose first three bytes are zero.
const (
	gobTimeSize  = 15
	gobTimeStart = "\x0f\x01\x00\x00\x00"
)

// shiftSealed overwrites the times in an encrypted file. Decoding and encoding it would replace the release's types
// with the current ones, and the test would no longer read what the release wrote.
func shiftSealed(t *testing.T, content []byte, kind string, keys *seal.Keyring, shift rig.DateShift) []byte {
	t.Helper()
	line, sealed, _ := bytes.Cut(content, []byte("\n"))
	head := string(line) + "\n"
	plain, err := keys.OpenBytes(sealed, head+kind)
	if err != nil {
		t.Fatalf("open the %s: %v", kind, err)
	}
	found := false
	for at := range len(plain) - gobTimeSize {
		var was time.Time
		field := plain[at+1:][:gobTimeSize]
		if !bytes.HasPrefix(plain[at:], []byte(gobTimeStart)) || was.UnmarshalBinary(field) != nil || was.IsZero() {
			continue
		}
		moved, err := was.Add(time.Duration(shift)).MarshalBinary()
		if err != nil {
			t.Fatal(err)
		}
		copy(field, moved)
		found = true
	}
	if !found {
		t.Fatalf("the %s have no time in gob's encoding", kind)
	}
	if sealed, err = keys.SealBytes(plain, head+kind); err != nil {
		t.Fatal(err)
	}
	return append([]byte(head), sealed...)
}
