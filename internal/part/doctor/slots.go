package doctor

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	maxSlots    = 1000 // the most that the API accepts
	slotsManual = "see the manual: docs/handlers.md#a-faster-backlog"
)

// adviseOnSlots adds the advice for a handler that is behind although it has a max_concurrency. Each instance has its
// own slots. A higher maximum helps if one of them has reached it, and no other has met a limit of the app.
func (f finding) adviseOnSlots(h *inbox.Handler, rises []tally.Rise) {
	if len(rises) == 0 {
		f.Effect += " No instance has reported its slots. For what limits them, " + slotsManual
		return
	}
	bySlots := func(a, b tally.Rise) int { return cmp.Compare(a.Slots, b.Slots) }
	fewest := slices.MinFunc(rises, bySlots).Slots
	most := slices.MaxFunc(rises, bySlots).Slots
	slots := fmt.Sprint(fewest)
	if most > fewest {
		slots += fmt.Sprint(" to ", most)
	}
	f.Effect += fmt.Sprintf(" It has %s of at most %d slots at %s.",
		slots, h.MaxConcurrency, formatCount(inbox.Count{N: int64(len(rises))}, "instance", "instances"))

	used := slices.DeleteFunc(slices.Clone(rises), func(r tally.Rise) bool { return r.Obstacle == tally.SlotsUnused })
	stopped := slices.IndexFunc(used, func(r tally.Rise) bool { return r.Obstacle != "" })
	switch {
	case len(used) == 0:
		f.Effect += " They aren't all in use, so more wouldn't help. Look for an ordering key that has most of the " +
			"backlog, for large bodies, or for a slow database."
		f.addCaveat("It has unused slots, so look for a busy ordering key, large bodies or a slow database.")
	case stopped >= 0:
		f.Effect += " " + explainObstacle(h, used[stopped].Obstacle) + " For details, " + slotsManual
		f.addCaveat(fmt.Sprintf("It has %s of at most %d slots.", slots, h.MaxConcurrency))
		f.addCaveat(explainObstacle(h, used[stopped].Obstacle))
	case slices.MaxFunc(used, bySlots).Slots < h.MaxConcurrency:
		f.Effect += " inboxd is still measuring whether more would help. After a failure, that takes up to 2,000 " +
			"accepted messages. The slots rise while the answers stay as quick, and begin again at its concurrency every " +
			"few minutes."
	case h.MaxConcurrency >= maxSlots:
		f.Effect += " That is the highest maximum."
		f.addAdvice("If the handler can take more load, start another instance.")
	default:
		f.addAdvice("If the handler can take more load, raise the maximum.")
		doubled := min(2*h.MaxConcurrency, maxSlots)
		f.addCommand(fmt.Sprintf("inboxd handlers change %s --max-concurrency %d", h.Name, doubled))
	}
}

func explainObstacle(h *inbox.Handler, obstacle tally.Obstacle) string {
	switch obstacle {
	case tally.Throttled:
		return "It has answered 429, so they don't rise for 15 minutes. Set a rate limit that fits its quota."
	case tally.Failures:
		return "They stay low because requests have failed, so a higher maximum wouldn't help."
	case tally.SlowRequest:
		return fmt.Sprintf("They don't rise after a request that takes over %s. "+
			"Fix that, or raise its timeout or concurrency.", rounded(h.Timeout/3))
	case tally.SlowerRisen:
		return "Its answers slowed down with more slots, so a higher maximum wouldn't help. Give the app more workers."
	case tally.CatchingUp:
		return "It already gets the messages faster than they have arrived. To go faster, raise its concurrency."
	default: // from another release
		return "They stay low for the reason " + string(obstacle) + "."
	}
}
