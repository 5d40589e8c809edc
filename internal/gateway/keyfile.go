package gateway

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/inboxd/inboxd/internal/lib/owned"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// ReadKeys returns the keys in a file that was written by MakeKeys or by an operator.
func ReadKeys(path string) (string, error) {
	kept, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	text := saved.Unquoted(string(saved.Text(kept)))
	if text == "" {
		return "", fmt.Errorf("%s is empty; `inboxd secrets key` prints a key for it", path)
	}
	return text, nil
}

// MakeKeys writes a new key to path, unless the file exists. If several instances call it concurrently, exactly one
// creates the file.
func MakeKeys(path, id string) error {
	if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	entry, err := seal.NewKey(id)
	if err != nil {
		return err
	}
	dir, err := owned.OpenFolder(filepath.Dir(path))
	if err == nil {
		defer dir.Close()
		err = dir.Write(filepath.Base(path), []byte(entry+"\n"), dir.Link)
	}
	if errors.Is(err, os.ErrExist) {
		return nil
	}
	return owned.Explain(filepath.Dir(path), err)
}
