package orderbreak

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// This file chooses the messages that an operator's repair sends.

const (
	readOfHandler = `
SELECT ` + suspectColumns + ` FROM order_break WHERE handler_id = @handler AND ` + inSources + `
ORDER BY broken_at DESC NULLS LAST, examined_at NULLS FIRST, id DESC LIMIT @most`

	// readStaleOfHandler has the provider's swaps, which are no suspects.
	readStaleOfHandler = `
SELECT id, source_id, received_at FROM stale_key WHERE handler_id = @handler AND ` + inSources + `
ORDER BY noted_at DESC LIMIT @most`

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

	Types []string // globs of the facts and of the swapped states to send too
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
	Reason   Reason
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
	reason      Reason
}

func (c *chooser) chooseAll(ctx context.Context, sheets *Sheets) error {
	if err := c.withholdMetByRepairs(ctx); err != nil {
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
		if err := c.addAll(ctx, page, c.choose); err != nil || c.isFull {
			return err
		}
	}

	rows, _ := c.conn.Query(ctx, readStaleOfHandler, pg.Planned, c.args())
	stale, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*suspect, error) {
		s := &suspect{Handler: c.Handler}
		return s, row.Scan(&s.Message, &s.Source, &s.ReceivedAt)
	})
	if err != nil {
		return err
	}
	return c.addAll(ctx, stale, c.chooseSwapped)
}

func (c *chooser) args() pgx.StrictNamedArgs {
	args := pg.WithReach(c.Within, pgx.StrictNamedArgs{"handler": c.Handler, "most": maxExamined})
	delete(args, "handlers")
	return args
}

// addAll adds the messages of the suspects, until those of one don't fit.
func (c *chooser) addAll(
	ctx context.Context, suspects []*suspect, choose func(context.Context, *suspect) ([]int64, error),
) error {
	for _, s := range suspects {
		resend, err := choose(ctx, s)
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
	if repeats.All || s.verdict == inOrder {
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

	decisions, err := c.decide(ctx, s, named)
	return c.withStates(named, decisions), err
}

// chooseSwapped is choose for a key that the provider has swapped. Stripe swaps many checkouts, and the repair of one
// retry must not repeat those of a week. So the operator must name the type of one of the key's overwritten states.
func (c *chooser) chooseSwapped(ctx context.Context, s *suspect) ([]int64, error) {
	if c.Repeats(s.Source).States == nil {
		return nil, nil
	}

	decisions, err := c.decide(ctx, s, nil)
	isNamed := slices.ContainsFunc(decisions, func(d decision) bool { return c.names(d.state.Type) })
	for i, d := range decisions {
		if !isNamed && d.obstacle == "" {
			decisions[i].obstacle = swapped
		}
	}
	return c.withStates(nil, decisions), err
}

func (c *chooser) decide(ctx context.Context, s *suspect, again []int64) ([]decision, error) {
	h, err := readHistory(ctx, c.conn, c.Repeats(s.Source).States, s.key())
	if err != nil {
		return nil, err
	}
	return readDecisions(ctx, c.conn, h, again)
}

func (c *chooser) names(messageType string) bool {
	return slices.ContainsFunc(c.Types, func(glob string) bool { return inbox.Match(glob, messageType) })
}

// takesFact reports whether an overwritten message is a fact that the operator has named. It notes the other facts as
// withheld. Only states_withhold.go decides about a state, whatever the operator names.
func (c *chooser) takesFact(repeats Repeats, message int64, messageType string, isErased bool) bool {
	switch {
	case isErased:
		c.withheld[message] = omission{messageType, erased}
	case !repeats.IsFact(messageType):
	case c.names(messageType):
		return true
	default:
		c.withheld[message] = omission{messageType, fact}
	}
	return false
}

// withStates returns the named facts and the states that may be sent, in their order. A fact that is older than a
// state overwrites it again, so it goes only together with that state.
func (c *chooser) withStates(named []int64, decisions []decision) []int64 {
	var older, states, withheld []int64
	for _, d := range decisions {
		isSent := d.obstacle == ""
		if isSent {
			states = append(states, d.state.Message)
		} else {
			c.withheld[d.state.Message] = omission{d.state.Type, d.obstacle}
		}

		for _, e := range d.late {
			switch {
			case !slices.Contains(named, e.Message):
			case isSent:
				older = append(older, e.Message)
			default:
				withheld = append(withheld, e.Message)
				c.withheld[e.Message] = omission{e.Type, d.obstacle}
			}
		}
	}
	slices.Sort(states) // they have one status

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
