//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// pausedApp is the set-up of connect, with three unfinished deliveries whose signatures are an hour old.
type pausedApp struct {
	*rig.Instance
	world    *rig.World
	provider *mockProvider
	url      string
	next     func() received
	first    string // the number of the first message
}

func newPausedApp(t *testing.T, provider string) *pausedApp {
	t.Helper()
	w, i := startWithPublicURL(t)
	a := &pausedApp{Instance: i, world: w}
	var settings map[string]any
	if provider == "stripe" {
		settings = map[string]any{"timestamp": map[string]any{"tolerance": "2h"}}
	}
	a.provider = registerMock(t, i, "shop", provider, "", settings)
	registerMock(t, i, "other", "stripe", "", nil)
	a.url, a.next = newRecorder(t, nil)
	i.Expect(t, 0, "handlers create app --as-provider --ordering key --pass-rejected --paused --source shop "+
		"--to "+a.url)
	for n := range 3 {
		if number := a.provider.send(t, i, time.Now().Add(-time.Hour)); n == 0 {
			a.first = number
		}
	}
	return a
}

func (a *pausedApp) awaitFinished(t *testing.T) {
	t.Helper()
	rig.Eventually(t, "all deliveries finish", func() bool {
		return a.world.Count(t, `SELECT count(*) FROM delivery`) == 0
	})
}

// secretsKept runs the leader's task as if some time had passed, and counts the secrets of deleted sources.
func (a *pausedApp) secretsKept(t *testing.T) int {
	t.Helper()
	a.world.Exec(t, `UPDATE signed_backlog SET lost_at = lost_at - interval '1 min'`)
	a.world.Exec(t, `UPDATE delivery SET replayed_at = replayed_at - interval '1 min'`)
	if err := a.RunTask(t, "signed_backlogs"); err != nil {
		t.Fatal(err)
	}
	return a.world.Count(t, `SELECT count(*) FROM source, unnest(secrets) WHERE deleted_at IS NOT NULL`)
}

func (a *pausedApp) apply(t *testing.T, source, handler, flags string, texts ...string) {
	t.Helper()
	file := rig.TempFile(t, fmt.Sprintf(`{"owner": "shop",
  "sources": [{"name": %q, "provider": "stripe", "secrets": [%q]}],
  "handlers": [{"name": %q, "url": %q, "sources": [%[1]q], "as_provider": true, "ordering": "key"}]}`,
		source, a.provider.secrets[0], handler, a.url))
	a.Expect(t, 0, "apply "+file+flags, texts...)
}

func TestABacklogOutlivesItsSource(t *testing.T) {
	t.Parallel()
	const signed = "signed as long as the handler's URL stays the same"
	for name, test := range map[string]struct {
		lose func(*testing.T, *pausedApp)
		kept int
	}{
		"deleted": {func(t *testing.T, a *pausedApp) {
			a.Expect(t, 0, "sources delete shop", "keeps its secret", signed)
		}, 1},
		"unsubscribed": {func(t *testing.T, a *pausedApp) {
			a.Expect(t, 0, "handlers change app --source other", "4 unfinished deliveries from the source shop", signed)
		}, 0},
		"renamed": {func(t *testing.T, a *pausedApp) {
			a.apply(t, "shop", "app", "")
			a.apply(t, "store", "app", " --prune", "keeps its secret", signed)
		}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newPausedApp(t, "stripe")
			a.Expect(t, 0, "handlers resume app")
			for range 3 {
				a.next()
			}
			a.awaitFinished(t)
			a.Expect(t, 0, "handlers pause app")
			for range 3 {
				a.provider.send(t, a.Instance, time.Now().Add(-time.Hour))
			}
			a.Expect(t, 0, "replay "+a.first)

			test.lose(t, a)
			if kept := a.secretsKept(t); kept != test.kept {
				t.Errorf("%d secrets are kept for the backlog, want %d", kept, test.kept)
			}
			a.Expect(t, 0, "handlers resume app")
			for range 4 {
				if got := a.next(); !isFresh(got) || a.provider.verify(got) != nil {
					t.Errorf("message %s has no fresh signature", got.Header.Get("Inbox-Message-Id"))
				}
			}
			a.awaitFinished(t)
			a.Expect(t, 0, "replay "+a.first)
			if isFresh(a.next()) {
				t.Error("a replay after the change has a fresh signature")
			}
			if kept := a.secretsKept(t); kept != 0 {
				t.Errorf("%d secrets are kept after the backlog", kept)
			}
		})
	}
}

func TestABacklogIsSignedOnlyForItsDestination(t *testing.T) {
	t.Parallel()
	a := newPausedApp(t, "stripe")
	elsewhere, next := newRecorder(t, func(received) int { return http.StatusBadRequest })
	a.Expect(t, 0, "sources delete shop")
	a.Expect(t, 0, "handlers change app --to "+elsewhere, "3 unfinished deliveries", "signed only for the URL")
	a.Expect(t, 0, "handlers resume app")
	if isFresh(next()) {
		t.Error("another URL has got a fresh signature")
	}
	a.Expect(t, 0, "handlers change app --to "+a.url)
	rig.Eventually(t, "the first URL gets the backlog", func() bool {
		a.Expect(t, 0, "deliveries retry --handler app")
		return a.world.Count(t, `SELECT count(*) FROM delivery`) == 0
	})
	for range 3 {
		if !isFresh(a.next()) {
			t.Error("the first URL has got no fresh signature")
		}
	}
}

