//go:build system

package commands_test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// worldWithLocks has a server of its own, with PostgreSQL's default of 100 connections.
func worldWithLocks(t *testing.T, perTransaction string) *rig.World {
	t.Helper()
	settings := map[string]string{"max_connections": "100", "max_locks_per_transaction": perTransaction}
	return rig.WorldAt(t, pgtest.Cluster(t, settings).URL(""))
}

// addDays creates the partitions of the days with these ages, each in a transaction of its own.
func addDays(t *testing.T, w *rig.World, from, to int) {
	t.Helper()
	for day := from; day <= to; day++ {
		w.Exec(t, `SELECT make_partition(t, (now() AT TIME ZONE 'UTC')::date - $1::integer)
FROM unnest(ARRAY ['inbox_message', 'outcome', 'attempt']) AS t`, day)
	}
}

func match(t *testing.T, pattern, text string) string {
	t.Helper()
	found := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if found == nil {
		t.Fatalf("%q is not in: %s", pattern, text)
	}
	return found[1]
}

func refusalOf(t *testing.T, i *rig.Instance, command string) string {
	t.Helper()
	_, stderr := i.Say(t, 2, strings.Fields(command)...)
	return stderr
}

const keptFor = `sources: [{name: kept, provider: none, mock: true,
  message_days: %d, outcome_days: %[1]d, key_days: 0}]`

func TestAPeriodThatTheLocksCannotBearIsRefused(t *testing.T) {
	t.Parallel()
	w := worldWithLocks(t, "64")
	i := w.Start(t)

	i.Expect(t, 0, "sources create shop --provider stripe --mock --message-days 365 --key-days 0")
	refusal := refusalOf(t, i, "sources change shop --message-days 1825")
	if !strings.Contains(refusal, "--archive") {
		t.Errorf("the refusal doesn't name the archive: %s", refusal)
	}
	refusalOf(t, i, "sources change shop --outcome-days 1825")
	forever := refusalOf(t, i, "sources create other --provider stripe --mock --message-days 0")
	applyText(t, i, 2, fmt.Sprintf(keptFor, 1825), "", "max_locks_per_transaction")
	applyText(t, i, 2, fmt.Sprintf(keptFor, 1825), "--dry-run", "max_locks_per_transaction")
	i.Expect(t, 0, "sources change shop --message-days "+match(t, `at most (\d+) days`, refusal))

	// The setting that a refusal names is enough.
	for days, text := range map[int]string{1825: refusal, 0: forever} {
		larger := worldWithLocks(t, match(t, `max_locks_per_transaction to (\d+)`, text))
		applyText(t, larger.Start(t), 0, fmt.Sprintf(keptFor, days), "")
	}
}

func TestAStoredSourceKeepsItsLongPeriod(t *testing.T) {
	t.Parallel()
	w := worldWithLocks(t, "64")
	i := w.Start(t)
	applyText(t, i, 0, fmt.Sprintf(keptFor, 30), "")

	for _, days := range []int{0, 2555} {
		w.Exec(t, `UPDATE source SET message_days = $1, outcome_days = $1 WHERE name = 'kept'`, days)
		applyText(t, i, 0, fmt.Sprintf(keptFor, days), "")
		i.Expect(t, 0, fmt.Sprintf("sources change kept --body-limit 2048 --message-days %d", days))
	}
	applyText(t, i, 2, fmt.Sprintf(keptFor, 2556), "")
	applyText(t, i, 0, fmt.Sprintf(keptFor, 1825), "")
}

// Parked deliveries keep the partitions of their days, so these can outgrow the default retention. No instance runs,
// because its leader would drop the test's empty partitions.
func TestDoctorFindsPartitionsThatWillUseUpTheLocks(t *testing.T) {
	t.Parallel()
	nobody := "http://" + rig.FreeAddresses(t, 1)[0]
	finding := func(w *rig.World) *client.Finding {
		for _, f := range rig.Findings(t, "--api", nobody, "--database-url", w.URL) {
			if f.Kind == "locks_short" {
				return &f
			}
		}
		return nil
	}
	w := worldWithLocks(t, "16")
	i := w.Start(t)
	i.Expect(t, 0, "sources create shop --provider stripe --mock")
	refusal := refusalOf(t, i, "sources change shop --message-days 365")
	longest, _ := strconv.Atoi(match(t, `at most (\d+) days`, refusal))
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}

	addDays(t, w, -14, longest+2)
	if f := finding(w); f != nil {
		t.Errorf("doctor objects to the partitions of an accepted period: %+v", f)
	}

	addDays(t, w, longest+3, 125)
	f := finding(w)
	if f == nil || f.Severity != client.SeverityError || !strings.Contains(f.Effect, "parked") {
		t.Fatalf("the finding is %+v", f)
	}

	// There is still time: all partitions and indexes can be locked at once.
	w.Exec(t, `EXPLAIN SELECT FROM inbox_message UNION ALL SELECT FROM outcome UNION ALL SELECT FROM attempt`)

	larger := worldWithLocks(t, match(t, `max_locks_per_transaction = (\d+)`, fmt.Sprint(f.Commands)))
	addDays(t, larger, -14, 125)
	if f := finding(larger); f != nil {
		t.Errorf("the setting that doctor names isn't enough: %+v", f)
	}
}

// A period that was shortened by mistake can be restored far enough to keep all messages.
func TestTheCommandThatKeepsOldMessagesIsAccepted(t *testing.T) {
	t.Parallel()
	w := worldWithLocks(t, "16")
	// A leader could remove the old days between the two commands.
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.Roles = []string{"ingest", "admin"} })
	i.Expect(t, 0, "sources create shop --provider stripe --mock")
	i.Expect(t, 0, "sources test shop")
	w.Exec(t, `UPDATE source SET message_days = 0, outcome_days = 0, key_days = 0`)
	addDays(t, w, 1, 120)
	w.Exec(t, `UPDATE inbox_message SET received_at = received_at - interval '119 days'`)

	warning := i.Command(t, 0, "sources", "change", "shop", "--message-days", "7", "--outcome-days", "7")
	i.Expect(t, 0, match(t, `To keep them: inboxd (.*)`, warning))
	if w.Count(t, `SELECT count(*) FROM source WHERE name = 'shop' AND message_days >= 120`) != 1 {
		t.Errorf("the command doesn't keep the message: %s", warning)
	}
}
