package spool

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/inboxd/inboxd/internal/lib/meter"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const (
	checkEvery       = 30 * time.Second
	brokenCheckEvery = 2 * time.Second
	checkTimeout     = 5 * time.Second

	abandonedAfter = time.Hour
	// sortSamples files stay in a bucket, so that a list in random order is almost never sorted by chance.
	sortSamples = 7
)

var errUnsorted = errors.New("it doesn't sort its lists, so ordered requests can overtake each other; " +
	"on S3, use a general purpose bucket instead of a directory bucket")

// checkTask tests the store regularly, so that wrong credentials or a full disk show before an outage.
func (s *Spool) checkTask() periodic.Task {
	var (
		name              = checkFolder + newID()
		checked, prepared time.Time
		unsorted          error
	)

	return periodic.Task{Name: "spool_check", Step: func(ctx context.Context) (time.Duration, error) {
		began := time.Now()
		prepareIsDue := began.Sub(prepared) >= abandonedAfter
		if prepareIsDue && s.Owned() && s.broken() == nil {
			if err := s.prepare(ctx); err == nil {
				prepared = began
				checked = time.Time{}
			}
		}

		if s.foreign() == nil && (s.broken() != nil || began.Sub(checked) >= checkEvery) {
			listed, err := s.check(ctx, name)
			if ctx.Err() != nil {
				return 0, err
			}

			checked = began
			unsorted = nil
			if !slices.IsSorted(listed) {
				unsorted = errUnsorted
			}
			s.setBroken(err)
		}

		err := s.Unusable()
		s.metrics.usable.Set(meter.OneIf(err == nil))
		s.cfg.Checked(began, err, errors.Join(unsorted, s.tooSlow()))
		return brokenCheckEvery, err
	}}
}

// prepare removes the partial files of killed instances from a folder. In a bucket it puts files that keep each
// prefix from becoming empty: SeaweedFS removes an empty folder with whatever is written to it at that moment.
func (s *Spool) prepare(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()

	if s.cfg.isFolder() {
		return s.cfg.Store.RemoveAbandoned(ctx, "", extension, time.Now().Add(-abandonedAfter))
	}

	names := []string{waitingFolder + keepName, heldFolder + keepName}
	for n := range sortSamples {
		names = append(names, fmt.Sprint(checkFolder, "sample-", n))
	}

	var writing errgroup.Group
	for _, name := range names {
		writing.Go(func() error { return s.cfg.Store.Put(ctx, name, []byte("\n")) })
	}
	return writing.Wait()
}

// check tries each operation that the spool needs, and returns the list that it got.
func (s *Spool) check(ctx context.Context, name string) (listed []string, _ error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()

	store := s.cfg.Store
	content := []byte(newID())
	if err := s.putPatiently(ctx, func() string { return name }, content); err != nil {
		return nil, fmt.Errorf("write a file: %w", err)
	}

	if read, err := store.Get(ctx, name, int64(len(content))); err != nil {
		return nil, fmt.Errorf("read a file: %w", err)
	} else if !bytes.Equal(read, content) {
		return nil, errors.New("read a file: the store returned other content than was written")
	}

	for found, err := range store.List(ctx, checkFolder) {
		if err != nil {
			return nil, fmt.Errorf("list files: %w", err)
		}
		listed = append(listed, found)
	}
	if !slices.Contains(listed, name) {
		return nil, errors.New("list files: the store doesn't list a file that was written")
	}

	if err := store.Delete(ctx, name); err != nil {
		return nil, fmt.Errorf("delete a file: %w", err)
	}
	return listed, nil
}
