package devpg

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"path/filepath"
)

// rootData is where Ensure keeps the data if the server's user can't access root's folder. It is not in the temporary
// folder, because cleanup jobs would delete individual files of the database.
var rootData = "/var/lib/inboxd-dev"

// Ensure finds or creates a PostgreSQL server for development. It returns a database URL and a function that stops any
// server that it started. It tries o.URL, then the PostgreSQL programs on this machine, then a download. If all fail,
// the error lists the three options. Data that a download has created keeps using it if another version is installed.
//
// If root runs it and the server's user can't access o.Dir, such as a checkout in a private home folder, the data goes
// to a folder under /var/lib/inboxd-dev. This is reported to o.Log.
func Ensure(ctx context.Context, o Options) (url string, stop func(context.Context) error, err error) {
	if o.URL != "" {
		return o.URL, func(context.Context) error { return nil }, nil
	}
	log := o.Log
	if log == nil {
		log = func(string) {}
	}
	acc, err := serverAccount()
	if err != nil {
		return "", nil, err
	}
	if closed, ok := errors.AsType[*UnreachableError](acc.checkAccess(o.Dir)); ok {
		abs, err := filepath.Abs(o.Dir)
		if err != nil {
			return "", nil, err
		}
		sum := sha256.Sum256([]byte(abs))
		o.Dir = filepath.Join(rootData, hex.EncodeToString(sum[:6]))
		log(fmt.Sprintf("PostgreSQL runs as %s, which can't enter %s (mode %04o): its data is in %s",
			acc.name, closed.Parent, closed.Mode.Perm(), o.Dir))
	}
	programs, err := filepath.Abs(o.Dir + "-programs")
	if err != nil {
		return "", nil, err
	}
	o.places = o.places.or()
	o.places.downloaded = downloadedBin(programs)
	c, err := Start(ctx, o)
	if notFound := err; errors.Is(notFound, ErrNotFound) {
		if o.Binaries, err = download(ctx, programs, o.archive, log); err != nil {
			return "", nil, withRemedies(notFound, err, "INBOXD_DATABASE_URL")
		}
		c, err = Start(ctx, o)
	}
	if err != nil {
		return "", nil, err
	}
	return c.URL(""), c.Stop, nil
}
