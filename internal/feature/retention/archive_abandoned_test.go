package retention_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/inboxd/inboxd/internal/feature/retention"
)

// export archives a day whose files are large enough for a multipart upload.
func export(t *testing.T, place string) {
	t.Helper()
	a, err := retention.OpenArchive(place)
	if err != nil {
		t.Fatal(err)
	}
	store := &fakeStore{}
	for _, body := range bodies() {
		store.messages = append(store.messages, &retention.ArchivedMessage{
			Source: "shop", Row: json.RawMessage(`{}`), Outcomes: json.RawMessage(`[]`), Body: body,
		})
	}
	day := &retention.ExpiredDay{Day: time.Date(2026, 1, 31, 0, 0, 0, 0, time.UTC)}
	if _, _, err := (&retention.Exporter{Store: store, Archive: a}).Export(t.Context(), day); err != nil {
		t.Fatal(err)
	}
}

// TestNoUploadIsLeft checks that an export uses no multipart upload, and aborts abandoned uploads under its own
// prefix.
func TestNoUploadIsLeft(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	clock := gofakes3.FixedTimeSource(time.Now().Add(-48 * time.Hour))
	fake := gofakes3.New(s3mem.New(), gofakes3.WithAutoBucket(true), gofakes3.WithTimeSource(clock),
		gofakes3.WithTimeSkewLimit(0)).Server()
	begun := 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && r.URL.Query().Has("uploads") {
			begun++
		}
		fake.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	client, err := minio.New(strings.TrimPrefix(server.URL, "http://"), &minio.Options{
		Creds: credentials.NewEnvAWS(), Region: "eu-central-1",
	})
	if err != nil {
		t.Fatal(err)
	}
	core := minio.Core{Client: client}
	begin := func(key string) {
		t.Helper()
		if _, err := core.NewMultipartUpload(t.Context(), "webhooks", key, minio.PutObjectOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	const young, foreign = "prod/days/2026-01-31/young.ndjson.zst", "staging/days/2026-01-30/old.ndjson.zst"
	begin("prod/days/2026-01-30/old.ndjson.zst")
	begin(foreign)
	clock.Advance(48 * time.Hour)
	begin(young)
	begun = 0
	export(t, "s3://webhooks/prod?region=eu-central-1&endpoint="+url.QueryEscape(server.URL))
	if begun != 0 {
		t.Errorf("the export began %d uploads in parts", begun)
	}
	var left []string
	for upload := range client.ListIncompleteUploads(t.Context(), "webhooks", "", true) {
		if upload.Err != nil {
			t.Fatal(upload.Err)
		}
		left = append(left, upload.Key)
	}
	slices.Sort(left)
	if !slices.Equal(left, []string{young, foreign}) {
		t.Errorf("left are the uploads %q, want the young one and the other prefix's", left)
	}
}

// TestNoFileIsLeft checks that an export removes abandoned partial files from a folder.
func TestNoFileIsLeft(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	old := filepath.Join(folder, "days", "2026-01-30", ".part-1")
	young := filepath.Join(folder, "days", "2026-01-31", ".part-2")
	for name, age := range map[string]time.Duration{old: 48 * time.Hour, young: 0} {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(name, time.Time{}, time.Now().Add(-age)); err != nil {
			t.Fatal(err)
		}
	}
	export(t, "file://"+filepath.ToSlash(folder))
	if _, err := os.Stat(old); !os.IsNotExist(err) {
		t.Errorf("the old part is there: %v", err)
	}
	if _, err := os.Stat(young); err != nil {
		t.Errorf("the young part: %v", err)
	}
}
