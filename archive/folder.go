package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"time"
)

// folder is an archive on a file system.
type folder string

func (f folder) put(_ context.Context, name string, content []byte) error {
	target := filepath.Join(string(f), filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(target), 0o750); err != nil {
		return err
	}
	file, err := os.CreateTemp(filepath.Dir(target), partPrefix+"*")
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(file.Name()) }() // does nothing after a successful rename
	_, err = file.Write(content)
	// Sync the file, because the database rows are deleted next.
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), target); err != nil {
		return err
	}
	return syncFolder(filepath.Dir(target))
}

// partPrefix is the name prefix of files that are still being written.
const partPrefix = ".part-"

func (f folder) removeAbandoned(_ context.Context, before time.Time) error {
	var errs []error
	for _, sub := range []string{"manifests", "days/*"} {
		parts, err := filepath.Glob(filepath.Join(string(f), sub, partPrefix+"*"))
		errs = append(errs, err)
		for _, part := range parts {
			if info, err := os.Stat(part); err == nil && info.ModTime().Before(before) {
				errs = append(errs, os.Remove(part))
			}
		}
	}
	return errors.Join(errs...)
}

func syncFolder(name string) error {
	dir, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

func (f folder) get(_ context.Context, name string, limit int64) ([]byte, error) {
	file, err := os.Open(filepath.Join(string(f), filepath.FromSlash(name)))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return readAll(file, limit)
}

// readAll reads r to the end. It fails if r has more than limit bytes.
func readAll(r io.Reader, limit int64) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(r, limit+1))
	if err == nil && int64(len(content)) > limit {
		err = fmt.Errorf("the file has more than %d bytes", limit)
	}
	return content, err
}

func (f folder) list(_ context.Context, sub string) ([]string, error) {
	entries, err := os.ReadDir(filepath.Join(string(f), sub))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	names := make([]string, len(entries))
	for i, entry := range entries {
		names[i] = path.Join(sub, entry.Name())
	}
	return names, err
}
