//go:build system

package queues_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"sync"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/mysqltest"
	"github.com/inboxd/inboxd/outbox"
)

// mysqlShop is a service in MariaDB or MySQL, with its data and its outbox.
type mysqlShop struct {
	*mysqltest.DB
	relay string // the URL for inboxd, whose user has only the manual's privileges
}

const mysqlOrders = 8

// inMySQL runs a test with a service in each of them.
func inMySQL(t *testing.T, test func(t *testing.T, shop mysqlShop)) {
	t.Parallel()
	for _, server := range mysqltest.Servers {
		t.Run(server.Name, func(t *testing.T) {
			t.Parallel()
			shop := mysqlShop{DB: server.New(t)}
			if err := outbox.MigrateMySQL(t.Context(), shop.DB.DB); err != nil {
				t.Fatal(err)
			}
			shop.run(t, `CREATE TABLE shop_order (id integer PRIMARY KEY, version integer NOT NULL DEFAULT 0)`)
			for order := range mysqlOrders {
				shop.run(t, fmt.Sprintf(`INSERT INTO shop_order (id) VALUES (%d)`, order))
			}
			const password = "s3cret:@/?#"
			shop.run(t, fmt.Sprintf(`CREATE USER %s IDENTIFIED BY '%s'`, shop.Name, password))
			t.Cleanup(func() { _, _ = shop.ExecContext(context.Background(), `DROP USER `+shop.Name) })
			shop.run(t, `GRANT SELECT, UPDATE, DELETE ON outbox_task TO `+shop.Name)
			shop.run(t, `GRANT SELECT, UPDATE ON outbox_relay TO `+shop.Name)
			at, err := url.Parse(shop.URL)
			if err != nil {
				t.Fatal(err)
			}
			at.User = url.UserPassword(shop.Name, password)
			shop.relay = at.String()
			test(t, shop)
		})
	}
}

// run runs a statement, and repeats it if it loses a deadlock with a relay.
func (s mysqlShop) run(t *testing.T, statement string) {
	t.Helper()
	deadlock := &mysql.MySQLError{Number: 1213}
	_, err := s.ExecContext(t.Context(), statement)
	for errors.Is(err, deadlock) {
		_, err = s.ExecContext(t.Context(), statement)
	}
	if err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
}

// change raises an order's version and writes the event of it, in one transaction.
func (s mysqlShop) change(t *testing.T, order int) {
	t.Helper()
	tx, err := s.BeginTx(t.Context(), nil)
	if err == nil {
		_, err = tx.ExecContext(t.Context(), `UPDATE shop_order SET version = version + 1 WHERE id = ?`, order)
	}
	var version int
	if err == nil {
		err = tx.QueryRowContext(t.Context(), `SELECT version FROM shop_order WHERE id = ?`, order).Scan(&version)
	}
	if err == nil {
		err = outbox.WriteMySQL(t.Context(), tx, outbox.Event{
			Type: "order.changed", OrderingKey: fmt.Sprint(order), Body: fmt.Appendf(nil, "%d/%d", order, version),
		})
	}
	if err == nil {
		err = tx.Commit()
	}
	if err != nil {
		t.Error(err)
	}
}

// relayed waits until the outbox is empty.
func (s mysqlShop) relayed(t *testing.T) {
	t.Helper()
	rig.Eventually(t, "all tasks are relayed", func() bool {
		var left int
		return s.QueryRowContext(t.Context(), `SELECT count(*) FROM outbox_task`).Scan(&left) == nil && left == 0
	})
}

