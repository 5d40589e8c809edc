package retries

import (
	"time"

	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	// rampStep is how many slots are added at a time. With ten or more, the failures of one step could open the
	// breaker. With fewer, a doubling takes more steps, each of which takes up to the time of one answer.
	rampStep = 4

	// Before its end is rounded, a cool-down lasts for coolDownTime, or for coolDownAnswers answers if that is longer.
	// With lower numbers, a handler would spend more of its time at its concurrency, and a small app would be
	// overloaded more often. With higher ones, the baseline would be older, and a backlog would wait longer for workers
	// that have become free.
	coolDownAnswers = 150
	coolDownTime    = time.Minute

	// catchUpRounds is how many rounds must catch up before the ramp-up ends. With fewer, the retry of one old message
	// could end it in a burst. With more, the baseline would be older.
	catchUpRounds = 5
)

// rampUp is one cycle of a Rise. It measures the baseline with the handler's concurrency, doubles the slots after each
// round that is as quick, and ends with a cool-down in which the slots stay as they are.
type rampUp struct {
	slots    int // the present number; 0 while the handler's concurrency applies
	target   int // what the present doubling is to reach; 0 if there is none
	lastGood int // the slots before that doubling; 0 for the concurrency
	caughtUp int // the rounds in which the handler was catching up

	baseline, current round
	coolDownUntil     time.Time      // zero until the cool-down begins
	obstacle          tally.Obstacle // what has last stopped or delayed the ramp-up
}

// step moves the slots towards the target: from 10 to 14, 18 and 20. It is called only while all slots are in use, and
// waits until half as many requests as there are slots have been accepted since the step before.
func (u *rampUp) step(slots int, now time.Time) {
	if slots < u.target && u.current.accepted >= slots/2 {
		u.slots = min(slots+rampStep, u.target)
		u.current = round{since: now}
		u.obstacle = ""
	}
}

// slotRange has the bounds of a ramp-up, and the present number between them.
type slotRange struct {
	concurrency, present, most int
}

// judge ends the current round if it has shown enough. oldest is the oldest request in flight.
func (u *rampUp) judge(slots slotRange, oldest Request, now time.Time) {
	risen := slots.present > slots.concurrency
	// A request from before the round may still wait in a queue, so the round isn't complete until that has ended.
	complete := u.current.complete(slots.present, now) && u.current.includes(oldest)
	switch {
	case risen && u.current.slowerThan(&u.baseline, complete):
		// The doubling is undone. If the answers are still too slow after that, the concurrency applies.
		u.slots = min(u.lastGood, slots.present)
		u.lastGood = 0
		u.obstacle = tally.SlowerRisen
		u.coolDown(now)
	case !complete:
		return
	case slots.present >= slots.most || !u.coolDownUntil.IsZero():
		u.coolDown(now)
	case u.current.pace.isCatchingUp():
		u.obstacle = tally.CatchingUp
		u.caughtUp++
		if risen && u.caughtUp >= catchUpRounds {
			u.coolDown(now)
		}
	case risen:
		u.lastGood = slots.present
		u.target = min(2*slots.present, slots.most)
	default:
		u.baseline = u.current
		u.target = min(2*slots.present, slots.most)
	}
	u.current = round{since: now}
}

// coolDown begins the cool-down, unless it has begun. Its end is rounded to the nearest full minute, so one that begins
// at 0:08 ends at 1:00. That makes all instances measure their baselines at the same time. Otherwise one would take the
// queue that another's ramp-up has caused for the app's normal pace.
func (u *rampUp) coolDown(now time.Time) {
	u.target = 0
	if u.coolDownUntil.IsZero() {
		u.coolDownUntil = now.Add(max(coolDownTime, coolDownAnswers*u.baseline.mean())).Round(time.Minute)
	}
}

func (u *rampUp) hasCooledDown(now time.Time) bool {
	return !u.coolDownUntil.IsZero() && now.After(u.coolDownUntil)
}
