//go:build services

package services_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

const oneOrder = `CREATE TABLE orders AS SELECT 17 AS id, cast('NEW' AS char(4)) AS status`

// The manual's code for each language commits its event, with the body intact.
func TestInserts(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(t *testing.T, d driver, db *database, shell rig.Developer) {
		db.create(t, "outbox")
		db.exec(t, oneOrder)
		kind := d.language
		if d.server != postgres {
			kind += " mysql"
		}
		code := block(t, outboxPage, kind)
		shell = shell.With("EVENT_FILE=" + rig.TempFile(t, toJSON(t, large)))
		shell.Expect(t, 0, d.command+" "+program(t, "insert"+d.extension, code))

		db.want(t, `SELECT count(*) FROM outbox_task WHERE message_type = 'order.paid' AND ordering_key = 'order-17'`, "1")
		wantLarge(t, db.value(t, `SELECT body FROM outbox_task`))
		if strings.Contains(code, "UPDATE orders") {
			db.want(t, `SELECT status FROM orders`, "PAID")
		}
	})
}

// In a session at +09:00, now() delays an event by nine hours. The default and the manual's expression don't.
func TestDelayInMySQL(t *testing.T) {
	t.Parallel()
	for _, server := range []string{mysql, mariadb} {
		t.Run(server, func(t *testing.T) {
			db := newDatabase(t, server)
			db.create(t, "outbox")
			db.SetMaxOpenConns(1)
			db.exec(t, `SET time_zone = '+09:00'`)
			advised := inline(t, outboxPage, `\S+ \+ INTERVAL 5 MINUTE`)
			for value, minutes := range map[string]string{"now(6)": "540", "DEFAULT": "0", advised: "5"} {
				db.exec(t, `INSERT INTO outbox_task (body, next_retry_time) VALUES ('', `+value+`)`)
				db.want(t, `SELECT timestampdiff(MINUTE, created_at, next_retry_time) FROM outbox_task ORDER BY id DESC`, minutes)
			}
		})
	}
}

// With the manual's setting and seed, a database that Active Record builds from its dump has a working outbox.
func TestRails(t *testing.T) {
	t.Parallel()
	original := newDatabase(t, postgres)
	loaded := newDatabase(t, postgres)
	original.create(t, "outbox")
	original.create(t, "receiver")
	script := program(t, "rails.rb", block(t, outboxPage, "ruby"), block(t, outboxPage, "ruby seeds"))
	newShell(t, root).With(original.variables()...).With("COPY_URL="+loaded.url.String()).Expect(t, 0, "ruby "+script)

	loaded.want(t, `SELECT count(*) FROM outbox_relay`, "1")
	loaded.exec(t, block(t, outboxPage, "sql"))
	world := rig.NewWorld(t)
	rig.RegisterOutbox(t, world.Start(t), "orders", loaded.url.String())
	rig.Eventually(t, "the event is relayed", func() bool {
		return loaded.value(t, `SELECT status FROM outbox_task`) == "SUCCESS"
	})
}
