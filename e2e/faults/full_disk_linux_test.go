//go:build system

package faults_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// limitFiles limits the size of files that the server's processes may write, or lifts the limit with "unlimited".
// PostgreSQL sees a full disk. This needs no separate file system and no privileges.
func limitFiles(t *testing.T, w *rig.World, limit string) {
	t.Helper()
	w.Exec(t,
		`COPY (SELECT pid::text FROM pg_stat_activity UNION SELECT split_part(pg_read_file('postmaster.pid'), E'\n', 1))
TO PROGRAM 'while read pid; do prlimit --pid $pid --fsize=`+limit+`: || true; done'`)
}

// TestFullDisk: while the database's disk is full, no message is acknowledged, and earlier ones are delivered. Work
// resumes by itself when there is space again.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	cluster := pgtest.Cluster(t, nil)
	w := rig.WorldAt(t, cluster.URL(""))
	handler := rig.NewDownstream(t, nil)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", handler.URL, nil)

	const senders = 4
	var (
		mu      sync.Mutex
		acked   = make(map[string][sha256.Size]byte)
		refused int
		wg      sync.WaitGroup
	)
	ctx, cancel := context.WithCancel(t.Context())
	defer wg.Wait()
	defer cancel()
	for sender := range senders {
		wg.Go(func() {
			for n := 0; ctx.Err() == nil; n++ {
				id := fmt.Sprintf("m-%d-%d", sender, n)
				body := make([]byte, 200_000)
				_, _ = rand.Read(body) // which can't be compressed
				for ctx.Err() == nil {
					status, header, err := rig.PostShop(ctx, http.DefaultClient, i.Public, id, body)
					mu.Lock()
					if status == http.StatusOK {
						acked[id] = sha256.Sum256(body)
						mu.Unlock()
						break
					}
					refused++
					if !errors.Is(err, context.Canceled) && (status != http.StatusServiceUnavailable ||
						header.Get("Retry-After") == "") {
						t.Errorf("%s: %d, %v, want 503 with Retry-After", id, status, err)
					}
					mu.Unlock()
				}
			}
		})
	}
	counts := func() (stored, not int) {
		mu.Lock()
		defer mu.Unlock()
		return len(acked), refused
	}
	// Just beyond a segment of the WAL, which is always written whole; and within a page, as a disk ends.
	limitFiles(t, w, fmt.Sprint(16<<20+4096))
	rig.Eventually(t, "the disk is full", func() bool { _, not := counts(); return not >= 20 })
	stored, _ := counts()
	rig.Eventually(t, "what was acknowledged is delivered meanwhile", func() bool { return handler.Distinct() >= stored })

	limitFiles(t, w, "unlimited")
	stored, _ = counts()
	rig.Eventually(t, "messages are acknowledged again", func() bool { again, _ := counts(); return again > stored+20 })
	cancel()
	wg.Wait()
	rows, err := w.Pool.Query(t.Context(), `SELECT message_id, sha256(body) FROM inbox_message`)
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for rows.Next() {
		var (
			id  string
			sum []byte
		)
		if err := rows.Scan(&id, &sum); err != nil {
			t.Fatal(err)
		}
		if want, ok := acked[id]; ok && bytes.Equal(sum, want[:]) {
			found++
		}
	}
	if err := rows.Err(); err != nil || found != len(acked) {
		t.Errorf("%d of %d acknowledged messages are stored whole, %v", found, len(acked), err)
	}
	rig.Eventually(t, "every delivery is DONE", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
}
