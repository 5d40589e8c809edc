package retention_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/testing/faults"
)

const dayPages = 3

// pagedDay is a day with one message on each page. The first is larger than the encoder's buffer, and so fills a file.
type pagedDay struct{ process *faults.Process }

var longBody = bytes.Repeat([]byte("x"), 256<<10)

func (d pagedDay) ExportDay(
	ctx context.Context, _ *retention.ExpiredDay, after int64, each func(*retention.ArchivedMessage) (bool, error),
) (next int64, unfinished []int64, err error) {
	if err := faults.Do(ctx, d.process, "database read", func() error { return nil }); err != nil {
		return 0, nil, err
	}

	m := &retention.ArchivedMessage{Row: json.RawMessage(fmt.Sprint(after))}
	if after == 0 {
		m.Body = longBody
	}
	_, err = each(m)
	return (after + 1) % dayPages, nil, err
}

// Whichever call fails, all messages can be read from the archive once Export has succeeded. They are then removed.
func TestExportUnderFaults(t *testing.T) {
	t.Parallel()
	faults.Each(t, func(t *testing.T, run *faults.Run) {
		bucket := faults.NewBucket()
		exported := make(chan struct{}, 3) // a process that dies while it tidies up reports success too
		defer run.Start(func(ctx context.Context, p *faults.Process) {
			e := retention.Exporter{Store: pagedDay{p}, Archive: retention.NewArchive(p.Store(bucket), 1)}
			for !p.IsDead() {
				if _, _, err := e.Export(ctx, &retention.ExpiredDay{}); err == nil {
					exported <- struct{}{}
					return
				}
				if ctx.Err() != nil {
					return
				}
				time.Sleep(10 * time.Second)
			}
		})()
		<-exported

		a := retention.NewArchive(bucket, 1)
		manifests, err := a.Manifests(t.Context(), "")
		if err != nil || len(manifests) != 1 || len(manifests[0].Files) != 2 {
			t.Fatalf("Manifests = %v, %v, want one with two files", manifests, err)
		}

		rows := ""
		err = a.Read(t.Context(), &manifests[0], func(m *retention.ArchivedMessage) error {
			rows += string(m.Row)
			return nil
		})
		if err != nil || rows != "012" {
			t.Errorf("Read = %v, and the messages are %q, want 012", err, rows)
		}
	})
}
