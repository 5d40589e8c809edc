package spool

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	listTimeout = 10 * time.Second

	// The files of one scan. S3 lists a thousand in one response, and a folder is always listed whole.
	bucketPage = 1000
	folderPage = 50_000

	// An instance takes in a spool of this size if one of its requests waits for that. Otherwise it needs the lease, so
	// that instances don't repeat each other's work. Order doesn't depend on the lease: each instance commits the
	// files in order, and skips only those that another has committed.
	fewFiles    = 32
	fewRequests = 1000
	leaseFor    = 10 * time.Second
	// fewCalls makes a larger spool count as small, if only the store's pace keeps it from being empty: its oldest file
	// is younger than this many calls.
	fewCalls = 10

	stepFiles   = 128 // with stepBytes, limits what is in memory
	stepBytes   = 8 << 20
	stepTimeout = 2 * time.Minute
	concurrency = 24 // of the reads and deletions of all scans
)

// runScan takes in the oldest files, and reports whether it found any. awaited ends as soon as they are committed.
func (s *Spool) runScan(ctx context.Context, take Take, awaited *scan) (took bool, err error) {
	if s.foreign() != nil {
		return false, nil
	}
	if s.DatabaseDown() && s.behind.Load() {
		return false, nil
	}

	began := time.Now()
	seen, whole, err := s.oldest(ctx)
	if err != nil {
		return false, err
	}

	isShort := len(seen) <= fewFiles && countRequests(seen) <= fewRequests
	isRecent := whole && len(seen) > 0 && time.Since(seen[0].at).Abs() < fewCalls*s.pace()
	few := isShort || isRecent
	s.behind.Store(!few)

	if len(seen) == 0 {
		s.emptyAt.Store(int64(began.Sub(s.started)))
		awaited.end(true)
		return false, nil
	}
	s.noteTrouble()

	isAwaited := awaited != nil
	tooManyToAwait := isAwaited && !few // a regular scan takes them in, with the lease
	if s.DatabaseDown() || tooManyToAwait {
		s.behind.Store(true)
		return false, nil
	}
	if ok, err := s.mayTake(ctx, isAwaited); !ok {
		return false, err
	}

	// A list is not atomic. It may have a file, but lack an older one that was written while it ran. That older one is in
	// the next list. The first files are read meanwhile.
	var reading sync.WaitGroup
	reading.Go(func() { s.readAll(ctx, nextStep(seen)) })
	files, _, err := s.oldest(ctx)
	reading.Wait()
	if err != nil {
		return false, err
	}

	// A file after the end of the first list may in turn have an older one that the second list lacks.
	lastSeen := seen[len(seen)-1].name
	files = slices.DeleteFunc(files, func(f file) bool { return f.name > lastSeen })
	return s.takeFiles(ctx, take, files, awaited)
}

// takeFiles commits files in steps, and removes them.
func (s *Spool) takeFiles(ctx context.Context, take Take, files []file, awaited *scan) (took bool, _ error) {
	for len(files) > 0 {
		step := nextStep(files)
		committed, err := s.commit(ctx, take, step)
		if err != nil {
			return false, err
		}

		files = files[len(step):]
		if len(files) == 0 {
			awaited.end(true)
		}

		if err := s.removeAll(ctx, committed); err != nil || len(files) == 0 {
			return true, err
		}
		if ok, err := s.mayTake(ctx, awaited != nil); !ok {
			return true, err
		}
	}

	awaited.end(true)
	return true, nil
}

