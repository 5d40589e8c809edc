package bench

import (
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/providers"
)

// Each source of an installation has one handler, and these numbers of rows. A tenth of its messages are parked, and a
// hundredth have failed. The handler has asked for their retry in a day, so an idle instance sends nothing.
const (
	messagesPerSource = 1500
	refusedPerSource  = 50
)

// installationEvent is the body of each message. $id and $time are replaced.
const installationEvent = `{"id": "evt_$id", "object": "event", "api_version": "2025-08-27.basil", "created": $time,
"type": "payment_intent.succeeded", "livemode": true, "pending_webhooks": 1,
"request": {"id": "req_$id", "idempotency_key": "$id"},
"data": {"object": {"id": "pi_$id", "object": "payment_intent", "amount": 2000, "amount_received": 2000,
  "currency": "eur", "customer": "cus_$id", "description": "Order $id", "latest_charge": "ch_$id",
  "capture_method": "automatic", "confirmation_method": "automatic", "created": $time, "livemode": true,
  "metadata": {"order_id": "o-$id"}, "payment_method": "pm_$id", "payment_method_types": ["card"],
  "receipt_email": "$id@example.com", "shipping": {"name": "A customer", "address": {"city": "Berlin",
  "country": "DE", "line1": "Main Street 12", "postal_code": "10115"}}, "status": "succeeded"}}}`

// installationStatements generate messages that span seven days. The sources take turns.
var installationStatements = []string{
	`
SELECT make_partition(t, (now() AT TIME ZONE 'UTC')::date + d)
FROM unnest(ARRAY ['inbox_message', 'outcome', 'attempt']) AS t, generate_series(-8, 14) AS d`,
	`UPDATE source SET created_at = now() - interval '8 days', updated_at = now() - interval '8 days'`,
	`UPDATE handler SET created_at = now() - interval '8 days', updated_at = now() - interval '8 days'`,
	`
CREATE TEMPORARY TABLE generated (
    id bigint, received_at timestamptz, source_id bigint, handler_id bigint, hash text, status text)`,
	`
INSERT INTO generated
SELECT n, now() - interval '7 days' * (1 - n / @rows::float8), s.ids[1 + n % @sources], h.ids[1 + n % @sources],
       md5(n::text),
       CASE WHEN n / @sources % 10 = 9 THEN 'MANUAL_REQUIRED' WHEN n / @sources % 100 = 98 THEN 'FAILED' ELSE 'DONE' END
FROM generate_series(1, @rows::integer) AS n,
     (SELECT array_agg(id ORDER BY name) AS ids FROM source WHERE name LIKE 'shop-%') AS s,
     (SELECT array_agg(id ORDER BY name) AS ids FROM handler) AS h`,
	`
INSERT INTO inbox_message (id, received_at, source_id, message_id, message_type, event_time, ordering_key, content_type,
                           headers, body)
SELECT id, received_at, source_id, 'evt_' || hash, 'payment_intent.succeeded', received_at,
       CASE WHEN status <> 'FAILED' THEN 'pi_' || hash END, 'application/json', E'User-Agent: Stripe/1.0\r\n',
       convert_to(replace(replace(@event, '$id', hash), '$time', extract(epoch FROM received_at)::bigint::text), 'UTF8')
FROM generated`,
	`
INSERT INTO inbox_key (source_id, message_id, id, received_at, body_hash)
SELECT source_id, 'evt_' || hash, id, received_at, decode(hash, 'hex') FROM generated`,
	`
INSERT INTO lookup_value (id, received_at, source_id, value, lookup_key)
SELECT id, received_at, source_id, 'cus_' || hash, '{json:data.object.customer}' FROM generated`,
	`
INSERT INTO delivery (id, handler_id, source_id, received_at, status, next_retry_time, max_retry_count, retry_count,
                      claim_seq, ordering_key, first_failed_at, last_failed_at, last_failure, last_error, last_class,
                      last_response_status, type_hash, asked_until)
SELECT id, handler_id, source_id, received_at, status,
       CASE status WHEN 'FAILED' THEN now() + interval '1 day' ELSE 'infinity' END, 36, 1,
       id, CASE WHEN status <> 'FAILED' THEN 'pi_' || hash END, received_at, received_at, 'rejected', 'answered 500',
       'status', 500, 1, CASE status WHEN 'FAILED' THEN now() + interval '1 day' END
FROM generated WHERE status <> 'DONE'`,
	`
INSERT INTO attempt (id, handler_id, source_id, finished_at, claim_seq, claim_token, replay_no, retry_count,
                     response_status, duration, class, error, response_body)
SELECT id, handler_id, source_id, received_at, id, gen_random_uuid(), 0, 0, 500, interval '10 ms', 'status',
       'answered 500', 'oops'
FROM generated WHERE status <> 'DONE'`,
	`
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claimed_at, claim_seq, attempts,
                     max_retry_count, response_status, duration, result, ordering_key)
SELECT id, handler_id, source_id, received_at, received_at, received_at, id, 1, 36, 200, interval '30 ms', 'DONE',
       'pi_' || hash
FROM generated WHERE status = 'DONE'`,
	`
INSERT INTO traffic (minute, source_id, handler_id, accepted, done, failed, parked)
SELECT date_trunc('minute', received_at), source_id, h.id, count(*) FILTER (WHERE h.id = 0),
       count(*) FILTER (WHERE h.id > 0 AND status = 'DONE'), count(*) FILTER (WHERE h.id > 0 AND status = 'FAILED'),
       count(*) FILTER (WHERE h.id > 0 AND status = 'MANUAL_REQUIRED')
FROM generated, LATERAL (VALUES (0), (handler_id)) AS h (id)
GROUP BY 1, 2, 3 ORDER BY 1, 2, 3`,
	`
INSERT INTO source_traffic (source_id, slot, minute, accepted, refused, accepted_at)
SELECT source_id, 0, date_trunc('minute', max(received_at)), 1, 0, max(received_at) FROM generated GROUP BY source_id`,
	`
INSERT INTO handler_activity (handler_id, attempted_at, done_at, failed_at, recent)
SELECT handler_id, max(received_at), max(received_at) FILTER (WHERE status = 'DONE'),
       max(received_at) FILTER (WHERE status <> 'DONE'), ''
FROM generated GROUP BY handler_id`,
	`SELECT setval('inbox_message_id', @rows::bigint), setval('claim_fence', @rows::bigint)`,
	`DROP TABLE generated`,
	`DELETE FROM lookup_indexing`, // the values are complete
}