// disconnect ends all connections of relays, whatever they are doing.
func (s mysqlShop) disconnect(t *testing.T) {
	t.Helper()
	rows, err := s.QueryContext(t.Context(), `SELECT id FROM information_schema.processlist WHERE user = ?`, s.Name)
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	for rows.Next() {
		var id int64
		if err := rows.Scan(&id); err != nil {
			t.Fatal(err)
		}
		_, _ = s.ExecContext(t.Context(), fmt.Sprintf(`KILL %d`, id)) // it may have gone
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
}

// expireClaims expires the leases of a killed relay, so that the test needn't wait.
func (s mysqlShop) expireClaims(t *testing.T) {
	t.Helper()
	s.run(t, `UPDATE outbox_task SET lease_until = utc_timestamp(6) - INTERVAL 1 SECOND WHERE status = 'PROCESSING'`)
	s.run(t, `UPDATE outbox_relay SET expires_at = utc_timestamp(6) - INTERVAL 1 SECOND`)
}

// check verifies that each order's events are in the inbox once and in order, and that inboxd check passes.
func (s mysqlShop) check(t *testing.T, w *rig.World) {
	t.Helper()
	want := make(map[int]int)
	for order := range mysqlOrders {
		var version int
		row := s.QueryRowContext(t.Context(), `SELECT version FROM shop_order WHERE id = ?`, order)
		if err := row.Scan(&version); err != nil {
			t.Fatal(err)
		}
		want[order] = version
	}
	checkVersions(t, w, want)
}

// Two instances relay while orders change. Each is killed in turn, and so are the connections of the other.
func TestMySQLRelayKilledUnderLoad(t *testing.T) {
	inMySQL(t, func(t *testing.T, shop mysqlShop) {
		w := rig.NewWorld(t)
		addresses := rig.FreeAddresses(t, 4)
		processes := []*rig.Process{
			w.StartProcess(t, addresses[0], addresses[1]), w.StartProcess(t, addresses[2], addresses[3]),
		}
		rig.RegisterOutbox(t, &processes[0].Instance, "orders", shop.relay)

		ctx, stop := context.WithCancel(t.Context())
		var writers sync.WaitGroup
		for range 4 {
			writers.Go(func() {
				for ctx.Err() == nil {
					shop.change(t, rand.IntN(mysqlOrders))
				}
			})
		}
		killInTurn(t, w, processes, addresses, func() {
			shop.disconnect(t)
			shop.expireClaims(t)
		})
		stop()
		writers.Wait()
		shop.relayed(t)
		shop.check(t, w)
	})
}

// The relay is killed after the event is in the inbox, and before its task is finished.
func TestMySQLRelayKilledBeforeSuccess(t *testing.T) {
	inMySQL(t, func(t *testing.T, shop mysqlShop) {
		w := rig.NewWorld(t)
		addresses := rig.FreeAddresses(t, 2)
		p := w.StartProcess(t, addresses[0], addresses[1])
		rig.RegisterOutbox(t, &p.Instance, "orders", shop.relay)
		// This lock blocks finishing a task, but not claiming one.
		shop.run(t, `CREATE TRIGGER hold BEFORE DELETE ON outbox_task FOR EACH ROW DO get_lock(database(), 600)`)
		lock, err := shop.Conn(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer lock.Close()
		if _, err := lock.ExecContext(t.Context(), `DO get_lock(database(), 600)`); err != nil {
			t.Fatal(err)
		}
		shop.change(t, 1)
		rig.Eventually(t, "the event is in the inbox", func() bool {
			return w.Count(t, `SELECT count(*) FROM inbox_message`) == 1
		})
		p.Kill()
		shop.disconnect(t)
		shop.run(t, `DROP TRIGGER hold`)
		var status string
		err = shop.QueryRowContext(t.Context(), `SELECT status FROM outbox_task`).Scan(&status)
		if err != nil || status != "PROCESSING" {
			t.Fatalf("the task is %q, %v, want it to be PROCESSING still", status, err)
		}
		shop.expireClaims(t)
		i := w.Start(t)
		shop.relayed(t)
		shop.check(t, w)
		if n := i.Metric(t, `inboxd_messages_duplicate_total{body="same",source="orders"}`); n != 1 {
			t.Errorf("%v duplicates, want 1", n)
		}
	})
}
