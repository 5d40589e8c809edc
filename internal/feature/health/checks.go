package health

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const (
	checkEvery         = time.Minute
	probeTimeout       = 4 * time.Second
	certificateWarning = 7 * 24 * time.Hour
)

// check returns a task that looks for a kind of finding every minute, and more often while it lasts. find returns the
// finding's text, or "". If find fails, it can't tell.
func (w *Watcher) check(name, kind string, find func(context.Context) (string, error)) periodic.Task {
	step := func(ctx context.Context) (time.Duration, error) {
		text, err := find(ctx)
		if err != nil {
			return settle, err
		}

		if text != "" {
			err = errors.New(text)
		}
		w.cfg.Note(kind, time.Now(), err)
		if err != nil {
			return settle, err
		}
		return checkEvery, nil
	}

	return periodic.Task{Name: name, Timeout: probeTimeout + storeTimeout, Step: step}
}

// readMissingDay finds the first of three days that lacks a partition. It locks none of the tables.
const readMissingDay = `
SELECT coalesce(to_char(min(day), 'YYYY-MM-DD'), '')
FROM unnest(ARRAY ['inbox_message', 'outcome', 'attempt']) AS parent,
     (SELECT (now() AT TIME ZONE 'UTC')::date + generate_series(0, 2) AS day) AS days
WHERE NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = to_regclass(parent || to_char(day, '_YYYYMMDD')))`

// CheckPartitions returns the task that finds partitions_ending.
func (w *Watcher) CheckPartitions(conn pg.Conn) periodic.Task {
	task := w.check("partitions_left", PartitionsEnding, func(ctx context.Context) (day string, err error) {
		if err = conn.QueryRow(ctx, readMissingDay).Scan(&day); err != nil || day == "" {
			return "", pg.MapError(err)
		}
		return "the partitions for " + day + " haven't been created, and that day's messages need them", nil
	})
	task.Delay = reportEvery // a new leader creates them first
	return task
}

// Probe requests /healthz below a URL that providers call. Any answer below 502 passes, because a proxy may forward
// only the paths of sources. expires is the end of the URL's certificate, if it has one.
func Probe(ctx context.Context, via http.RoundTripper, baseURL string) (expires time.Time, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(baseURL, "/")+"/healthz", nil)
	if err != nil {
		return expires, err
	}

	noRedirect := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	answer, err := (&http.Client{Transport: via, Timeout: probeTimeout, CheckRedirect: noRedirect}).Do(request)
	if err != nil {
		return expires, err
	}
	defer answer.Body.Close()

	if answer.StatusCode > http.StatusNotImplemented {
		return expires, errors.New("it responds with " + answer.Status)
	}
	if answer.TLS != nil {
		expires = answer.TLS.PeerCertificates[0].NotAfter
	}
	return expires, nil
}

const (
	noteReached = `UPDATE leader SET reached_url = $1 WHERE reached_url <> $1`

	// stillReached forgets that the URL was reached if a webhook has come since: then only the leader can't reach it.
	stillReached = `
UPDATE leader SET reached_url = CASE
    WHEN EXISTS (SELECT FROM source_traffic WHERE source_id = ANY ($2) AND accepted_at > $3) THEN ''
    ELSE reached_url END
RETURNING reached_url = $1`
)

// CheckPublicURL returns the tasks that find public_url_failing and certificate_expiring.
func (w *Watcher) CheckPublicURL(conn pg.Conn, via http.RoundTripper, url string) []periodic.Task {
	var since, last time.Time // of the failures
	reach := func(ctx context.Context) (string, error) {
		_, failure := Probe(ctx, via, url)
		if failure == nil {
			last = time.Time{}
			_, err := conn.Exec(ctx, noteReached, url)
			return "", pg.MapError(err)
		}

		if w.cfg.Clock().Sub(last) > 2*checkEvery { // also after another leader's term
			since = w.cfg.Clock()
		}
		last = w.cfg.Clock()

		var sources []int64
		for _, s := range w.cfg.Snapshot().Sources {
			if s.TakesRequests() && (s.PublicURL == "" || strings.HasPrefix(s.PublicURL, url)) {
				sources = append(sources, s.ID)
			}
		}

		var counts bool
		if err := conn.QueryRow(ctx, stillReached, url, sources, since.Add(settle)).Scan(&counts); !counts {
			return "", pg.MapError(err)
		}
		return fmt.Sprintf("the public URL has failed since %s, and no webhook arrives: %s", formatTime(since), failure), nil
	}

	certificate := func(ctx context.Context) (string, error) {
		expires, _ := Probe(ctx, via, url) // the other task reports failures
		if expires.IsZero() || expires.Sub(w.cfg.Clock()) > certificateWarning {
			return "", nil
		}
		return "the certificate of " + url + " expires at " + formatTime(expires), nil
	}

	return []periodic.Task{
		w.check("public_url", PublicURLFailing, reach), w.check("certificate", CertificateExpiring, certificate),
	}
}
