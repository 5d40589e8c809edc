package spool

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// Files is the content of a spool. Its methods need no database, and are safe while instances use the spool.
type Files struct {
	Store blob.Store
	Keys  *seal.Keyring
}

func (f Files) isFolder() bool { return blob.IsFolder(f.Store) }

// put writes requests to a file in the folder.
func (f Files) put(ctx context.Context, folder string, at time.Time, id string, requests []*Request) error {
	content, err := encode(f.Keys, ofRequests, requests)
	if err != nil {
		return err
	}
	return f.Store.Put(ctx, nameOf(folder, at, id, len(requests), len(content)), content)
}

// Held is a file that waits for an operator. Its requests have one source and one reason.
type Held struct {
	Name     string // without its folder
	Reason   Reason
	Detail   string // why it is Unreadable
	Requests []*Request

	key *seal.Keyring // the key that encrypts the file; nil if it couldn't be decrypted
}

// EachHeld calls do for each file that waits for an operator, oldest first.
func (f Files) EachHeld(ctx context.Context, do func(*Held) error) error {
	for name, err := range f.Store.List(ctx, heldFolder) {
		if err != nil {
			return fmt.Errorf("list the spool: %w", err)
		}

		h := &Held{Name: strings.TrimPrefix(name, heldFolder), Reason: Unreadable}
		content, err := f.Store.Get(ctx, name, maxFileSize)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil {
			err = decode(f.Keys, ofRequests, content, &h.Requests)
		}
		if err == nil {
			h.key, err = keyOf(f.Keys, content)
		}

		switch {
		case err != nil:
			h.Detail = err.Error()
		case len(h.Requests) > 0 && h.Requests[0].Held != "":
			h.Reason = h.Requests[0].Held
		default:
			h.Detail = "an instance couldn't read it, but this command can"
		}

		if err := do(h); err != nil {
			return err
		}
	}
	return nil
}

// Retry lets instances take in a held file again. accept means Request.Accepted. It doesn't apply to a file that was
// unreadable, because nobody has checked its requests yet.
func (f Files) Retry(ctx context.Context, h *Held, accept bool) error {
	if h.Reason == Unreadable {
		// Under its old name, an instance could move it back before this call has deleted that name.
		was := parseName(h.Name)
		name := nameOf(waitingFolder, cmp.Or(was.at, time.Now()), newID(), int(was.requests), int(was.bytes))
		return f.move(ctx, heldFolder+h.Name, name)
	}

	for _, r := range h.Requests {
		r.Held = ""
		r.Accepted = accept
	}

	// The file keeps its key, because the instances may lack the first key of the caller.
	f.Keys = h.key
	was := parseName(h.Name)
	if err := f.put(ctx, waitingFolder, was.at, was.id, h.Requests); err != nil {
		return fmt.Errorf("write to the spool: %w", err)
	}
	return f.Discard(ctx, h)
}

// Discard deletes a held file.
func (f Files) Discard(ctx context.Context, h *Held) error {
	if err := f.Store.Delete(ctx, heldFolder+h.Name); err != nil {
		return fmt.Errorf("delete %s: %w", h.Name, err)
	}
	return nil
}

// move renames a file.
func (f Files) move(ctx context.Context, name, to string) error {
	content, err := f.Store.Get(ctx, name, maxFileSize)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // somebody else has moved it
	}
	if err == nil {
		err = f.Store.Put(ctx, to, content)
	}
	if err == nil {
		err = f.Store.Delete(ctx, name)
	}
	if err != nil {
		return fmt.Errorf("move %s to %s: %w", name, to, err)
	}
	return nil
}

// Rekey encrypts all files with the first key, and returns how many weren't. It goes on after a file that it can't
// decrypt, and returns an error for it. If an instance takes in a file meanwhile, the file may be taken in twice.
func (f Files) Rekey(ctx context.Context) (resealed int, err error) {
	var unreadable []error
	reseal := func(name, kind string, value any) error {
		content, err := f.Store.Get(ctx, name, maxFileSize)
		if errors.Is(err, fs.ErrNotExist) || (err == nil && isCurrent(f.Keys, content)) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read %s: %w", name, err)
		}

		if err := decode(f.Keys, kind, content, value); err != nil {
			unreadable = append(unreadable, fmt.Errorf("read %s: %w", name, err))
			return nil
		}

		if content, err = encode(f.Keys, kind, value); err == nil {
			err = f.Store.Put(ctx, name, content)
		}
		if err != nil {
			return fmt.Errorf("write %s: %w", name, err)
		}
		resealed++
		return nil
	}

	if err := reseal(sourcesName, ofSources, &Sources{}); err != nil {
		return resealed, err
	}

	for _, folder := range []string{waitingFolder, heldFolder} {
		for name, err := range f.Store.List(ctx, folder) {
			if err == nil {
				err = reseal(name, ofRequests, &[]*Request{})
			}
			if err != nil {
				return resealed, err
			}
		}
	}
	return resealed, errors.Join(unreadable...)
}

// isCurrent reports whether a file is encrypted with the first key.
func isCurrent(keys *seal.Keyring, content []byte) bool {
	_, sealed, _ := strings.Cut(string(content[:min(len(content), 128)]), "\n")
	return keys.Current(sealed)
}
