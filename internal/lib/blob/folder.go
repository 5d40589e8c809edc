package blob

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/owned"
)

// Folder is a Store on a file system. Its value is an absolute path.
type Folder string

const folderScheme = "file://"

// IsFolder reports whether a store is a Folder, or wraps one.
func IsFolder(s Store) bool { return strings.HasPrefix(s.String(), folderScheme) }

func (f Folder) path(name string) string { return filepath.Join(string(f), filepath.FromSlash(name)) }

// String implements Store.
func (f Folder) String() string { return folderScheme + filepath.ToSlash(string(f)) }

// Put implements Store. It returns when the file and its name are on the disk.
func (f Folder) Put(_ context.Context, name string, content []byte) error {
	target := f.path(name)
	dir, err := owned.MakeFolder(filepath.Dir(target))
	if err == nil {
		defer dir.Close()
		err = dir.Write(filepath.Base(target), content, dir.Rename)
	}
	return owned.Explain(string(f), err)
}

// Get implements Store.
func (f Folder) Get(_ context.Context, name string, limit int64) ([]byte, error) {
	file, err := owned.Open(f.path(name))
	if err != nil {
		return nil, owned.Explain(string(f), err)
	}
	defer file.Close()
	return readAll(file, limit)
}

// Delete implements Store.
func (f Folder) Delete(_ context.Context, name string) error {
	if err := owned.Remove(f.path(name)); !errors.Is(err, fs.ErrNotExist) {
		return owned.Explain(string(f), err)
	}
	return nil
}

// List implements Store.
func (f Folder) List(_ context.Context, folder string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		names, err := fileNames(f.path(folder))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			yield("", owned.Explain(string(f), err))
			return
		}
		slices.Sort(names)
		for _, name := range names {
			if !yield(folder+name, nil) {
				return
			}
		}
	}
}

// fileNames keeps only the names in memory, because a folder may have a million files.
func fileNames(folder string) (names []string, err error) {
	dir, err := os.Open(folder)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	for {
		entries, err := dir.ReadDir(1024)
		if errors.Is(err, io.EOF) {
			return names, nil
		}
		if err != nil {
			return nil, err
		}
		for _, entry := range entries {
			if !entry.IsDir() && !strings.HasPrefix(entry.Name(), ".") {
				names = append(names, entry.Name())
			}
		}
	}
}

// RemoveAbandoned implements Store.
func (f Folder) RemoveAbandoned(_ context.Context, folder, _ string, before time.Time) error {
	var errs []error
	for _, depth := range []string{"", "*"} {
		parts, err := filepath.Glob(filepath.Join(f.path(folder), depth, owned.PartPrefix+"*"))
		errs = append(errs, err)
		for _, part := range parts {
			if info, err := os.Stat(part); err == nil && info.ModTime().Before(before) {
				errs = append(errs, owned.Remove(part))
			}
		}
	}
	return errors.Join(errs...)
}
