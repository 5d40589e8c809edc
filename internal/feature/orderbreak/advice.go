package orderbreak

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/neweststate"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// This file chooses the messages that an operator's repair sends.

const (
	readOfHandler = `
SELECT ` + suspectColumns + ` FROM order_break WHERE handler_id = @handler AND ` + inSources + `
ORDER BY broken_at DESC NULLS LAST, examined_at NULLS FIRST, id DESC LIMIT @most`

	// readStaleOfHandler also has the provider's swaps, which are no suspects.
	readStaleOfHandler = `
SELECT id, source_id, received_at FROM stale_key WHERE handler_id = @handler AND ` + inSources + `
ORDER BY noted_at DESC LIMIT @most`

	readHarmfulOfHandler = `
SELECT ` + repairColumns + ` FROM repair AS p
WHERE handler_id = @handler AND broken_at IS NOT NULL AND ` + inSources + `
ORDER BY broken_at DESC LIMIT @most`

	maxExamined = 10_000 // for one repair
)

// Repeats says which of a source's messages an operator's repair sends without being asked for their type.
type Repeats struct {
	All    bool              // an outbox or a queue has the user's own events, whose service expects repeats
	States *providers.States // nil if no type is known to carry only a state
}

// IsFact reports whether an app may book or ship on a message of the type.
func (r Repeats) IsFact(messageType string) bool { return !r.All && !r.States.Carries(messageType) }

// RepeatsOf returns a function that gives the Repeats of each of some sources. It is not safe for concurrent use.
// sheets may be nil.
func RepeatsOf(sheets *providers.Catalog, sources []*inbox.Source) func(source int64) Repeats {
	known := map[int64]Repeats{}
	return func(id int64) Repeats {
		r, isKnown := known[id]
		at := slices.IndexFunc(sources, func(s *inbox.Source) bool { return s.ID == id })
		if isKnown || at < 0 {
			return r
		}

		r.All = !sources[at].TakesRequests()
		if !r.All && sheets != nil {
			r.States = sheets.States(sources[at])
		}
		if r.States != nil && r.States.KeyChosen { // the objects are unknown, and so is their newest state
			r.States = nil
		}
		known[id] = r
		return r
	}
}

// Request is an operator's request for a repair.
type Request struct {
	Handler int64
	Within  *inbox.Reach
	Repeats func(source int64) Repeats

	Types []string // globs of the facts to send too
}

// Advice is what a repair sends, and what it leaves out.
type Advice struct {
	Messages []int64 // sorted
	Withheld []Withheld

	// More is true if another repair may have to follow: some messages don't fit, or a fetched one will be sent after
	// newer ones, because a job goes by the numbers.
	More bool
}

// Withheld has the overwritten messages of one type that a repair leaves out for one reason.
type Withheld struct {
	Type     string
	Reason   neweststate.Reason
	Messages []int64 // sorted
}

// ToResend returns the messages that restore a handler's order now. It doesn't wait for the leader, but searches and
// examines by itself, so an operator can run the repair right after a replay.
func ToResend(ctx context.Context, conn pg.Conn, sheets *Sheets, r Request) (Advice, error) {
	if _, err := sweep(ctx, conn, sheets); err != nil {
		return Advice{}, err
	}

	c := chooser{Request: r, conn: conn, withheld: map[int64]omission{}}
	if err := c.chooseAll(ctx, sheets); err != nil {
		return Advice{}, fmt.Errorf("choose the messages that restore the order: %w", pg.MapError(err))
	}
	return Advice{Messages: c.messages, Withheld: c.groupWithheld(), More: c.isFull || c.isUnsorted}, nil
}

type chooser struct {
	Request

	conn               pg.Conn
	messages           []int64
	withheld           map[int64]omission // by message
	isFull, isUnsorted bool
}

type omission struct {
	messageType string
	reason      neweststate.Reason
}

func (c *chooser) chooseAll(ctx context.Context, sheets *Sheets) error {
	if err := c.addAfterRepairs(ctx); err != nil || c.isFull {
		return err
	}

	suspects, err := readSuspects(ctx, c.conn, readOfHandler, c.args())
	if err != nil {
		return err
	}

	for page := range slices.Chunk(suspects, examinePage) {
		if err := examine(ctx, c.conn, sheets, page); err != nil {
			return err
		}
		if err := c.addAll(ctx, page); err != nil || c.isFull {
			return err
		}
	}

	rows, _ := c.conn.Query(ctx, readStaleOfHandler, pg.Planned, c.args())
	stale, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*suspect, error) {
		s := &suspect{state: broken}
		return s, row.Scan(&s.Message, &s.Source, &s.ReceivedAt)
	})
	if err != nil {
		return err
	}
	return c.addAll(ctx, stale)
}

func (c *chooser) args() pgx.StrictNamedArgs {
	args := pg.WithReach(c.Within, pgx.StrictNamedArgs{"handler": c.Handler, "most": maxExamined})
	delete(args, "handlers")
	return args
}

