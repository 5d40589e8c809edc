//go:build system

package delivery_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/long"
)

var storySeed = flag.Uint64("story-seed", 1, "the seed of TestEveryStaleStateIsReported")

// TestEveryStaleStateIsReported draws stories in which events fail and are sent again, in all the ways that the API
// offers. Its judge is the apps, which store the version of the event that they have accepted last. An object is stale
// if its app has accepted a higher version before. The test knows neither why, nor how inboxd finds out.
func TestEveryStaleStateIsReported(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	run := &storyRun{t: t, world: w, Instance: w.Start(t), random: rand.New(rand.NewPCG(*storySeed, 0))}
	for n := range long.Or(1, 3) * len(waysToResend) {
		run.stories = append(run.stories, newStory(run, n))
	}

	run.each((*story).runIntoTrouble)
	run.awaitNone(unparked + ` AND first_failed_at IS NULL`)
	run.each((*story).fixApp)
	ways := slices.Sorted(maps.Keys(waysToResend))
	for round := range 2 {
		for n, s := range run.stories {
			way := ways[n%len(ways)] // so that each way is taken
			if round > 0 {
				way = pickFrom(run.random, ways...)
			}
			s.resend(way)
		}
		run.awaitRest()
		if err := run.Stop(); err != nil { // the leader hasn't seen the latest breaks
			t.Fatal(err)
		}
		run.Instance = w.Start(t)
		if round == 0 {
			run.each((*story).update)
		}
	}
	run.judge()
	w.CheckClean(t)
}

type storyRun struct {
	*rig.Instance
	t       *testing.T
	world   *rig.World // only to wait
	random  *rand.Rand
	stories []*story
}

func pickFrom[T any](random *rand.Rand, among ...T) T { return among[random.IntN(len(among))] }

func (r *storyRun) each(do func(*story)) {
	for _, s := range r.stories {
		do(s)
	}
}

// awaitNone waits until a query has no rows.
func (r *storyRun) awaitNone(query string, args ...any) {
	rig.Eventually(r.t, "there is no row in "+query, func() bool {
		return r.world.Count(r.t, `SELECT count(*) FROM (`+query+`) AS left_over`, args...) == 0
	})
}

const unparked = `SELECT FROM delivery WHERE status <> 'MANUAL_REQUIRED'`

// awaitRest waits until only parked deliveries are left.
func (r *storyRun) awaitRest() {
	r.awaitNone(unparked + ` UNION ALL SELECT FROM job WHERE status = 'running'`)
}

// advice returns the last command of the finding order_broken, by handler. That one includes the facts.
func (r *storyRun) advice() map[string]string {
	if err := r.RunTask(r.t, "order_breaks"); err != nil {
		r.t.Fatal(err)
	}
	commands := map[string]string{}
	for _, f := range r.Findings(r.t) {
		if f.Kind == "order_broken" {
			commands[rig.OrEmpty(f.Handler)] = f.Commands[len(f.Commands)-1]
		}
	}
	return commands
}

// replayWithheld replays the events that a handler's repair withholds, as an operator would after checking them. Here
// the object's newest event is then one that the handler has never accepted.
func (r *storyRun) replayWithheld(handler string) {
	var plan client.JobPlan
	filter := fields{"handler": handler, "out_of_order": true, "message_type": rareType}
	r.Call(r.t, http.MethodPost, "/jobs", fields{"action": "replay", "filter": filter, "dry_run": true}, &plan)

	var messages []string
	for _, w := range plan.Withheld {
		if w.Reason != "not_newest" {
			r.t.Errorf("%s: the messages %q are withheld, because %s", handler, w.Messages, w.Detail)
		}
		messages = append(messages, w.Messages...)
	}
	if len(messages) > 0 {
		filter = fields{"handler": handler, "status": "DONE", "messages": messages}
		r.Call(r.t, http.MethodPost, "/jobs", fields{"action": "replay", "filter": filter}, nil)
	}
}

// judge follows the advice once. An object counts as reported if that sends one of its events.
func (r *storyRun) judge() {
	var apps []*versionApp
	r.each(func(s *story) { apps = append(apps, s.app, s.secondApp) })
	before := map[*versionApp]map[int]objectState{}
	for _, app := range apps {
		before[app] = app.states()
	}
	for handler := range r.advice() {
		r.replayWithheld(handler)
	}
	r.awaitRest()
	for _, command := range r.advice() {
		r.Shell(r.t, command)
	}
	r.awaitRest()

	var objects, stale, unreported, falseReports int
	for _, app := range apps {
		for id, after := range app.states() {
			was := before[app][id]
			name := fmt.Sprintf("object %d at %s, after %q and the versions %v,", id, app.handler, app.story.told, after)
			objects++
			switch isReported := len(after) > len(was); {
			case was.isStale() && !isReported:
				stale, unreported = stale+1, unreported+1
				r.t.Errorf("%s is stale, and wasn't reported", name)
			case after.isStale():
				r.t.Errorf("%s is stale after the repair", name)
			case was.isStale():
				stale++
			case isReported && slices.IsSorted(was):
				r.t.Errorf("%s was reported, although it had got all events in order", name)
			case isReported:
				falseReports++
			}
		}
	}
	r.t.Logf("seed %d: %d of %d objects were stale, and %d of those unreported; %d others were reported",
		*storySeed, stale, objects, unreported, falseReports)
	if stale < objects/10 {
		r.t.Error("the stories have left too few objects stale")
	}
	if left := r.advice(); len(left) > 0 {
		r.t.Errorf("after the repair, the advice is %q", left)
	}
}
