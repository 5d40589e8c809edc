package spool

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/testing/faults"
)

const newKey = "new:dGhpcyBrZXkgcHJvdGVjdHMgbm90aGluZyBlaXRoZXI="

// Whichever call fails, all files can be read without the old key once Rekey has succeeded. The operator then removes
// that key.
func TestRekeyUnderFaults(t *testing.T) {
	t.Parallel()
	withKeys := func(t *testing.T, store blob.Store, keys string) Files {
		ring, err := seal.Parse(keys)
		if err != nil {
			t.Fatal(err)
		}
		return Files{Store: store, Keys: ring}
	}

	faults.Each(t, func(t *testing.T, run *faults.Run) {
		bucket := faults.NewBucket()
		want := fillSpool(t, withKeys(t, bucket, testKeys))

		rekeyed := make(chan struct{})
		defer run.Start(func(ctx context.Context, p *faults.Process) {
			files := withKeys(t, p.Store(bucket), newKey+","+testKeys)
			for !p.IsDead() {
				if _, err := files.Rekey(ctx); err == nil {
					close(rekeyed)
					return
				}
				time.Sleep(10 * time.Second)
			}
		})()
		<-rekeyed

		if got := sourceNames(t, withKeys(t, bucket, newKey)); !slices.Equal(got, want) {
			t.Errorf("the spool has %q, want %q", got, want)
		}
	})
}

// fillSpool writes each kind of encrypted file, and returns the names of the sources in them.
func fillSpool(t *testing.T, files Files) (names []string) {
	t.Helper()
	if err := files.WriteSources(t.Context(), Sources{Sources: []*inbox.Source{{Name: "copied"}}}); err != nil {
		t.Fatal(err)
	}
	names = append(names, "copied")

	for _, folder := range []string{waitingFolder, heldFolder} {
		for _, id := range []string{"a", "b"} {
			if err := files.put(t.Context(), folder, time.Now(), id, []*Request{{Source: folder + id}}); err != nil {
				t.Fatal(err)
			}
			names = append(names, folder+id)
		}
	}
	return names
}

func sourceNames(t *testing.T, files Files) (names []string) {
	t.Helper()
	copied, err := files.ReadSources(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, source := range copied.Sources {
		names = append(names, source.Name)
	}

	for _, folder := range []string{waitingFolder, heldFolder} {
		for name, err := range files.Store.List(t.Context(), folder) {
			if err != nil {
				t.Fatal(err)
			}
			content, _ := files.Store.Get(t.Context(), name, maxFileSize)
			var requests []*Request
			if err := decode(files.Keys, ofRequests, content, &requests); err != nil {
				t.Fatalf("read %s: %v", name, err)
			}
			for _, r := range requests {
				names = append(names, r.Source)
			}
		}
	}
	return names
}
