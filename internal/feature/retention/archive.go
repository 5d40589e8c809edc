package retention

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/blob"
)

// Archive is a storage location for exports. It is safe for concurrent use.
//
// Each day is exported as one or more zstd-compressed files with one JSON message per line:
// days/2026-01-31/{hash}.ndjson.zst. A manifest in manifests/ lists the files of one export with their SHA-256. A file
// that no manifest lists is left over from an interrupted export, and is ignored. File names are content hashes, so
// repeating an export overwrites the same files.
type Archive struct {
	store     blob.Store
	partBytes int // the size at which a file is full
}

// OpenArchive returns the archive at a URL, without accessing it. The URL is file:///folder or s3://bucket/prefix. An
// S3 URL can have the parameters region, endpoint and addressing. endpoint is the http or https URL of a service other
// than AWS, and addressing=host puts the bucket's name into its host name. S3 credentials come from the environment
// (AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY), the AWS credentials file or the machine's IAM role.
func OpenArchive(text string) (*Archive, error) {
	store, err := blob.Open(text)
	if err != nil {
		return nil, err
	}
	return NewArchive(store, partBytes), nil
}

// NewArchive returns the archive in a store. A file is full at partBytes.
func NewArchive(store blob.Store, partBytes int) *Archive {
	return &Archive{store: store, partBytes: partBytes}
}

// Manifest describes one export of a day.
type Manifest struct {
	Format   int            `json:"format"` // 1
	Day      string         `json:"day"`    // the day of receipt in UTC, such as 2026-01-31
	MadeAt   time.Time      `json:"made_at"`
	Messages int            `json:"messages"`
	Sources  map[string]int `json:"sources"` // the number of messages per source
	Files    []File         `json:"files"`
}

// File describes one file of an export.
type File struct {
	Name     string `json:"name"`
	Messages int    `json:"messages"`
	Bytes    int64  `json:"bytes"`
	SHA256   string `json:"sha256"` // of the compressed file
}

const (
	format          = 1
	manifests       = "manifests/"
	days            = "days/"
	extension       = ".ndjson.zst"
	maxManifestSize = 16 << 20
)

// Manifests returns the manifests of a day, or of all days if day is "", oldest day first.
func (a *Archive) Manifests(ctx context.Context, day string) ([]Manifest, error) {
	var list []Manifest
	for name, err := range a.store.List(ctx, manifests) {
		if err != nil {
			return nil, fmt.Errorf("list the archive: %w", err)
		}
		if !strings.HasPrefix(name, manifests+day) || !strings.HasSuffix(name, ".json") {
			continue
		}
		content, err := a.store.Get(ctx, name, maxManifestSize)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", name, err)
		}
		var m Manifest
		if err := json.Unmarshal(content, &m); err != nil {
			return nil, fmt.Errorf("read %s: not a valid manifest: %w", name, err)
		}
		if m.Format != format {
			return nil, fmt.Errorf("read %s: a newer release of inboxd wrote it in format %d; upgrade inboxd to read it",
				name, m.Format)
		}
		list = append(list, m)
	}
	return list, nil
}

func (a *Archive) putManifest(ctx context.Context, m *Manifest) error {
	content, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return err
	}
	var sums bytes.Buffer
	for _, f := range m.Files {
		sums.WriteString(f.SHA256)
	}
	return a.store.Put(ctx, manifests+m.Day+"-"+shortSum(sums.Bytes())+".json", content)
}

func shortSum(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:8])
}
