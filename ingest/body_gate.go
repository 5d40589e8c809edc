package ingest

import (
	"context"
	"net/http"
	"time"

	"github.com/inboxd/inboxd/internal/lib/budget"
)

const (
	// unverifiedTurns is how many costly bodies are read at a time before they are verified. A source has one turn at a
	// time, so a flood at one source leaves the other turn free, and floods at several sources alternate.
	unverifiedTurns = 2
	// turnTimeout is how long a request may wait for its turns, together.
	turnTimeout = 5 * time.Second
	// unpackTimeout is how long an authentic request may wait for the memory of its decompressed body.
	unpackTimeout = 30 * time.Second
	// unverifiedGroup is the group of all requests that wait for a turn. No source has this name.
	unverifiedGroup = ""
)

// bodyLimits limits the work of decoding and parsing bodies. The owners in its budgets are sources.
type bodyLimits struct {
	turns    chan struct{}  // a semaphore of the size unverifiedTurns
	unpacked *budget.Budget // the decompressed size of large authentic bodies, until they are answered

	// waiting has the places of waiting requests, by their bytes in the intake. Those without a turn can have half of
	// the intake, and those of one source a quarter. A request without a place gives way when the intake is full.
	waiting *budget.Budget
}

func newBodyLimits(intakeBytes int64) bodyLimits {
	return bodyLimits{
		turns:    make(chan struct{}, unverifiedTurns),
		unpacked: budget.New(int(intakeBytes)), waiting: budget.New(int(intakeBytes)),
	}
}

// bodyGate implements providers.Gate for one request. The caller must close it after the answer.
type bodyGate struct {
	server  *Server
	in      *ingress
	request *http.Request
	size    int // of the body in the intake

	waited   time.Duration // for turns
	unpacked *budget.Share // nil until the request has the memory
}

// AwaitTurn implements providers.Gate.
func (g *bodyGate) AwaitTurn() bool {
	limits := &g.server.bodies
	place := limits.waiting.Open(unverifiedGroup, g.in.source.Name)
	defer place.Close()

	if !g.acquire(g.in.turn, place) {
		return false
	}
	if !g.acquire(limits.turns, place) {
		<-g.in.turn
		return false
	}
	return true
}

// acquire takes a semaphore.
func (g *bodyGate) acquire(semaphore chan<- struct{}, place *budget.Share) bool {
	select {
	case semaphore <- struct{}{}:
		return true
	default:
	}

	place.Set(0) // it may have waited for the other semaphore
	allowed := g.mayWait(place)

	began := time.Now()
	defer func() { g.waited += time.Since(began) }()
	select {
	case semaphore <- struct{}{}:
		return true
	case <-g.request.Context().Done():
	case <-allowed.Done():
	case <-time.After(turnTimeout - g.waited):
	}
	return false
}

// mayWait tries to take a place, and returns a context that ends when the request must give way to another.
func (g *bodyGate) mayWait(place *budget.Share) context.Context {
	if place.Take([]int{g.size}) > 0 {
		return context.Background()
	}
	return g.server.intake.untilFull()
}

// EndTurn implements providers.Gate.
func (g *bodyGate) EndTurn() {
	<-g.server.bodies.turns
	<-g.in.turn
}

// AwaitMemory implements providers.Gate. The memory stays reserved until the answer, because expressions, keys and the
// comparison with a duplicate decompress the body again.
func (g *bodyGate) AwaitMemory(size int) bool {
	if g.unpacked != nil {
		return true
	}

	share := g.server.bodies.unpacked.Open(g.in.source.Name)
	if share.Take([]int{size}) == 0 && !g.await(share, size) {
		share.Close()
		return false
	}
	g.unpacked = share
	return true
}

// await waits even if the sender has gone. The request is authentic, and some providers never send it again.
func (g *bodyGate) await(share *budget.Share, size int) bool {
	place := g.server.bodies.waiting.Open(g.in.source.Name)
	defer place.Close()

	ctx, cancel := context.WithTimeout(g.mayWait(place), unpackTimeout)
	defer cancel()
	return share.Await(ctx, []int{size}) > 0
}

func (g *bodyGate) close() { g.unpacked.Close() }
