package spool

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"
	"time"
)

const (
	readTimeout = 10 * time.Second
	// skipAfter is how long a file blocks later ones if the store works, but fails to read that file. A skipped file is
	// tried again after the same time.
	skipAfter = time.Minute
)

// opened is a file with its content.
type opened struct {
	file
	content    []*Request
	readErr    error
	absent     bool  // another instance has taken it in, or it is skipped
	unreadable error // why it can't be decoded
}

// open reads files. It fails if the store fails to read one that isn't skipped.
func (s *Spool) open(ctx context.Context, files []file) ([]opened, error) {
	all := s.readAll(ctx, files)

	// Another instance has probably taken in a missing file. But a store that has lost a node may still list it.
	isMissing := func(o opened) bool { return errors.Is(o.readErr, fs.ErrNotExist) }
	var listed map[string]bool
	if slices.ContainsFunc(all, isMissing) {
		var err error
		if listed, err = s.listedUpTo(ctx, files[len(files)-1].name); err != nil {
			return nil, err
		}
	}

	var first error
	for i := range all {
		o := &all[i]
		if isMissing(*o) && !listed[o.name] {
			o.absent = true
			o.readErr = nil
		}
		if o.readErr != nil {
			s.reads.Delete(o.name)
		}

		if s.noteRead(o.name, o.readErr) {
			o.absent = true
		} else if o.readErr != nil && first == nil {
			first = fmt.Errorf("read %s: %w", o.name, o.readErr)
		}
	}
	return all, first
}

// sharedRead is the read of a file, which all scans of an instance use. Otherwise a store that is slow because it is
// busy would get more calls.
type sharedRead struct {
	opened
	done chan struct{}
}

func (s *Spool) readAll(ctx context.Context, files []file) []opened {
	all := make([]opened, len(files))
	for i, f := range files {
		all[i].file = f
	}

	_ = forEach(all, func(o *opened) error {
		name := o.name
		o.absent = s.isCommitted(name)
		if o.absent {
			return nil
		}

		found, begun := s.reads.LoadOrStore(name, &sharedRead{*o, make(chan struct{})})
		shared, _ := found.(*sharedRead)
		if !begun {
			s.read(ctx, &shared.opened)
			close(shared.done)
			forgetLater(&s.reads, name)
		}

		<-shared.done
		*o = shared.opened
		return nil
	})
	return all
}

// forgetLater removes a name when no list that is running now can return it any more.
func forgetLater(from *sync.Map, name string) {
	time.AfterFunc(listTimeout, func() { from.Delete(name) })
}

func (s *Spool) read(ctx context.Context, o *opened) {
	defer s.beginCall(ctx)()
	ctx, cancel := context.WithTimeout(ctx, readTimeout*time.Duration(1+o.bytes/stepBytes))
	defer cancel()

	var content []byte
	content, o.readErr = s.cfg.Store.Get(ctx, o.name, maxFileSize)
	if o.readErr != nil {
		return
	}

	o.unreadable = decode(s.cfg.Keys, ofRequests, content, &o.content)
	if o.unreadable != nil {
		o.content = nil
	}
}

func (s *Spool) listedUpTo(ctx context.Context, last string) (map[string]bool, error) {
	listed := make(map[string]bool)
	for name, err := range s.cfg.Store.List(ctx, waitingFolder) {
		if err != nil {
			return nil, fmt.Errorf("list the spool: %w", err)
		}
		if name > last {
			break
		}
		listed[name] = true
	}
	return listed, nil
}

// failure is a series of failed reads of one file.
type failure struct {
	first, last time.Time
	err         error
}

func (f *failure) skips() bool { return f != nil && f.last.Sub(f.first) >= skipAfter }

func (s *Spool) failureOf(name string) *failure {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failing[name]
}

// noteRead records the result of a read, and reports whether to go on without the file.
func (s *Spool) noteRead(name string, err error) (skip bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if err == nil || s.storeErr != nil { // if nothing works, the file isn't at fault
		delete(s.failing, name)
		return false
	}

	f := &failure{first: time.Now(), last: time.Now(), err: err}
	if before := s.failing[name]; before != nil {
		f.first = before.first
	}
	s.failing[name] = f

	if f.skips() {
		s.cfg.Logger.Error().Str("file", name).Err(err).Msg("a file of the spool can't be read, so it is skipped for now")
	}
	return f.skips()
}
