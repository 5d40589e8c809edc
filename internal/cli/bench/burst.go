package bench

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"github.com/inboxd/inboxd/providers"
)

type burstCommand struct {
	database
	Burst       int           `default:"100000" help:"Number of events that one tenant sends at once."`
	Others      int           `default:"100" help:"Number of tenants that send one event per second meanwhile."`
	After       time.Duration `default:"10s" help:"How long the others go on after the burst has been stored."`
	Messages    int           `default:"20000" help:"Number of messages in each run that measures a setting."`
	Tenants     int           `default:"100000" help:"Number of tenants in the run with many, who send one message each."`
	Connections int           `default:"64" help:"Number of client connections, and also the maximum number of concurrent requests to the handler."`
	Size        int           `default:"1500" help:"Size of each message body in bytes."`
	Rounds      int           `default:"3" help:"Number of rounds. The median is reported."`
}

// Validate rejects flag values that can't be measured.
func (cmd *burstCommand) Validate() error {
	if min(cmd.Burst, cmd.Others, cmd.Messages, cmd.Tenants, cmd.Connections, cmd.Rounds) < 1 || cmd.After < time.Second {
		return errors.New("give at least 1 of each number, and 1 second")
	}
	return nil
}

// Run measures what a burst does to other tenants, and what the settings against bursts cost.
func (cmd *burstCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

// burstSettings are the settings of the handler in one run.
type burstSettings struct {
	delay      time.Duration
	latestOnly bool
	tenantRate float64
}

const (
	burstRate      = 5 // of each tenant
	updatesPerKey  = 5
	burstEventType = "product.updated"
)

func (cmd *burstCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) ([]figure, error) {
	return rounds(cmd.Rounds, log, func() (figures []figure, err error) {
		if figures, err = cmd.measureFairness(ctx, conn, databaseURL); err != nil {
			return nil, err
		}
		var plain float64
		for _, run := range []struct {
			name              string
			settings          burstSettings
			messages, tenants int
		}{
			{"no setting", burstSettings{}, cmd.Messages, 0},
			{"delay 1s", burstSettings{delay: time.Second}, cmd.Messages, 0},
			{"latest_only", burstSettings{latestOnly: true}, cmd.Messages, 0},
			{"tenant_rate, 100 tenants below it", burstSettings{tenantRate: 1e6}, cmd.Messages, 100},
			{"tenant_rate, a tenant for each message", burstSettings{tenantRate: burstRate}, cmd.Tenants, cmd.Tenants},
		} {
			rate, cpu, err := cmd.measureSetting(ctx, conn, databaseURL, run.settings, run.messages, run.tenants)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", run.name, err)
			}
			name := "burst, " + run.name
			figures = append(figures, measured(name, rate, "messages/s"), measured(name+": PostgreSQL CPU", cpu, "s/1000"))
			if plain == 0 {
				plain = rate
			} else {
				figures = append(figures, measured(name+" against no setting", rate/plain, ""))
			}
		}
		return figures, nil
	})
}

// measureSetting returns the rate from the first request until all deliveries have ended, without the last message's
// delay, and PostgreSQL's CPU seconds for 1000 messages.
func (cmd *burstCommand) measureSetting(
	ctx context.Context, conn *pgx.Conn, databaseURL string, settings burstSettings, messages, tenants int,
) (rate, cpu float64, err error) {
	rig, err := cmd.startRig(ctx, conn, databaseURL, settings, func(string) {})
	if err != nil {
		return 0, 0, err
	}
	defer rig.stop()
	before := serverCPU(ctx, conn)
	started := time.Now()
	err = rig.sendAll(ctx, cmd.Connections, messages, func(n int) (id, tenant string) {
		return fmt.Sprint("evt_", n), fmt.Sprint("acct_", n%max(tenants, 1))
	})
	for empty := false; err == nil && !empty; { // awaitEmpty asks so often that it would show in the CPU time
		if err = wait(ctx, 50*time.Millisecond); err == nil {
			err = conn.QueryRow(ctx, `SELECT NOT EXISTS (SELECT FROM delivery)`).Scan(&empty)
		}
	}
	took := time.Since(started) - settings.delay
	return float64(messages) / took.Seconds(), 1000 * (serverCPU(ctx, conn) - before).Seconds() / float64(messages), err
}

