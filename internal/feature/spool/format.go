package spool

import (
	"bytes"
	"crypto/rand"
	"encoding/gob"
	"errors"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// The names in a spool.
const (
	waitingFolder = "requests/" // files that wait for the database
	heldFolder    = "held/"     // files that wait for an operator
	checkFolder   = "checks/"   // files with which instances test the store
	ownerFolder   = "owner/"    // the Identity of the database that the spool belongs to
	sourcesName   = "sources"   // the copy of the sources
	idName        = "id"        // tells a folder from those at the same path on other machines
	keepName      = ".keep"     // keeps a folder of a bucket from becoming empty

	ownerName = ownerFolder + "database"
	extension = ".spool"
)

// A file is the line "inboxd spool VERSION", followed by one value in Go's gob encoding, sealed with seal.SealBytes.
// gob finds fields by name and skips unknown ones. So a field may be added to the stored types, but never renamed. If
// an earlier release must not ignore a new field, raise the version.
const (
	magic   = "inboxd spool "
	version = 1

	maxFileSize = 1 << 30
)

// The kinds of content, to which the encryption is bound.
const (
	ofRequests = "spooled requests"
	ofSources  = "spooled sources"
)

// Request is a verified request, with everything that taking it in needs.
type Request struct {
	SourceID  int64
	Source    string // the source's name
	ArrivedAt time.Time
	// Messages are not routed. If Whole is set, there is one, and its Body is omitted because it is the request's.
	Messages []inbox.Message
	Whole    bool
	Secrets  []Secret // those that the request has passed
	// SourceUpdatedAt is the version of the source that verified it.
	SourceUpdatedAt time.Time

	// The request as it arrived, for the quarantine, if a stored message turns out to have its id and a different body.
	Head   []byte
	Body   []byte
	Client string
	// Disabled is the inbox.Quarantined.Position of a request to a disabled source. Such a request belongs in the
	// quarantine. It has no Messages.
	Disabled string

	Held     Reason // why the request waits for an operator; "" if it doesn't
	Accepted bool   // an operator wants it stored in the source that has its name, whatever has verified it
}

// Secret identifies a signing secret, a path token or a password without containing it.
type Secret struct {
	Hash     [32]byte
	NotAfter time.Time // when it expires; zero if it doesn't
}

// Reason says why a request or file waits for an operator.
type Reason string

// The reasons.
const (
	SourceDeleted Reason = "source_deleted"
	SecretRemoved Reason = "secret_removed"
	Refused       Reason = "refused" // PostgreSQL refuses to store one of its messages
	Unreadable    Reason = "unreadable"
)

// size estimates the request's bytes in a file.
func (r *Request) size() int {
	size := len(r.Head) + len(r.Body)
	for i := range r.Messages {
		size += len(r.Messages[i].Headers) + len(r.Messages[i].Body)
	}
	return size
}

func encode(keys *seal.Keyring, kind string, value any) ([]byte, error) {
	var plain bytes.Buffer
	if err := gob.NewEncoder(&plain).Encode(value); err != nil {
		return nil, err
	}

	head := magic + strconv.Itoa(version) + "\n"
	sealed, err := keys.SealBytes(plain.Bytes(), head+kind)
	return append([]byte(head), sealed...), err
}

// keyOf returns a ring with only the key that encrypts a file.
func keyOf(keys *seal.Keyring, content []byte) (*seal.Keyring, error) {
	_, sealed, _ := bytes.Cut(content, []byte("\n"))
	return keys.Only(sealed)
}

// decode returns errors that contain nothing of the content.
func decode(keys *seal.Keyring, kind string, content []byte, value any) error {
	line, sealed, _ := bytes.Cut(content, []byte("\n"))
	number, ok := bytes.CutPrefix(line, []byte(magic))
	written, err := strconv.Atoi(string(number))
	switch {
	case !ok || err != nil:
		return errors.New("it is not a file of a spool")
	case written > version:
		return fmt.Errorf("a newer release of inboxd wrote it in format %d", written)
	}

	plain, err := keys.OpenBytes(sealed, string(line)+"\n"+kind)
	if errors.Is(err, seal.ErrUnknownKey) {
		return fmt.Errorf("it is %w", err)
	}
	if err != nil {
		return err
	}

	return gob.NewDecoder(bytes.NewReader(plain)).Decode(value)
}

// file is a file of requests. Its name has all that is known without reading it: TIME-ID-REQUESTS-BYTES.spool. The time
// is after the arrival of its requests and before their answers, so the order of names is the order of taking in.
type file struct {
	name     string // with its folder
	at       time.Time
	id       string
	requests int64
	bytes    int64
}

const timeLayout = "20060102T150405.000000000Z"

var fileName = regexp.MustCompile(`^([0-9T.]+Z)-([a-z0-9.]+)-(\d+)-(\d+)\` + extension + `$`)

func newID() string { return strings.ToLower(rand.Text()[:12]) }

func nameOf(folder string, at time.Time, id string, requests, size int) string {
	return fmt.Sprintf("%s%s-%s-%d-%d%s", folder, at.UTC().Format(timeLayout), id, requests, size, extension)
}

// parseName sets only the name of a file that inboxd hasn't named.
func parseName(name string) file {
	f := file{name: name}
	if parts := fileName.FindStringSubmatch(path.Base(name)); parts != nil {
		f.at, _ = time.Parse(timeLayout, parts[1])
		f.id = parts[2]
		f.requests, _ = strconv.ParseInt(parts[3], 10, 64)
		f.bytes, _ = strconv.ParseInt(parts[4], 10, 64)
	}
	return f
}