func TestABacklogKeepsThePasswordThatItHad(t *testing.T) {
	t.Parallel()
	a := newPausedApp(t, "chargebee")
	a.Expect(t, 0, "handlers change app --source other")
	a.Expect(t, 0, "sources delete shop")
	a.Expect(t, 0, "handlers resume app")
	for range 3 {
		if err := a.provider.verify(a.next()); err != nil {
			t.Errorf("the app refuses the backlog: %v", err)
		}
	}
}

func TestChangesNameWhatTheyAffect(t *testing.T) {
	t.Parallel()
	a := newPausedApp(t, "stripe")
	a.world.Exec(t, `SELECT make_partition('inbox_message', '2020-01-01')`)
	a.Expect(t, 0, "sources change shop --message-days 0")
	for _, table := range []string{"inbox_message", "inbox_key", "delivery"} {
		a.world.Exec(t, `UPDATE `+table+` SET received_at = '2020-01-01 12:00Z'`)
	}
	const backlog = "The handler app has 3 unfinished deliveries"
	secret := func(text string) string {
		return " --secret-file " + rig.TempFile(t, "whsec_Yx3kQ9mVb7Lr2TnW8cZd5"+text)
	}
	for _, change := range [][]string{
		{"sources change shop" + secret("one"), backlog, "signed with the source's current secret"},
		{"sources secrets rotate shop --overlap 0s" + secret("two"), backlog, "the source's current secret"},
		{`sources change shop --settings {"ordering_key":"{json:id}"}`, backlog, "keep their ordering keys"},
		{"sources change shop --tenant-key {json:context}", backlog, "keep their ordering keys"},
		{"sources change shop --variant v1", backlog, "former provider or variant"},
		{"sources change shop --message-days 7", "3 messages beyond", "--message-days 0 --outcome-days 0 --key-days 0"},
		{"handlers change app --type invoice.paid", backlog, "select only new messages"},
		{"handlers change app --max-age 1h", backlog, "are parked"},
		{"handlers change app --max-retry-count 3", backlog, "keep the number of retries"},
		{"handlers change app --when-parked skip", backlog, "no longer strict"},
		{"handlers change app --ordering none", backlog, "can overtake them"},
	} {
		a.Expect(t, 0, change[0], change[1:]...)
	}
	for _, harmless := range []string{
		"sources change shop --message-days 9", "sources change shop --silent-after 1h", "handlers change app --type *",
		"sources change other" + secret("six"), "handlers change app --concurrency 3 --source shop,other",
	} {
		if stdout, stderr := a.Say(t, 0, strings.Fields(harmless)...); strings.Contains(stdout+stderr, " unfinished") {
			t.Errorf("%s warns of a backlog:\n%s%s", harmless, stdout, stderr)
		}
	}
	a.apply(t, "shop", "app", "", backlog, "signed with the source's current secret")
}

func TestARenamedHandlerSendsNothingTwice(t *testing.T) {
	t.Parallel()
	a := newPausedApp(t, "stripe")
	receivers := func(want string) (number string) {
		t.Helper()
		number = a.provider.send(t, a.Instance, time.Now())
		a.awaitFinished(t)
		const count = `SELECT count(*) FROM (SELECT string_agg(name, ' ' ORDER BY name) AS names
			FROM outcome JOIN handler ON handler.id = handler_id WHERE outcome.id = $1::text::bigint) AS o WHERE names = $2`
		if a.world.Count(t, count, number, want) != 1 {
			t.Errorf("the receivers of message %s aren't %q", number, want)
		}
		return number
	}
	a.apply(t, "shop", "app", "")
	a.apply(t, "shop", "books", "", "has the same signing secret", "app finishes its backlog, and skips each new message")
	behindBacklog := a.provider.send(t, a.Instance, time.Now())
	a.Expect(t, 0, "deliveries list --handler app --messages "+behindBacklog, " app ")
	a.Expect(t, 0, "handlers resume app")
	a.awaitFinished(t)
	if err := a.RunTask(t, "dropped_handlers"); err != nil {
		t.Fatal(err)
	}
	a.Expect(t, 0, "messages timeline "+receivers("books"), "no longer lists it")
	a.Expect(t, 0, "export", "The handler app is left out")
	a.Expect(t, 0, "messages get "+a.first, "DONE")
	a.AwaitNoFinding(t, "sent_twice")

	a.Expect(t, 0, "handlers change books --type other")
	receivers("app")
	a.Expect(t, 0, "handlers change books --type *")
	a.apply(t, "shop", "app", "", "books finishes its backlog", "app is listed again")
	receivers("app")

	a.Expect(t, 0, "handlers create third --as-provider --source shop --to "+a.url)
	a.apply(t, "shop", "app", " --prune", "arrives twice, because the handler third")
	a.FindingWith(t, "sent_twice", "the handlers third and app")
	a.Expect(t, 0, "handlers get app", "Messages arrive twice")
	receivers("app third")
}
