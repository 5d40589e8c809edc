package faults

import (
	"context"
	"io/fs"
	"iter"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/testing/long"
)

// memory is a blob.Store whose own calls never fail.
type memory struct {
	url   string
	files sync.Map // of []byte, by name
}

// NewBucket returns a bucket in memory, because a virtual clock can't wait for a server.
func NewBucket() blob.Store { return &memory{url: "s3://test"} }

// NewFolder returns a real folder in the long run, and otherwise one in memory. A sweep writes many thousands of files,
// and would wait minutes for a disk to flush them.
func NewFolder(t *testing.T) blob.Store {
	if long.Or(false, true) {
		return blob.Folder(t.TempDir())
	}
	return &memory{url: "file:///test"}
}

func (m *memory) Put(_ context.Context, name string, content []byte) error {
	m.files.Store(name, content)
	return nil
}

func (m *memory) Get(_ context.Context, name string, _ int64) ([]byte, error) {
	content, found := m.files.Load(name)
	if !found {
		return nil, fs.ErrNotExist
	}
	return content.([]byte), nil
}

func (m *memory) Delete(_ context.Context, name string) error {
	m.files.Delete(name)
	return nil
}

func (m *memory) List(_ context.Context, folder string) iter.Seq2[string, error] {
	var names []string
	for key := range m.files.Range {
		name := key.(string)
		if strings.HasPrefix(name, folder) && !strings.HasPrefix(path.Base(name), ".") {
			names = append(names, name)
		}
	}
	slices.Sort(names)

	return func(yield func(string, error) bool) {
		for _, name := range names {
			if !yield(name, nil) {
				return
			}
		}
	}
}

// RemoveAbandoned has nothing to do, because no write leaves a part behind.
func (*memory) RemoveAbandoned(context.Context, string, string, time.Time) error { return nil }

func (m *memory) String() string { return m.url }
