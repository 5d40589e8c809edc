package ingest

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
)

// UnregisteredStore sums the counts of requests to unregistered paths from all instances.
type UnregisteredStore interface {
	CountUnregistered(ctx context.Context, paths []inbox.UnregisteredPath) error
}

// Anyone can send requests to any path, so these limits bound the cost.
const (
	maxPaths          = 256  // paths in the buffer
	maxPathsPerClient = 32   // paths in the buffer from one client network
	maxLogged         = 1000 // paths that are remembered as already logged
	maxAgent          = 100  // bytes of a User-Agent that are stored
)

// pathCounter buffers counts of requests to unregistered paths until they are stored. The buffer is bounded. One
// client can't crowd out the others, and paths that look like webhooks replace paths that don't.
type pathCounter struct {
	store     UnregisteredStore
	snapshots Snapshots
	log       zerolog.Logger

	mu      sync.Mutex // guards waiting and clients
	waiting map[pathReason]*pathCount
	clients map[string]*int // number of buffered paths, by client network

	logged map[pathReason]bool // paths that were already logged; only flush accesses it
}

type pathReason struct{ path, reason string }

// pathCount summarizes the requests to one path.
type pathCount struct {
	pathReason
	webhook         bool // at least one request looked like a webhook or a handshake
	clientPaths     *int // its network's entry in pathCounter.clients, while it is buffered
	requests        int64
	first, last     time.Time // local time
	method, network string    // these and the fields below describe the latest request
	client          netip.Addr
	userAgent       string
}

func newPathCounter(store UnregisteredStore, snapshots Snapshots, log zerolog.Logger) *pathCounter {
	return &pathCounter{
		store: store, snapshots: snapshots, log: log.Sample(&zerolog.BurstSampler{Burst: 20, Period: time.Minute}),
		waiting: make(map[pathReason]*pathCount), clients: make(map[string]*int), logged: make(map[pathReason]bool),
	}
}

// count adds one request to the buffer.
func (s *pathCounter) count(request pathCount) {
	request.requests = 1
	request.first = time.Now()
	request.last = request.first
	request.network = networkOf(request.client)

	if len(request.userAgent) > maxAgent {
		request.userAgent = request.userAgent[:maxAgent]
	}
	// Copy the strings, because a substring would keep the request's whole text in memory.
	request.userAgent = strings.Clone(strings.ToValidUTF8(request.userAgent, "\uFFFD"))
	request.method = strings.Clone(request.method)

	s.add(&request)
}

// networkOf returns the network that identifies one client: its IPv4 address, or its IPv6 /64 prefix.
func networkOf(client netip.Addr) string {
	if client.Is6() {
		network, _ := client.WithZone("").Prefix(64)
		return network.String()
	}
	return client.String()
}

func (s *pathCounter) add(added *pathCount) {
	s.mu.Lock()
	defer s.mu.Unlock()

	known := s.waiting[added.pathReason]
	if known == nil {
		added.clientPaths = s.clients[added.network]
		if added.clientPaths == nil {
			added.clientPaths = new(int)
		}
		if s.makeRoom(added) {
			s.waiting[added.pathReason] = added
			s.clients[added.network] = added.clientPaths
			*added.clientPaths++
		}
		return
	}

	sum := *known
	if added.last.After(known.last) {
		sum = *added
	}

	// The path stays charged to its first network.
	sum.network = known.network
	sum.clientPaths = known.clientPaths

	sum.requests = known.requests + added.requests
	sum.webhook = known.webhook || added.webhook
	sum.first = known.first
	if added.first.Before(known.first) {
		sum.first = added.first
	}
	*known = sum
}

// makeRoom reports whether the buffer can take a new path, and evicts another path if necessary.
func (s *pathCounter) makeRoom(added *pathCount) bool {
	crowded := *added.clientPaths >= maxPathsPerClient
	if !crowded && len(s.waiting) < maxPaths {
		return true
	}

	var out *pathCount
	for _, known := range s.waiting {
		if crowded && known.clientPaths != added.clientPaths {
			continue
		}
		if out == nil || known.evictsBefore(out) {
			out = known
		}
	}
	if !out.evictsBefore(added) {
		return false
	}

	delete(s.waiting, out.pathReason)
	*out.clientPaths--
	if *out.clientPaths == 0 {
		delete(s.clients, out.network)
	}
	return true
}

// evictsBefore reports whether s should be evicted in favor of other. Paths that don't look like webhooks go first,
// and then paths of the client that has clearly more paths.
func (s *pathCount) evictsBefore(other *pathCount) bool {
	if s.webhook != other.webhook {
		return other.webhook
	}
	return *s.clientPaths > *other.clientPaths+1
}

// flush logs and stores the buffered counts. If storing fails, it keeps them for the next flush.
func (s *pathCounter) flush(ctx context.Context) error {
	s.mu.Lock()
	waiting := slices.Collect(maps.Values(s.waiting))
	clear(s.waiting)
	clear(s.clients)
	s.mu.Unlock()

	if len(waiting) == 0 {
		return nil
	}

	sources := s.snapshots.Current().Sources
	paths := make([]inbox.UnregisteredPath, len(waiting))
	for i, w := range waiting {
		paths[i] = inbox.UnregisteredPath{
			Path: w.path, Reason: w.reason, Requests: w.requests, FirstAt: w.first, LastAt: w.last,
			Method: w.method, Network: w.network, UserAgent: w.userAgent,
		}
		if w.client.IsValid() {
			paths[i].Client = w.client.String()
		}
		if w.webhook {
			paths[i].Likelihood++
		}
		if inbox.MeantSource(w.path, sources) != nil {
			paths[i].Likelihood++
		}
	}
	slices.SortFunc(paths, func(a, b inbox.UnregisteredPath) int {
		return cmp.Or(cmp.Compare(b.Likelihood, a.Likelihood), strings.Compare(a.Path, b.Path))
	})

	s.logNew(paths)
	if s.store == nil {
		return nil
	}
	err := s.store.CountUnregistered(ctx, paths)
	if err != nil {
		for _, w := range waiting {
			s.add(w)
		}
	}
	return err
}

// logNew logs the paths that were not logged before, in the given order. It skips paths that show no sign of being
// meant for a source.
func (s *pathCounter) logNew(paths []inbox.UnregisteredPath) {
	if len(s.logged) > maxLogged {
		clear(s.logged)
	}

	for _, p := range paths {
		key := pathReason{p.Path, p.Reason}
		if p.Likelihood == 0 || s.logged[key] {
			continue
		}
		s.logged[key] = true
		s.log.Info().Str("path", p.Path).Str("reason", p.Reason).Int64("requests", p.Requests).Str("method", p.Method).
			Str("client", p.Client).Str("user_agent", p.UserAgent).
			Msg("received requests for a path that matches no source")
	}
}
