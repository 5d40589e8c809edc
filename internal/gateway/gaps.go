package gateway

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/inboxd/inboxd/ingest"
	"github.com/inboxd/inboxd/internal/feature/gapcheck"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// openGapChecks creates the runner of the gap checks. Like jobs, they use the API's pool, so they take no connection
// from ingest and the processor.
func (g *Gateway) openGapChecks(context.Context) error {
	transport := &http.Transport{
		DialContext: g.dialer.DialContext, ForceAttemptHTTP2: true, TLSHandshakeTimeout: 10 * time.Second,
		IdleConnTimeout: 30 * time.Second,
	}
	g.listTransport = transport
	g.closers = append(g.closers, transport.CloseIdleConnections)
	if g.leading == nil {
		return nil
	}
	runner := gapcheck.New(gapcheck.Config{
		Spooled: g.hasOldSpooled,
		Store:   g.adminDB, Snapshot: g.snapshots.Current, Now: g.snapshots.Now, Catalog: g.catalog, Transport: transport,
		Inbox: &ingest.Fetched{Store: g.adminDB, Snapshots: g.snapshots, Committed: g.wakeProcessors, Failures: g.failures},
		Tell:  g.leaderDB.Tell, Leading: g.whileActive(g.leading), Registerer: g.registry, Logger: g.cfg.Log,
	})
	g.components = append(g.components, runner.Run)
	return nil
}

// listHost validates a source's API key and api_config without a request, and returns the host that gets the key.
func (g *Gateway) listHost(s *inbox.Source) (string, error) {
	key, err := g.adminDB.ResolveAPIKey(s)
	if err != nil {
		return "", &inbox.InvalidError{Field: "key", Detail: "can't be used: " + err.Error()}
	}
	resolved := g.adminDB.ResolveSource(s)
	if resolved.SecretFault != "" { // such as secrets that are entered after an apply; the host doesn't depend on them
		mock, err := g.catalog.Mock(s.Provider, s.Variant)
		if err != nil {
			return "", err
		}
		resolved.Secrets = mock.Secrets
		resolved.SecretFault = ""
	}
	list, err := g.catalog.EventList(resolved, providers.EventAccess{
		Key: key, Config: s.APIConfig, Transport: g.listTransport,
	})
	if err != nil {
		return "", err
	}
	name := list.Host()
	if host, _, err := net.SplitHostPort(name); err == nil {
		name = host
	}
	if err := g.dialer.CheckHost(name); err != nil {
		return "", &inbox.InvalidError{Field: "key", Detail: fmt.Sprintf("can't be sent to the provider: %v", err)}
	}
	return list.Host(), nil
}