// measureFairness measures the other tenants' times from when an event was due to be sent until the handler has it.
func (cmd *burstCommand) measureFairness(ctx context.Context, conn *pgx.Conn, databaseURL string) ([]figure, error) {
	var (
		mu      sync.Mutex
		pending = make(map[string]time.Time)
		waits   []time.Duration
		loud    int
	)
	rig, err := cmd.startRig(ctx, conn, databaseURL, burstSettings{tenantRate: burstRate}, func(id string) {
		mu.Lock()
		defer mu.Unlock()
		if sent, ok := pending[id]; ok {
			waits = append(waits, time.Since(sent))
			delete(pending, id)
		} else {
			loud++
		}
	})
	if err != nil {
		return nil, err
	}
	defer rig.stop()
	var stored time.Duration
	started := time.Now()
	over := make(chan struct{})
	group, sending := errgroup.WithContext(ctx)
	group.Go(func() error {
		defer close(over)
		err := rig.sendAll(sending, cmd.Connections, cmd.Burst, func(n int) (id, tenant string) {
			return fmt.Sprint("evt_", n), "acct_loud"
		})
		stored = time.Since(started)
		return errors.Join(err, wait(sending, cmd.After))
	})
	for other := range cmd.Others {
		first := started.Add(time.Duration(other) * time.Second / time.Duration(cmd.Others))
		group.Go(func() error {
			return rig.send(sending, func(n int) (id, tenant string, more bool) {
				due := first.Add(time.Duration(n) * time.Second)
				select {
				case <-over:
					return "", "", false
				case <-time.After(time.Until(due)):
				}
				mu.Lock()
				defer mu.Unlock()
				id = fmt.Sprintf("evt_%d_%d", other, n)
				pending[id] = due
				return id, fmt.Sprint("acct_", other), true
			})
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	if err := awaitRow(ctx, conn, `SELECT NOT EXISTS (
SELECT FROM delivery WHERE tenant < 'acct_loud' AND status || '' IN ('PENDING', 'FAILED') UNION ALL
SELECT FROM delivery WHERE status = 'PROCESSING')`); err != nil {
		return nil, err
	}
	mu.Lock()
	defer mu.Unlock()
	if len(pending) > 0 {
		return nil, fmt.Errorf("%d events of the other tenants didn't arrive", len(pending))
	}
	others := quantilesOf(waits)
	return []figure{
		measured("burst: stored", float64(cmd.Burst)/stored.Seconds(), "messages/s"),
		measured("burst: delivered for its tenant", float64(loud)/time.Since(started).Seconds(), "messages/s"),
		measured("burst: the others, p50", others.p50, "ms"),
		measured("burst: the others, p99", others.p99, "ms").atMost(1000),
	}, nil
}

// burstRig is a gateway and a handler on empty tables.
type burstRig struct {
	address  string
	size     int
	verifier *providers.Verifier
	stop     func()
}

// startRig calls arrived with the provider's id of each message that the handler gets.
func (cmd *burstCommand) startRig(
	ctx context.Context, conn *pgx.Conn, databaseURL string, settings burstSettings, arrived func(id string),
) (*burstRig, error) {
	handler, address, err := startServer(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		arrived(r.Header.Get("Inbox-Message-Id"))
	})
	if err != nil {
		return nil, err
	}
	var gateway *child
	rig := &burstRig{size: cmd.Size, stop: func() {
		if gateway != nil {
			_, _ = gateway.stop()
		}
		_ = handler.Close()
	}}
	batch := &pgx.Batch{}
	batch.Queue(`TRUNCATE tenant_pace, latest_state`)
	batch.Queue(`UPDATE source SET tenant_key = CASE WHEN $1 THEN '{json:account}' ELSE '' END WHERE name = 'bench'`,
		settings.tenantRate > 0)
	batch.Queue(`
UPDATE handler SET message_types = ARRAY [$1], delay = $2, latest_only = $3, tenant_rate = $4 WHERE name = 'bench'`,
		burstEventType, settings.delay, settings.latestOnly, settings.tenantRate)
	err = errors.Join(emptyTables(ctx, conn), register(ctx, conn, "http://"+address+"/", cmd.Connections, false),
		conn.SendBatch(ctx, batch).Close())
	if err == nil {
		rig.verifier, err = loadVerifier(ctx, databaseURL)
	}
	if err == nil {
		gateway, rig.address, err = startGateway(ctx, databaseURL, "ingest,processor")
	}
	if err == nil {
		err = awaitReady(ctx, rig.address)
	}
	if err != nil {
		rig.stop()
		return nil, err
	}
	return rig, nil
}

// sendAll sends events as fast as they are answered.
func (r *burstRig) sendAll(ctx context.Context, connections, events int, name func(n int) (id, tenant string)) error {
	var sent atomic.Int64
	group, ctx := errgroup.WithContext(ctx)
	for range connections {
		group.Go(func() error {
			return r.send(ctx, func(int) (id, tenant string, more bool) {
				n := int(sent.Add(1)) - 1
				id, tenant = name(n)
				return id, tenant, n < events
			})
		})
	}
	return group.Wait()
}

// send sends events over one connection. Each product is updated several times in a row, at different times.
func (r *burstRig) send(ctx context.Context, next func(n int) (id, tenant string, more bool)) error {
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", r.address)
	if err != nil {
		return err
	}
	defer conn.Close()
	reader := bufio.NewReader(conn)
	products := newID()
	for n := 0; ctx.Err() == nil; n++ {
		id, tenant, more := next(n)
		if !more {
			return nil
		}
		head := fmt.Sprintf(`{"id":%q,"object":"event","account":%q,"type":%q,"created":%d,`+
			`"data":{"object":{"id":"%s_%d","description":"`,
			id, tenant, burstEventType, 1790000000+n, products, n/updatesPerKey)
		body := head + strings.Repeat("x", max(0, r.size-len(head)-4)) + `"}}}`
		request, err := rawRequest(r.verifier, r.address, []byte(body))
		if err == nil {
			err = postUntilTaken(conn, reader, request)
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}
