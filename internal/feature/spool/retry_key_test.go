package spool

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// TestRetryKeepsTheFilesKey: the first key of an operator's shell may be one that no instance has.
func TestRetryKeepsTheFilesKey(t *testing.T) {
	t.Parallel()
	const (
		ofInstances = "old:dGhlIHRlc3RzJyBrZXkgcHJvdGVjdHMgbm90aGluZy4="
		ofShell     = "new:YW5vdGhlciBrZXkgdGhhdCBwcm90ZWN0cyBub3RoaW4="
	)
	store := blob.Folder(t.TempDir())
	filesWith := func(keys string) Files {
		ring, err := seal.Parse(keys)
		if err != nil {
			t.Fatal(err)
		}
		return Files{Store: store, Keys: ring}
	}
	instance := filesWith(ofInstances)
	shell := filesWith(ofShell + "," + ofInstances)
	held := []*Request{{Source: "shop", Held: "source_deleted"}}
	if err := instance.put(t.Context(), heldFolder, time.Now(), newID(), held); err != nil {
		t.Fatal(err)
	}

	if err := shell.EachHeld(t.Context(), func(h *Held) error { return shell.Retry(t.Context(), h, true) }); err != nil {
		t.Fatal(err)
	}

	var requests []*Request
	for name, err := range store.List(t.Context(), waitingFolder) {
		if err != nil {
			t.Fatal(err)
		}
		content, err := store.Get(t.Context(), name, maxFileSize)
		if err == nil {
			err = decode(instance.Keys, ofRequests, content, &requests)
		}
		if err != nil {
			t.Fatalf("an instance can't read %s: %v", name, err)
		}
	}
	if len(requests) != 1 || !requests[0].Accepted {
		t.Errorf("the spool has %+v, want one accepted request", requests)
	}
}
