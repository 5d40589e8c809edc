package receiver_test

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"database/sql"
	"encoding/base64"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/providers"
	"github.com/inboxd/inboxd/receiver"
)

var (
	secret = "whsec_" + base64.StdEncoding.EncodeToString([]byte("the handler's own secret"))
	other  = "whsec_" + base64.StdEncoding.EncodeToString([]byte("somebody else's secret"))
)

// delivery returns a request with inboxd's headers, signed with the Standard Webhooks sheet.
func delivery(t *testing.T, key string, at time.Time, replay int) *http.Request {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	v, err := catalog.Configure(&inbox.Source{Provider: "standard-webhooks", Secrets: []inbox.Secret{inbox.Secret(key)}})
	if err != nil {
		t.Fatal(err)
	}
	signed, err := v.Sign(providers.Draft{Body: []byte(`{"order": "1001"}`), MessageID: "7", Now: at})
	if err != nil {
		t.Fatal(err)
	}
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "/", bytes.NewReader(signed.Body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header = signed.Header
	for name, value := range map[string]string{
		"inbox-source": "shop", "inbox-message-id": "evt_1", "inbox-message-type": "paid", "inbox-attempt": "2",
		"inbox-fence": "41", "inbox-late": "msg_9", "inbox-replay": strconv.Itoa(replay),
	} {
		r.Header.Set(name, value)
	}
	return r
}

func TestRead(t *testing.T) {
	now := time.Now()
	for _, tt := range []struct {
		name    string
		change  func(*http.Request)
		at      time.Time
		secrets []string
		want    error
	}{
		{"authentic", nil, now, []string{secret}, nil},
		{"while the secret is rotated", nil, now, []string{other, secret}, nil},
		{"another's secret", nil, now, []string{other}, receiver.ErrSignature},
		{"no secret", nil, now, nil, receiver.ErrSignature},
		{"another body", func(r *http.Request) { r.Body = http.NoBody }, now, []string{secret}, receiver.ErrSignature},
		{
			"no signature", func(r *http.Request) { r.Header.Del("webhook-signature") }, now,
			[]string{secret},
			receiver.ErrSignature,
		},
		{
			"another id", func(r *http.Request) { r.Header.Set("webhook-id", "msg_8") }, now,
			[]string{secret},
			receiver.ErrSignature,
		},
		{"too old", nil, now.Add(-6 * time.Minute), []string{secret}, receiver.ErrTimestamp},
		{"ahead", nil, now.Add(6 * time.Minute), []string{secret}, receiver.ErrTimestamp},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := delivery(t, secret, tt.at, 0)
			if tt.change != nil {
				tt.change(r)
			}
			d, err := receiver.Read(r, tt.secrets...)
			if !errors.Is(err, tt.want) {
				t.Fatalf("Read = %v, want %v", err, tt.want)
			}
			if err == nil && (d.ID != "msg_7" || d.Fence != 41 || d.Attempt != 2 || d.MessageID != "evt_1" ||
				d.Late != "msg_9" || string(d.Body) != `{"order": "1001"}`) {
				t.Errorf("Read = %+v", d)
			}
		})
	}
	for replay, want := range map[int]string{1: "msg_7#1", 3: "msg_7#3"} {
		if d, err := receiver.Read(delivery(t, secret, now, replay), secret); err != nil || d.ID != want {
			t.Errorf("Read replay %d = %+v, %v, want an id of its own", replay, d, err)
		}
	}
	if _, err := receiver.Read(delivery(t, secret, now, 0), ""); err == nil || strings.Contains(err.Error(), "signature") {
		t.Errorf("Read with an empty secret = %v, want an error about the secret", err)
	}
}

// TestSignedBytesCantBeSplitAgain: the id, the timestamp and the body are signed with periods between them. If a body
// begins with a time and a period, the same bytes are also a request with a longer id and a shorter body.
func TestSignedBytesCantBeSplitAgain(t *testing.T) {
	now := strconv.FormatInt(time.Now().Unix(), 10)
	mac := hmac.New(sha256.New, []byte("the handler's own secret"))
	mac.Write([]byte("msg_7." + now + "." + now + ".rest"))
	header := http.Header{}
	header.Set("webhook-timestamp", now)
	header.Set("webhook-signature", "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))

	header.Set("webhook-id", "msg_7")
	if err := receiver.Verify(header, []byte(now+".rest"), secret); err != nil {
		t.Errorf("Verify of the authentic request = %v", err)
	}

	header.Set("webhook-id", "msg_7."+now)
	if err := receiver.Verify(header, []byte("rest"), secret); !errors.Is(err, receiver.ErrSignature) {
		t.Errorf("Verify of the other request = %v, want %v", err, receiver.ErrSignature)
	}
}

func TestOnce(t *testing.T) {
	t.Parallel()
	db := pgtest.New(t)
	pool, err := pgxpool.New(t.Context(), db.URL)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	for range 2 {
		if _, err := pool.Exec(t.Context(), receiver.Schema); err != nil {
			t.Fatal(err)
		}
	}
	std, err := sql.Open("pgx", db.URL)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = std.Close() })

	// Each step commits or rolls back its transaction, as its commit field specifies.
	for i, step := range []struct {
		id     string
		fence  int64
		std    bool
		commit bool
		want   receiver.Seen
	}{
		{"a", 5, false, false, receiver.First}, // rolled back together with the service's own writes
		{"a", 6, true, true, receiver.First},
		{"a", 6, false, true, receiver.Duplicate},
		{"a", 9, true, true, receiver.Duplicate},
		{"a", 8, false, true, receiver.Older},
		{"a", 9, true, true, receiver.Duplicate},
		{"b", 1, false, true, receiver.First},
	} {
		var got receiver.Seen
		if step.std {
			tx, err := std.BeginTx(t.Context(), nil)
			if err != nil {
				t.Fatal(err)
			}
			if got, err = receiver.Once(t.Context(), tx, step.id, step.fence); err != nil {
				t.Fatal(err)
			}
			if err := tx.Commit(); err != nil {
				t.Fatal(err)
			}
		} else {
			tx, err := pool.Begin(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if got, err = receiver.Once(t.Context(), tx, step.id, step.fence); err != nil {
				t.Fatal(err)
			}
			end := tx.Rollback
			if step.commit {
				end = tx.Commit
			}
			if err := end(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if got != step.want {
			t.Errorf("step %d: Once(%s, %d) = %v, want %v", i, step.id, step.fence, got, step.want)
		}
	}
	if _, err := receiver.Once(t.Context(), pool, "a", 1); err == nil {
		t.Error("Once took a pool, which has no transaction")
	}
}

// Of any number of concurrent copies, exactly one is First.
func TestOnceTogether(t *testing.T) {
	t.Parallel()
	pool, err := pgxpool.New(t.Context(), pgtest.New(t).URL)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	if _, err := pool.Exec(t.Context(), receiver.Schema); err != nil {
		t.Fatal(err)
	}
	var first, others int
	var count sync.Mutex
	var wg sync.WaitGroup
	for fence := range int64(20) {
		wg.Go(func() {
			err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
				seen, err := receiver.Once(t.Context(), tx, "a", fence)
				count.Lock()
				defer count.Unlock()
				if seen == receiver.First {
					first++
				} else {
					others++
				}
				return err
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	if first != 1 || others != 19 {
		t.Errorf("%d were the first and %d others, want 1 and 19", first, others)
	}
}
