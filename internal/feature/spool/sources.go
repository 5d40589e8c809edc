package spool

import (
	"context"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// CopyVersion is the version of a snapshot that was made from the copy. No database has it, so nothing is committed
// with such a snapshot.
const CopyVersion = -1

// Sources is the copy of the sources with which an instance verifies requests if it starts during an outage.
type Sources struct {
	At      time.Time       // when they were read from the database
	Sources []*inbox.Source // sorted by name, with their references to secrets unresolved
}

// WriteSources replaces the copy. It omits what verifying requests doesn't need.
func (f Files) WriteSources(ctx context.Context, all Sources) error {
	copied := Sources{At: all.At}
	for _, source := range all.Sources {
		if source.TakesRequests() {
			s := *source
			s.APIKey = ""
			s.SecretFault = ""
			copied.Sources = append(copied.Sources, &s)
		}
	}

	content, err := encode(f.Keys, ofSources, copied)
	if err == nil {
		err = f.Store.Put(ctx, sourcesName, content)
	}
	if err != nil {
		return fmt.Errorf("write the copy of the sources: %w", err)
	}
	return nil
}

// ReadSources returns the copy, or fs.ErrNotExist if there is none.
func (f Files) ReadSources(ctx context.Context) (all Sources, err error) {
	content, err := f.Store.Get(ctx, sourcesName, maxFileSize)
	if err == nil {
		err = decode(f.Keys, ofSources, content, &all)
	}
	if err != nil {
		return Sources{}, fmt.Errorf("read the copy of the sources: %w", err)
	}
	return all, nil
}
