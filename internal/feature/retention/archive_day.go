package retention

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"
	"unicode/utf8"

	"github.com/klauspost/compress/zstd"
)

// line is one message in an archive file. Headers and body are stored as text if they are valid UTF-8, which is easier
// to read and compresses better, and as base64 otherwise. Both forms preserve the exact bytes.
type line struct {
	Source     string          `json:"source"`
	Message    json.RawMessage `json:"message"` // the columns of the message's row
	Headers    string          `json:"headers,omitempty"`
	HeadersRaw []byte          `json:"headers_base64,omitempty"`
	Body       string          `json:"body,omitempty"`
	BodyRaw    []byte          `json:"body_base64,omitempty"`
	Outcomes   json.RawMessage `json:"outcomes"` // the outcomes of the message's deliveries
}

// partBytes is the approximate size of a file. A file is buffered in memory until it is stored.
const partBytes = 16 << 20

// writer writes one export of a day.
type writer struct {
	archive  *Archive
	manifest Manifest
	part     bytes.Buffer
	encoder  *zstd.Encoder
	messages int // in the current part
}

func (a *Archive) newWriter(day time.Time) (*writer, error) {
	w := &writer{archive: a, manifest: Manifest{
		Format: format, Day: day.UTC().Format(time.DateOnly), Sources: make(map[string]int),
	}}
	var err error
	w.encoder, err = zstd.NewWriter(&w.part, zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true))
	return w, err
}

// add appends a message to the current part.
func (w *writer) add(m *ArchivedMessage) error {
	l := line{Source: m.Source, Message: m.Row, Outcomes: m.Outcomes}
	l.Headers, l.HeadersRaw = textOrBytes(m.Headers)
	l.Body, l.BodyRaw = textOrBytes(m.Body)
	encoder := json.NewEncoder(w.encoder)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(l); err != nil {
		return err
	}
	w.messages++
	w.manifest.Messages++
	w.manifest.Sources[m.Source]++
	return nil
}

func textOrBytes(content []byte) (string, []byte) {
	if utf8.Valid(content) {
		return string(content), nil
	}
	return "", content
}

func (w *writer) full() bool { return w.part.Len() >= w.archive.partBytes }

// flush stores the current part as a file and starts a new part.
func (w *writer) flush(ctx context.Context) error {
	if w.messages == 0 {
		return nil
	}
	if err := w.encoder.Close(); err != nil {
		return err
	}
	content := w.part.Bytes()
	sum := sha256.Sum256(content)
	file := File{
		Name:     days + w.manifest.Day + "/" + hex.EncodeToString(sum[:8]) + extension,
		Messages: w.messages, Bytes: int64(len(content)), SHA256: hex.EncodeToString(sum[:]),
	}
	if err := w.archive.store.Put(ctx, file.Name, content); err != nil {
		return fmt.Errorf("store %s: %w", file.Name, err)
	}
	w.manifest.Files = append(w.manifest.Files, file)
	w.messages = 0
	w.part.Reset()
	w.encoder.Reset(&w.part)
	return nil
}

// close stores the last part and then the manifest, which completes the export.
func (w *writer) close(ctx context.Context) error {
	if err := w.flush(ctx); err != nil || len(w.manifest.Files) == 0 {
		return err
	}
	w.manifest.MadeAt = time.Now().UTC()
	if err := w.archive.putManifest(ctx, &w.manifest); err != nil {
		return fmt.Errorf("store the manifest of %s: %w", w.manifest.Day, err)
	}
	// The export is complete. Ignore cleanup errors, because leftover files only waste space.
	for _, folder := range []string{days, manifests} {
		_ = w.archive.store.RemoveAbandoned(ctx, folder, extension, time.Now().Add(-abandonedAfter))
	}
	return nil
}

// abandonedAfter is the age at which a partial file is removed. Another instance may still be writing a newer partial
// file.
const abandonedAfter = 24 * time.Hour

// Read calls each for every message of an export. It verifies the SHA-256 of a file before it decodes the file.
func (a *Archive) Read(ctx context.Context, m *Manifest, each func(*ArchivedMessage) error) error {
	for _, file := range m.Files {
		content, err := a.store.Get(ctx, file.Name, file.Bytes)
		if err != nil {
			return fmt.Errorf("read %s: %w", file.Name, err)
		}
		if sum := sha256.Sum256(content); hex.EncodeToString(sum[:]) != file.SHA256 {
			return fmt.Errorf("read %s: the file is damaged or was modified: its SHA-256 differs from the manifest's",
				file.Name)
		}
		if err := readLines(content, each); err != nil {
			return fmt.Errorf("read %s: %w", file.Name, err)
		}
	}
	return nil
}

func readLines(content []byte, each func(*ArchivedMessage) error) error {
	decoder, err := zstd.NewReader(bytes.NewReader(content), zstd.WithDecoderConcurrency(1))
	if err != nil {
		return err
	}
	defer decoder.Close()
	lines := json.NewDecoder(bufio.NewReader(decoder))
	for {
		var l line
		if err := lines.Decode(&l); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		m := &ArchivedMessage{
			Source: l.Source, Row: l.Message, Headers: l.HeadersRaw, Body: l.BodyRaw, Outcomes: l.Outcomes,
		}
		if l.Headers != "" {
			m.Headers = []byte(l.Headers)
		}
		if l.Body != "" {
			m.Body = []byte(l.Body)
		}
		if err := each(m); err != nil {
			return err
		}
	}
}