// fill registers the sources and handlers with the build's own defaults, and generates their rows.
func (in *installation) fill(ctx context.Context, handlerURL string) error {
	keys, err := seal.Parse(spoolKey)
	if err != nil {
		return err
	}
	db, err := postgres.Open(ctx, in.databaseURL, 1, postgres.WithSecrets(postgres.Secrets{Keys: keys}))
	if err != nil {
		return err
	}
	defer db.Close()

	admin := &inbox.OperatorToken{Name: "bench", Role: inbox.RoleAdmin, Scope: inbox.Everything()}
	if in.token, err = db.CreateToken(ctx, actor, admin); err != nil {
		return err
	}
	if err := in.register(ctx, handlerURL); err != nil {
		return err
	}

	args := pgx.NamedArgs{"rows": in.rows, "sources": in.sources(), "event": installationEvent}
	for _, statement := range installationStatements {
		if _, err := in.conn.Exec(ctx, statement, args); err != nil {
			return fmt.Errorf("generate the messages: %w", err)
		}
	}
	if err := in.fillQuarantine(ctx, db); err != nil {
		return err
	}
	if _, err := in.conn.Exec(ctx, `VACUUM ANALYZE`); err != nil {
		return fmt.Errorf("vacuum the tables: %w", err)
	}
	return checkpoint(ctx, in.conn)
}

func (in *installation) register(ctx context.Context, handlerURL string) error {
	var sources, handlers strings.Builder
	for n := range in.sources() {
		fmt.Fprintf(&sources, "  - {name: shop-%d, provider: stripe, secrets: [%s]}\n", n, sourceSecret)
		fmt.Fprintf(&handlers, "  - {name: app-%d, url: '%s%[1]d', sources: [shop-%[1]d]}\n", n, handlerURL)
	}
	return in.whileRunning(ctx, "admin", func(i *instance) error {
		apply := i.command(ctx, "apply", "--file=-")
		apply.Stdin = strings.NewReader("sources:\n" + sources.String() + "handlers:\n" + handlers.String())
		if output, err := apply.CombinedOutput(); err != nil {
			return fmt.Errorf("register the sources and handlers: %w: %s", err, output)
		}
		return nil
	})
}

// fillQuarantine stores requests that were refused before the sources got their present secret.
func (in *installation) fillQuarantine(ctx context.Context, db *postgres.DB) error {
	sealed := &gateway.SecretSettings{SecretKeys: spoolKey}
	verifier, _, errVerifier := gateway.LoadVerifier(ctx, in.databaseURL, sealed, &gateway.CatalogSettings{}, "shop-0")
	sources, errSources := db.Sources(ctx)
	if err := errors.Join(errVerifier, errSources); err != nil {
		return err
	}

	for round := range refusedPerSource {
		var batch []inbox.Quarantined
		for _, source := range sources {
			if source.Name == inbox.OwnSource {
				continue
			}
			q, err := refusedRequest(verifier, source, round)
			if err != nil {
				return err
			}
			batch = append(batch, q)
		}
		if err := db.Quarantine(ctx, batch); err != nil {
			return err
		}
	}
	return nil
}

func refusedRequest(verifier *providers.Verifier, source *inbox.Source, no int) (inbox.Quarantined, error) {
	now := time.Now()
	id := fmt.Sprintf("%x", md5.Sum(fmt.Append(nil, source.Name, "/", no)))
	body := strings.NewReplacer("$id", id, "$time", fmt.Sprint(now.Unix())).Replace(installationEvent)
	signed, err := verifier.Sign(providers.Draft{Path: "/in/" + source.Name, Body: []byte(body), Now: now})
	if err != nil {
		return inbox.Quarantined{}, err
	}

	headers := inbox.NewHeaders(inbox.Notes{}, signed.Header, func(string) bool { return true })
	return inbox.Quarantined{
		SourceID: source.ID, RefusedFor: "signature_mismatch", Client: "127.0.0.1", Method: http.MethodPost,
		Headers: headers, Body: signed.Body, Head: append([]byte(signed.Path+"?\r\n"), headers...),
	}, nil
}
