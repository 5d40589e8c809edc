package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// replicatedBench returns a primary that a standby follows. Both wait for their disks.
func replicatedBench(b *testing.B, standbyNames string) *fixture {
	b.Helper()
	primary := pgtest.Cluster(b, map[string]string{"fsync": "on", "synchronous_standby_names": standbyNames})
	//nolint:usetesting // the server may run as another user, who can't enter b.TempDir()
	dir, err := os.MkdirTemp(filepath.Dir(primary.Dir()), "own-")
	if err := errors.Join(err, primary.Stop(b.Context())); err != nil {
		b.Fatal(err)
	}
	standby, err := devpg.Start(b.Context(), devpg.Options{
		Dir: dir, From: primary.Dir(), Primary: primary.URL(""), Settings: map[string]string{"max_connections": "300"},
	})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() {
		if err := errors.Join(standby.Stop(context.Background()), devpg.Remove(context.Background(), dir)); err != nil {
			b.Error(err)
		}
	})
	if err := primary.Restart(b.Context()); err != nil {
		b.Fatal(err)
	}
	f := &fixture{&storetest.Fixture{}}
	if f.DB, err = postgres.Open(b.Context(), primary.URL(""), 2); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(f.Close)
	if f.Pool, err = pgxpool.New(b.Context(), primary.URL("")); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(f.Pool.Close)
	f.SourceID = f.Value(b, `INSERT INTO source (name, provider) VALUES ('shop', 'none') RETURNING id`)
	f.HandlerID = f.AddHandler(b, "books")
	f.ReadVersion(b)
	return f
}

// BenchmarkClaimWithStandby measures the cost of a claim's wait for a standby. It alternates between a primary with an
// asynchronous standby, where claims don't wait, and one with a synchronous standby. It reports the medians.
func BenchmarkClaimWithStandby(b *testing.B) {
	servers := []*fixture{replicatedBench(b, ""), replicatedBench(b, "*")}
	made := 0
	claim := func(b *testing.B, f *fixture, size int) time.Duration {
		batch := make([]inbox.Message, size)
		for i := range batch {
			made++
			batch[i] = f.NewMessage(fmt.Sprint("m", made))
		}
		wants := []inbox.Want{
			{HandlerID: f.HandlerID, Free: size, Lease: storetest.Lease, Bound: time.Now().Add(-time.Millisecond)},
		}
		if _, err := f.Insert(b.Context(), f.Version, batch); err != nil {
			b.Fatal(err)
		}
		started := time.Now()
		claims, _, err := f.Claim(b.Context(), storetest.Owner, storetest.NewToken(), wants)
		took := time.Since(started)
		if err != nil || len(claims) != size {
			b.Fatal(len(claims), err)
		}
		results := make([]inbox.Result, size)
		for i, c := range claims {
			results[i] = storetest.Done(c)
		}
		if _, err := f.Record(b.Context(), storetest.Owner, results); err != nil {
			b.Fatal(err)
		}
		return took
	}
	for _, size := range []int{1, 64} {
		b.Run(fmt.Sprint("batch=", size), func(b *testing.B) {
			var took [2][]time.Duration
			for b.Loop() {
				for i, f := range servers {
					took[i] = append(took[i], claim(b, f, size))
				}
			}
			for i, unit := range []string{"async-µs/claim", "sync-µs/claim"} {
				slices.Sort(took[i])
				b.ReportMetric(float64(took[i][len(took[i])/2].Microseconds()), unit)
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}
