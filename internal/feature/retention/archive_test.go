package retention_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/inboxd/inboxd/internal/feature/retention"
)

// fakeStore is a day of messages in memory.
type fakeStore struct {
	messages []*retention.ArchivedMessage // numbered from 1
	err      error
}

func (f *fakeStore) ExportDay(
	_ context.Context, _ *retention.ExpiredDay, after int64, each func(*retention.ArchivedMessage) (bool, error),
) (next int64, unfinished []int64, err error) {
	for i, m := range f.messages[after:min(int(after)+7, len(f.messages))] {
		next = after + int64(i) + 1
		if m == nil {
			unfinished = append(unfinished, next)
			continue
		}
		if more, err := each(m); err != nil || !more {
			return next, unfinished, err
		}
	}
	if next == int64(len(f.messages)) {
		next = 0
	}
	return next, unfinished, f.err
}

// bodies contain bytes that JSON encoding could alter.
func bodies() [][]byte {
	list := [][]byte{
		nil, []byte("{}"), []byte("{\"a\": \"\\u00e9\u00e9\u2028<&>\\/\"}\r\n\t\x00"),
		{0xff, 0xfe, 0x00},
		[]byte("\ufffd"), []byte("a\xffb"), []byte("\ufeff{}"),
	}
	noise := make([]byte, 9<<20) // incompressible, so it fills a file
	source := rand.NewChaCha8([32]byte{})
	_, _ = source.Read(noise)
	return append(list, noise, noise[1:], []byte("the last"))
}

func places(t *testing.T) map[string]string {
	server := httptest.NewServer(gofakes3.New(s3mem.New(), gofakes3.WithAutoBucket(true)).Server())
	t.Cleanup(server.Close)
	return map[string]string{
		"folder": "file://" + filepath.ToSlash(t.TempDir()),
		"s3":     "s3://webhooks/some/prefix?region=eu-central-1&endpoint=" + url.QueryEscape(server.URL),
	}
}

// TestExportAndRead checks that messages are read back byte for byte, from a folder and from S3-compatible storage.
func TestExportAndRead(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	store := &fakeStore{messages: []*retention.ArchivedMessage{nil}}
	for i, body := range bodies() {
		store.messages = append(store.messages, &retention.ArchivedMessage{
			Source: []string{"shop", "erp"}[i%2], Row: json.RawMessage(fmt.Sprintf(`{"id":%d}`, i)),
			Outcomes: json.RawMessage(`[{"result":"DONE"}]`), Headers: []byte("X-Id: \xe9\r\n"), Body: body,
		})
	}
	day := &retention.ExpiredDay{
		Partition: "inbox_message_20260131", Day: time.Date(2026, 1, 31, 0, 0, 0, 0, time.UTC), Whole: true,
	}
	for name, place := range places(t) {
		t.Run(name, func(t *testing.T) {
			a, err := retention.OpenArchive(place)
			if err != nil {
				t.Fatal(err)
			}
			exporter := &retention.Exporter{Store: store, Archive: a}
			store.err = errors.New("the database is away")
			if _, _, err := exporter.Export(t.Context(), day); !errors.Is(err, store.err) {
				t.Errorf("Export = %v, want %v", err, store.err)
			}
			store.err = nil
			if list, err := a.Manifests(t.Context(), ""); err != nil || len(list) != 0 {
				t.Errorf("an export that was interrupted counts: %+v, %v", list, err)
			}
			for range 2 { // the second export simulates a retry after a crash
				n, unfinished, err := exporter.Export(t.Context(), day)
				if err != nil || n != len(store.messages)-1 || !reflect.DeepEqual(unfinished, []int64{1}) {
					t.Fatalf("Export = %d, %v, %v", n, unfinished, err)
				}
			}
			list, err := a.Manifests(t.Context(), "2026-01-31")
			if err != nil || len(list) != 1 || len(list[0].Files) < 2 || list[0].Sources["shop"] != 5 ||
				list[0].Messages != len(store.messages)-1 {
				t.Fatalf("Manifests = %+v, %v; want one with several files", list, err)
			}
			var got []*retention.ArchivedMessage
			if err := a.Read(t.Context(), &list[0],
				func(m *retention.ArchivedMessage) error { got = append(got, m); return nil }); err != nil {
				t.Fatal(err)
			}
			for i, m := range got {
				if !reflect.DeepEqual(m, store.messages[i+1]) {
					t.Errorf("message %d has changed: its body had %d bytes and has %d", i, len(store.messages[i+1].Body), len(m.Body))
				}
			}
			if len(got) != len(store.messages)-1 {
				t.Errorf("%d messages came back, want %d", len(got), len(store.messages)-1)
			}
			if other, err := a.Manifests(t.Context(), "2026-02"); err != nil || len(other) != 0 {
				t.Errorf("February has %+v, %v", other, err)
			}
		})
	}
}

// TestReadRefusesDamagedFile checks that a damaged file is refused.
func TestReadRefusesDamagedFile(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	a, err := retention.OpenArchive("file://" + filepath.ToSlash(folder))
	if err != nil {
		t.Fatal(err)
	}
	store := &fakeStore{
		messages: []*retention.ArchivedMessage{{Source: "shop", Row: json.RawMessage(`{}`), Outcomes: json.RawMessage(`[]`)}},
	}
	exporter := &retention.Exporter{Store: store, Archive: a}
	if _, _, err := exporter.Export(t.Context(), &retention.ExpiredDay{}); err != nil {
		t.Fatal(err)
	}
	list, err := a.Manifests(t.Context(), "")
	if err != nil || len(list) != 1 {
		t.Fatalf("Manifests = %+v, %v", list, err)
	}
	name := filepath.Join(folder, list[0].Files[0].Name)
	content, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	content[len(content)/2]++
	if err := os.WriteFile(name, content, 0o600); err != nil {
		t.Fatal(err)
	}
	err = a.Read(t.Context(), &list[0], func(*retention.ArchivedMessage) error {
		t.Error("a message was taken from it")
		return nil
	})
	if err == nil || !strings.Contains(err.Error(), "SHA-256") {
		t.Errorf("Read = %v, want that the file has changed", err)
	}
}

func TestOpenRefuses(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"", "/var/archive", "file://archive", "file:///archive?x=1", "https://example.com", "s3://", "s3://key:secret@bucket",
		"s3://bucket?endpoint=storage:9000", "s3://bucket?secret=x",
	} {
		if _, err := retention.OpenArchive(text); err == nil || strings.Contains(err.Error(), "secret@") {
			t.Errorf("Open(%q) = %v, want an error that says what to write", text, err)
		}
	}
}
