package manual_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/postgres/pgtest"
)

var hostedScenes = scenes{
	"guides/hosted-platform":     hostedPlatform,
	"guides/hosted-platform#end": restartDuringOutage,
}

var fitForProduction = map[string]string{"fsync": "on", "full_page_writes": "on", "autovacuum": "on"}

// hostedPlatform has a role with 20 connections and a bucket, and gives each start of a service a new, empty folder.
func hostedPlatform(t *testing.T, r *reader) {
	w := emptied(t, rig.WorldAt(t, pgtest.Cluster(t, fitForProduction).URL("")))
	w.Exec(t, `CREATE ROLE hosted LOGIN PASSWORD 'hosted' CONNECTION LIMIT 20;
		CREATE SCHEMA hosted AUTHORIZATION hosted`)
	limited, err := url.Parse(w.URL)
	if err != nil {
		t.Fatal(err)
	}
	limited.User = url.UserPassword("hosted", "hosted")
	r.useDatabase(limited.String())
	r.world = w

	store := s3mem.New()
	if err := store.CreateBucket("inboxd-spool"); err != nil {
		t.Fatal(err)
	}
	bucket := httptest.NewServer(gofakes3.New(store).Server())
	t.Cleanup(bucket.Close)
	r.replace("region=eu-central-1", "region=eu-central-1&endpoint="+bucket.URL)

	r.replace("https://inboxd.example.com", "http://"+r.admin)
	r.replace("https://monitor.example.com", r.appURL)
	r.replace("https://hooks.slack.com", r.appURL)
	r.replace("http://app.example", r.appURL)
	r.replace("inboxd serve", `cd "$(mktemp -d)"; HOME=$PWD inboxd serve`)
	// The services share this machine, and their ports are in its variables.
	r.replace("--listen 0.0.0.0:$PORT &", "--admin-listen 127.0.0.1:0 & webhooks=$!")
	r.replace("--admin-listen 0.0.0.0:$PORT", "--listen 127.0.0.1:0")
}

// restartDuringOutage kills the service for webhooks while the database is down. Nothing that it has accepted is lost.
func restartDuringOutage(t *testing.T, r *reader) {
	w, public := r.world, &rig.Instance{}
	public.Public, public.Admin = "http://"+r.public, "http://"+r.public
	post := func(id string) (spooled bool) {
		var header http.Header
		rig.Eventually(t, id+" is accepted", func() (ok bool) {
			if public.Probe("/readyz") != http.StatusOK {
				return false
			}
			var status int
			body := []byte(`{"id": "` + id + `", "type": "a"}`)
			status, header = rig.PostStripe(t, public, "stripe", firstShopSecret, body)
			return status == http.StatusOK
		})
		return header.Get("Inbox-Spooled") != ""
	}
	post("evt_before")
	rig.Eventually(t, "the spool has a copy of the source", func() bool {
		status := rig.Read[struct {
			CopiedAt time.Time `json:"sources_copied_at"`
		}](t, []byte(r.run(t, "inboxd spool status --json")))
		const earlier = `SELECT count(*) FROM hosted.handler WHERE name = 'alerts' AND created_at < $1`
		return w.Count(t, earlier, status.CopiedAt) > 0
	})
	w.Exec(t, `ALTER ROLE hosted CONNECTION LIMIT 0`)
	w.Exec(t, `SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = 'hosted'`)
	first := post("evt_during")
	r.run(t, "kill -9 $webhooks; wait $webhooks || true\n"+
		"inboxd serve --migrate --roles ingest,processor --listen 0.0.0.0:$PORT &")
	if second := post("evt_restarted"); !first || !second {
		t.Errorf("spooled before and after the restart: %t and %t", first, second)
	}
	w.Exec(t, `ALTER ROLE hosted CONNECTION LIMIT 20`)
	r.await(t, "inboxd messages list --source stripe | grep -c DONE", "3")
}