// addAll adds the messages of the suspects, until those of one don't fit.
func (c *chooser) addAll(ctx context.Context, suspects []*suspect) error {
	for _, s := range suspects {
		resend, err := c.choose(ctx, s)
		if err != nil || !c.add(resend) {
			return err
		}
	}
	return nil
}

// addAfterRepairs adds the messages that automatic repairs may have overwritten, until those of one don't fit.
func (c *chooser) addAfterRepairs(ctx context.Context) error {
	harmful, err := readRepairs(ctx, c.conn, readHarmfulOfHandler, c.args())
	if err != nil {
		return err
	}

	for _, p := range harmful {
		resend, err := c.chooseAfterRepair(ctx, p)
		if err != nil || !c.add(resend) {
			return err
		}
	}
	return nil
}

func (c *chooser) add(resend []int64) (fits bool) {
	c.messages, fits = withResent(c.messages, resend)
	c.isFull = !fits
	c.isUnsorted = c.isUnsorted || !slices.IsSorted(resend)
	return fits
}

// choose returns the messages to send for one suspect, in their order, and notes those that it leaves out.
func (c *chooser) choose(ctx context.Context, s *suspect) ([]int64, error) {
	repeats := c.Repeats(s.Source)
	if repeats.All || s.state == inOrder {
		return s.resend, nil
	}

	var named []int64
	for _, a := range s.latest {
		if slices.Contains(s.resend, a.Message) && c.takesFact(repeats, a.Message, a.Type, a.IsErased) {
			named = append(named, a.Message)
		}
	}
	if repeats.States == nil {
		return named, nil
	}

	key := neweststate.Key{Handler: c.Handler, Message: s.Message, ReceivedAt: s.ReceivedAt}
	facts, err := neweststate.Read(ctx, c.conn, repeats.States, key, named...)
	if err != nil {
		return nil, err
	}
	return c.withStates(named, neweststate.DecideAll(facts, neweststate.Request{ByOperator: true, Again: named})), nil
}

// chooseAfterRepair is choose for a break that a repair has caused.
func (c *chooser) chooseAfterRepair(ctx context.Context, p endedRepair) ([]int64, error) {
	repeats := c.Repeats(p.Source)
	harm, err := p.review(ctx, c.conn, repeats.States)
	if err != nil {
		return nil, err
	}

	var named []int64
	for _, e := range harm.Overwritten {
		if c.takesFact(repeats, e.Message, e.Type, e.IsErased) {
			named = append(named, e.Message)
		}
	}
	slices.Sort(named)

	if len(named) > 0 {
		if harm, err = p.review(ctx, c.conn, repeats.States, named...); err != nil {
			return nil, err
		}
	}
	return c.withStates(named, harm.Decisions), nil
}

// takesFact reports whether an overwritten message is a fact that the operator has named. It notes the other facts as
// withheld. Only neweststate decides about a state, whatever the operator names.
func (c *chooser) takesFact(repeats Repeats, message int64, messageType string, isErased bool) bool {
	switch {
	case isErased:
		c.withheld[message] = omission{messageType, neweststate.Erased}
	case !repeats.IsFact(messageType):
	case slices.ContainsFunc(c.Types, func(glob string) bool { return inbox.Match(glob, messageType) }):
		return true
	default:
		c.withheld[message] = omission{messageType, neweststate.Fact}
	}
	return false
}

// withStates returns the named facts and the states that may be sent, in their order. A fact that is older than a
// state overwrites it again, so it goes only together with that state.
func (c *chooser) withStates(named []int64, decisions []neweststate.Decision) []int64 {
	var older, states, withheld []int64
	for _, d := range decisions {
		isSent := d.Reason == neweststate.Send
		if isSent {
			states = append(states, d.State.Message)
		} else {
			c.withheld[d.State.Message] = omission{d.State.Type, d.Reason}
		}

		for _, e := range d.Late {
			switch {
			case !slices.Contains(named, e.Message):
			case isSent:
				older = append(older, e.Message)
			default:
				withheld = append(withheld, e.Message)
				c.withheld[e.Message] = omission{e.Type, d.Reason}
			}
		}
	}
	slices.Sort(states) // they report one change

	var before, after []int64
	for _, message := range named {
		switch {
		case slices.Contains(withheld, message):
		case slices.Contains(older, message):
			before = append(before, message)
		default:
			after = append(after, message)
		}
	}
	return slices.Concat(before, states, after)
}

func (c *chooser) groupWithheld() (all []Withheld) {
	groups := map[omission][]int64{}
	for _, message := range slices.Sorted(maps.Keys(c.withheld)) {
		if _, isSent := slices.BinarySearch(c.messages, message); !isSent {
			groups[c.withheld[message]] = append(groups[c.withheld[message]], message)
		}
	}

	for o, messages := range groups {
		all = append(all, Withheld{Type: o.messageType, Reason: o.reason, Messages: messages})
	}
	slices.SortFunc(all, func(a, b Withheld) int {
		return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.Reason, b.Reason))
	})
	return all
}
