package delivery

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// The deliveries of a handler with a tenant rate are due like any others. Only the claim differs: it first chooses
// tenants in turn, and then takes each one's oldest deliveries, as many as its token bucket allows. So the rate also
// holds for retries and after a pause, and a new rate needs no rescheduling.

const (
	// fewDue is the number of due deliveries up to which a claim finds the tenants among them. With more, it walks over
	// the tenants, because one tenant's burst may hide the others.
	fewDue = 256
	// tenantStep limits the tenants that one claim examines. The next claim continues after them.
	tenantStep = 5000
)

const (
	// indexOnlySettings are the settings of claimSettings that concern plans.
	indexOnlySettings = `
SELECT set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true),
       set_config('enable_sort', 'off', true), set_config('plan_cache_mode', 'force_generic_plan', true)`

	readOldestDue = `
SELECT h.id, count(*), coalesce(array_agg(DISTINCT d.tenant) FILTER (WHERE d.tenant IS NOT NULL), '{}'),
       coalesce(array_agg(d.id) FILTER (WHERE d.tenant IS NULL), '{}')
FROM unnest(@handlers::bigint[]) AS h (id)
CROSS JOIN LATERAL (
    SELECT id, tenant FROM delivery
    WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED') AND next_retry_time <= now()
    ORDER BY next_retry_time, id LIMIT @few
) AS d
GROUP BY h.id ORDER BY h.id`

	// bucket joins the bucket b to the tenant t. It counts in time, like giveAttempts. The tenant '' has no limit.
	bucket = `
    LEFT JOIN LATERAL (SELECT * FROM tenant_pace WHERE handler_id = @handler AND tenant = t.tenant LIMIT 1) AS p ON true
    CROSS JOIN LATERAL (
        SELECT since, coalesce(p.released_id, 0) AS released_id,
               CASE WHEN t.tenant = '' THEN @free::integer
                    ELSE least(floor(extract(epoch FROM now() - since)::float8 * @rate + 0.001), @free)
               END AS tokens
        FROM greatest(CASE WHEN p.given_until > now() + ` + pg.ClockSlack + ` THEN NULL ELSE p.given_until END,
                      now() - make_interval(secs => greatest(@burst::integer / @rate::float8, 0.25 + 1 / @rate))
             ) AS since
    ) AS b`

	// walkTenants returns the next tenants that may be sent something, and the last one of a full step.
	walkTenants = `
WITH RECURSIVE ` + TenantWalk + `
SELECT tenant, ready, n = @step
FROM (SELECT t.tenant, t.n, t.due <= now() AND (b.tokens > 0 OR b.released_id > 0) AS ready
      FROM (SELECT *, row_number() OVER () AS n FROM (TABLE walk LIMIT @step) AS step) AS t` + bucket + `) AS t
WHERE ready OR n = @step LIMIT @free`

	// lockTenants serializes a handler's claims, so that instances don't spend the same tokens.
	lockTenants = `SELECT pg_advisory_xact_lock(hashtextextended('inboxd.tenants', @handler))`

	// ClaimOfTenants shares the free slots equally among the first tenants that have tokens.
	ClaimOfTenants = `
WITH chosen AS MATERIALIZED (
    SELECT t.tenant, t.turn, b.*
    FROM unnest(@tenants::text[]) WITH ORDINALITY AS t (tenant, turn)` + bucket + `
    WHERE b.tokens > 0 OR b.released_id > 0 ORDER BY t.turn LIMIT @free
), ready AS MATERIALIZED (
    SELECT id, @handler::bigint AS handler_id, @lease::interval AS lease, tenant, since, id > released_id AS counts
    FROM (
        SELECT c.*, d.id, row_number() OVER (PARTITION BY c.turn ORDER BY d.next_retry_time, d.id) AS place
        FROM chosen AS c
        CROSS JOIN LATERAL (
            SELECT id, next_retry_time FROM delivery
            WHERE handler_id = @handler AND tenant = c.tenant AND ` + ReadyByTenant + `
              AND next_retry_time <= now()
            ORDER BY next_retry_time, id
            LIMIT least(CASE WHEN c.released_id = 0 THEN c.tokens END,
                        ceil(@free / (SELECT count(*)::float8 FROM chosen)))
            FOR UPDATE SKIP LOCKED
        ) AS d
    ) AS c
    WHERE place <= tokens OR id <= released_id ORDER BY place, turn LIMIT @free
), spent AS (
    INSERT INTO tenant_pace AS p (handler_id, tenant, given_until)
    SELECT handler_id, tenant, since + make_interval(secs => count(*) / @rate)
    FROM ready WHERE counts AND tenant <> '' GROUP BY handler_id, tenant, since
    ON CONFLICT (handler_id, tenant) DO UPDATE SET given_until = excluded.given_until
)` + claimThese
)

