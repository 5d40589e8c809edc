//go:build system

package faults_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func matches(text, pattern string, args ...any) bool {
	return regexp.MustCompile(fmt.Sprintf(pattern, args...)).MatchString(text)
}

// TestOutage: a handler was down for an hour, so its deliveries are FAILED and due much later, and some are parked.
// After the fix, one command delivers them all, in order for each key.
func TestOutage(t *testing.T) {
	t.Parallel()
	const each = 10
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterOrders(t, i)
	var down atomic.Bool
	down.Store(true)
	taken := rig.NewAccepted()
	books := rig.NewDownstream(t, func(rw http.ResponseWriter, r *http.Request, _ []byte) {
		switch {
		case !down.Load():
			taken.Take(r)
		case strings.HasPrefix(r.Header.Get("Inbox-Message-Id"), "A/"):
			rw.WriteHeader(http.StatusTeapot)
		default:
			rw.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	i.Command(t, 0, "handlers", "create", "books", "--to", books.URL, "--source", "shop", "--ordering", "key",
		"--backoff-base", "1h", "--permanent-status", "418")
	mail := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, body []byte) {
		if string(body) != `{"text":"paid"}` {
			rw.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	i.Command(t, 0, "handlers", "create", "mail", "--to", mail.URL, "--source", "shop", "--backoff-base", "1h",
		"--ordering", "none", "--pass-rejected=false")
	var keys []string
	for n := range 26 {
		keys = append(keys, string(rune('A'+n)))
	}
	rig.PostOrders(t, func() string { return i.Public }, keys, each)
	all := each * len(keys)
	at := func(handler, status string) int {
		return w.Count(t, `SELECT count(*) FROM delivery_status AS d JOIN handler AS h ON h.id = d.handler_id
WHERE h.name = $1 AND d.status = $2`, handler, status)
	}
	rig.Eventually(t, "everything has failed or waits", func() bool {
		return at("books", "FAILED") == len(keys)-1 && at("books", "MANUAL_REQUIRED") == 1 && at("mail", "FAILED") == all
	})
	down.Store(false)

	i.Command(t, 0, "handlers", "pause", "books")
	behind := fmt.Sprintf("%d.%d", w.Count(t, `SELECT min(id) FROM delivery WHERE status = 'WAITING'`),
		w.Count(t, `SELECT id FROM handler WHERE name = 'books'`))
	_, beside := i.Say(t, rig.ExitConflict, "deliveries", "retry", behind)
	if !matches(beside, "inboxd deliveries get %s", behind) {
		t.Errorf("a retry of what waits for another message says:\n%s", beside)
	}

	// Retrying only the parked deliveries prints how many others have failed, and the command that retries them.
	_, beside = i.Say(t, 0, "parked", "retry", "--handler", "mail", "--type", "paid", "--dry-run")
	if !matches(beside, `%d failed, next due (\S+ )?\d\d:\d\d\n.* replay --failed --handler mail --type paid\n`, all) {
		t.Errorf("a dry run without anything parked says:\n%s", beside)
	}
	out, beside := i.Say(t, 0, "parked", "retry", "--handler", "mail")
	if !strings.Contains(beside, fmt.Sprint(all, " failed")) {
		t.Errorf("a retry without anything parked says:\n%s%s", out, beside)
	}

	_, beside = i.Say(t, 0, "parked", "retry", "--handler", "books")
	if !matches(beside, "inboxd replay --failed --handler books\n") {
		t.Errorf("a retry of the one that is parked says:\n%s", beside)
	}

	failed := len(keys) - 1
	out = i.Command(t, 0, "deliveries", "retry", "--handler", "books", "--dry-run")
	if !matches(out, `all +%d\n`, failed) {
		t.Errorf("the dry run:\n%s", out)
	}
	out, beside = i.Say(t, 0, "deliveries", "retry", "--handler", "books", "--reason", "the disk was full")
	if !matches(out, `100%% +%d +0`, failed) || !matches(beside, "inboxd handlers resume books") {
		t.Errorf("the job at a paused handler:\n%s%s", out, beside)
	}
	i.Command(t, 0, "handlers", "resume", "books")
	rig.Eventually(t, "the handler has everything", func() bool { return at("books", "DONE") == all })
	taken.Check(t, w, keys)
	if n := at("mail", "FAILED"); n != all {
		t.Errorf("%d deliveries of the other handler still wait, want all %d", n, all)
	}
	var audit client.AuditList
	i.Call(t, http.MethodGet, "/audit?action=delivery.retry&limit=100", nil, &audit)
	if len(audit.Items) != len(keys) || *audit.Items[0].Reason != "the disk was full" ||
		!matches(string(audit.Items[0].Before), "FAILED") {
		t.Errorf("the audit has %d entries, such as %+v", len(audit.Items), audit.Items[0])
	}

	out = i.Command(t, 0, "messages", "timeline", *audit.Items[0].Message)
	if !matches(out, "delivery.retry by .*the disk was full") {
		t.Errorf("the timeline doesn't say who sent it:\n%s", out)
	}

	// The other one needs another body. One message first, and then the rest with the correction.
	_, beside = i.Say(t, 0, "handlers", "change", "mail", "--transform", `{"text": "paid"}`)
	if !matches(beside, "inboxd replay --failed --handler mail") {
		t.Errorf("a corrected transform says nothing of what waits:\n%s", beside)
	}
	one := fmt.Sprint(w.Count(t, `SELECT min(id) FROM inbox_message`))
	_, beside = i.Say(t, rig.ExitConflict, "replay", one, "--to-handler", "mail")
	if !matches(beside, `failed, next due \S+Z; .inboxd replay --failed %s`, one) {
		t.Errorf("a replay of what isn't finished says:\n%s", beside)
	}
	i.Command(t, 0, "handlers", "pause", "mail") // otherwise the delivery may be claimed before it is listed
	out = i.Command(t, 0, "deliveries", "retry", one)
	i.Command(t, 0, "handlers", "resume", "mail")
	if strings.Count(out, "PENDING") != 1 || strings.Count(out, "DONE") != 1 {
		t.Errorf("the retry of one message:\n%s", out)
	}
	rig.Eventually(t, "the message is there", func() bool { return at("mail", "DONE") == 1 })
	if _, beside := i.Say(t, rig.ExitConflict, "deliveries", "retry", one); !strings.Contains(beside,
		"inboxd replay "+one) {
		t.Errorf("a retry of what is done says:\n%s", beside)
	}
	if _, beside := i.Say(t, 0, "handlers", "resume", "mail", "--retry"); !strings.Contains(beside, "inboxd jobs get") {
		t.Errorf("resume --retry says:\n%s", beside)
	}
	rig.Eventually(t, "everything is there", func() bool { return at("mail", "DONE") == all })
	w.CheckClean(t)
}