// mayTake reports whether this instance may commit files now. It takes or renews the lease, if one is needed.
func (s *Spool) mayTake(ctx context.Context, withoutLease bool) (bool, error) {
	if err := errors.Join(s.cfg.Unable(), s.CheckOwner(ctx, verdictValid)); err != nil || withoutLease {
		return err == nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	id, err := s.cfg.ID(ctx)
	if err != nil {
		return false, err
	}
	return s.cfg.Database.Lease(ctx, id, s.cfg.Owner, leaseFor)
}

// oldest lists the first files that wait for the database, except those that are skipped. It reports whether these are
// all.
func (s *Spool) oldest(ctx context.Context) (files []file, whole bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	defer s.timeCall(time.Now())

	page := bucketPage
	if s.cfg.isFolder() {
		page = folderPage
	}

	for name, err := range s.cfg.Store.List(ctx, waitingFolder) {
		if err != nil {
			return nil, false, fmt.Errorf("list the spool: %w", err)
		}
		if f := s.failureOf(name); (f.skips() && time.Since(f.last) < skipAfter) || s.isCommitted(name) {
			continue
		}
		files = append(files, parseName(name))
		if len(files) == page {
			break
		}
	}

	slices.SortFunc(files, func(a, b file) int { return strings.Compare(a.name, b.name) }) // not every store does
	return files, len(files) < page, nil
}

func countRequests(files []file) (n int64) {
	for _, f := range files {
		n += f.requests
	}
	return n
}

func nextStep(files []file) []file {
	n, size := 1, files[0].bytes
	for n < min(len(files), stepFiles) && size+files[n].bytes <= stepBytes {
		size += files[n].bytes
		n++
	}
	return files[:n]
}

// commit commits the requests of the files in order. It returns the files that the caller must remove.
func (s *Spool) commit(ctx context.Context, take Take, files []file) ([]opened, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()

	all, err := s.open(ctx, files)
	if err != nil {
		return nil, err
	}

	s.committing <- struct{}{}
	defer func() { <-s.committing }()
	all = slices.DeleteFunc(all, func(o opened) bool { return o.absent || s.isCommitted(o.name) })

	var requests []*Request
	for _, o := range all {
		requests = append(requests, o.content...)
	}
	if len(requests) > 0 {
		if err := take(ctx, requests); err != nil {
			return nil, fmt.Errorf("commit spooled requests: %w", err)
		}
	}

	for _, o := range all {
		s.committed.Store(o.name, true)
		s.reads.Delete(o.name)
	}
	return all, nil
}

// isCommitted reports whether another scan of this instance has just committed a file, and will remove it.
func (s *Spool) isCommitted(name string) bool {
	_, found := s.committed.Load(name)
	return found
}

func (s *Spool) removeAll(ctx context.Context, all []opened) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	return forEach(all, func(o *opened) error {
		defer s.beginCall(ctx)()
		if err := s.remove(ctx, o); err != nil {
			s.committed.Delete(o.name)
			return err
		}
		forgetLater(&s.committed, o.name)
		return nil
	})
}

func forEach(all []opened, do func(*opened) error) error {
	var group errgroup.Group
	group.SetLimit(concurrency)
	for i := range all {
		group.Go(func() error { return do(&all[i]) })
	}
	return group.Wait()
}

// remove deletes a file whose requests are committed, after it has set aside those that aren't.
func (s *Spool) remove(ctx context.Context, o *opened) error {
	if o.unreadable != nil || slices.ContainsFunc(o.content, func(r *Request) bool { return r.Held != "" }) {
		s.used.Store(true) // so that all instances list the held files again
	}

	if o.unreadable != nil {
		s.cfg.Logger.Error().Str("file", o.name).Err(o.unreadable).Msg("a file of the spool waits for an operator")
		return s.cfg.move(ctx, o.name, heldFolder+path.Base(o.name))
	}

	held, err := s.hold(ctx, o)
	if err != nil {
		return fmt.Errorf("set aside requests of %s: %w", o.name, err)
	}

	if err := s.cfg.Store.Delete(ctx, o.name); err != nil {
		return fmt.Errorf("delete %s: %w", o.name, err)
	}
	s.bytes.Add(-o.bytes)
	s.metrics.taken.Add(float64(len(o.content) - held))
	return nil
}

// hold writes one file for each source and reason. A second pass overwrites the same files.
func (s *Spool) hold(ctx context.Context, o *opened) (held int, err error) {
	type group struct {
		source int64
		reason Reason
	}
	groups := make(map[group][]*Request)
	ids := make(map[group]string)
	for i, r := range o.content {
		if g := (group{r.SourceID, r.Held}); r.Held != "" {
			groups[g] = append(groups[g], r)
			if ids[g] == "" {
				ids[g] = fmt.Sprintf("%s.%d", o.id, i)
			}
		}
	}

	for g, requests := range groups {
		if err := s.cfg.put(ctx, heldFolder, o.at, ids[g], requests); err != nil {
			return held, err
		}
		held += len(requests)
		s.cfg.Logger.Error().Str("source", requests[0].Source).Str("reason", string(g.reason)).
			Int("requests", len(requests)).Msg("spooled requests wait for an operator")
	}
	return held, nil
}