// tenantTurns remembers, for each handler, the tenant at which this instance's next claim begins.
type tenantTurns struct{ sync.Map }

func (t *tenantTurns) next(handler int64) string {
	from, _ := t.Load(handler)
	tenant, _ := from.(string)
	return tenant
}

// passed notes that a tenant has had its turn. Texts have no NUL, so nothing sorts between it and the new value.
func (t *tenantTurns) passed(handler int64, tenant string) { t.Store(handler, tenant+"\x01") }

// tenantClaim is the part of a claim for one handler with a tenant rate.
type tenantClaim struct {
	inbox.Want
	tenants []string // in the order of their turns
}

func bucketArgs(w *inbox.Want) pgx.StrictNamedArgs {
	burst := cmp.Or(w.TenantBurst, max(int(w.TenantRate), 1))
	return pgx.StrictNamedArgs{"handler": w.HandlerID, "free": w.Free, "rate": w.TenantRate, "burst": burst}
}

// chooseTenants returns the handlers that have due deliveries, sorted by id, with their tenants.
func (s *Store) chooseTenants(ctx context.Context, wants []inbox.Want) (chosen []tenantClaim, err error) {
	type oldestDue struct {
		Handler, Count int64
		Tenants        []string
		Unassigned     []int64
	}

	handlers := pg.Column(wants, func(w *inbox.Want) int64 { return w.HandlerID })
	args := pgx.StrictNamedArgs{"handlers": handlers, "few": fewDue}
	found, err := queryByIndex(ctx, s.Pool, readOldestDue, args, pgx.RowToStructByPos[oldestDue])
	if err != nil {
		return nil, err
	}

	for _, due := range found {
		c := tenantClaim{Want: wants[slices.Index(handlers, due.Handler)]}
		assigned, err := AssignTenants(ctx, s.Pool, due.Handler, due.Unassigned)
		if err != nil {
			return nil, err
		}

		if due.Count < fewDue {
			c.tenants = s.inTurn(due.Handler, append(due.Tenants, assigned...), c.Free)
		} else if c.tenants, err = s.walkTenants(ctx, &c.Want); err != nil {
			return nil, err
		}

		if len(c.tenants) > 0 {
			chosen = append(chosen, c)
		}
	}

	return chosen, nil
}

func queryByIndex[T any](
	ctx context.Context, conn pg.Conn, sql string, args pgx.StrictNamedArgs, scan pgx.RowToFunc[T],
) (list []T, err error) {
	batch := &pgx.Batch{}
	batch.Queue(indexOnlySettings)
	batch.Queue(sql, args).Query(func(rows pgx.Rows) (err error) {
		list, err = pgx.CollectRows(rows, scan)
		return err
	})

	err = conn.SendBatch(ctx, batch).Close()
	return list, err
}

// inTurn sorts tenants so that they begin with the next turn.
func (s *Store) inTurn(handler int64, all []string, free int) []string {
	slices.Sort(all)
	all = slices.Compact(all)
	if len(all) == 0 {
		return nil
	}

	at, _ := slices.BinarySearch(all, s.tenantTurns.next(handler))
	all = slices.Concat(all[at:], all[:at])
	s.tenantTurns.passed(handler, all[(free-1)%len(all)])
	return all
}

// walkTenants returns up to w.Free tenants that may be sent something. After the last tenant it begins again.
func (s *Store) walkTenants(ctx context.Context, w *inbox.Want) (ready []string, err error) {
	type walked struct {
		Tenant          string
		Ready, StepEnds bool
	}
	for from := s.tenantTurns.next(w.HandlerID); ; from = "" {
		args := bucketArgs(w)
		args["from"] = from
		args["step"] = tenantStep
		args["free"] = w.Free - len(ready)
		list, err := queryByIndex(ctx, s.Pool, walkTenants, args, pgx.RowToStructByPos[walked])
		if err != nil {
			return nil, err
		}

		for _, t := range list {
			if slices.Contains(ready, t.Tenant) { // it has come full circle
				return ready, nil
			}

			s.tenantTurns.passed(w.HandlerID, t.Tenant)
			if t.Ready {
				ready = append(ready, t.Tenant)
			}
			if t.StepEnds {
				return ready, nil
			}
		}

		if from == "" || len(ready) == w.Free {
			return ready, nil
		}
	}
}

// queue adds the statements that claim the tenants' deliveries to a batch.
func (c *tenantClaim) queue(batch *pgx.Batch, owner string, token any) *pgx.QueuedQuery {
	batch.Queue(lockTenants, pgx.StrictNamedArgs{"handler": c.HandlerID})

	args := bucketArgs(&c.Want)
	args["tenants"] = c.tenants
	args["lease"] = c.Lease
	args["owner"] = owner
	args["token"] = token
	return batch.Queue(ClaimOfTenants, args)
}
