//go:build services

package services_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// receiverCode puts a receiver together as the manual tells its reader to.
func receiverCode(t *testing.T, d driver) string {
	t.Helper()
	code := block(t, receivingPage, d.language)
	if d.language == "js" {
		if d.server != postgres {
			code, _, _ = strings.Cut(code, "// receive returns")
			code += block(t, receivingPage, "js mysql")
		}
		return code + "\n" + block(t, receivingPage, "js express")
	}
	if d.server != postgres {
		statement := regexp.MustCompile(`INSERT INTO inbox_seen .* DO NOTHING`)
		return statement.ReplaceAllLiteralString(code, block(t, receivingPage, "sql mysql"))
	}
	return code
}

func serveReceiver(t *testing.T, d driver, shell rig.Developer, prefix string) endpoint {
	t.Helper()
	address := rig.FreeAddresses(t, 1)[0]
	secret := newSecret()
	command := d.command
	if d.language == "php" {
		command = "PHP_CLI_SERVER_WORKERS=2 php -S " + address
	}
	file := program(t, "receiver"+d.extension, strings.ReplaceAll(receiverCode(t, d), "stock:", prefix))
	start(t, shell.With("PORT="+portOf(address), "SECRET="+secret), command+" "+file).awaitListening(t, address)
	return endpoint{"http://" + address + "/stock", secret}
}

// Each receiver of the manual does its work once. The work counts in the table stock, and then fails if the body is
// "fail".
func TestReceivers(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(t *testing.T, d driver, db *database, shell rig.Developer) {
		db.create(t, "receiver")
		text, cleanUp := "mediumtext", "DELETE FROM inbox_seen .* DAY"
		if d.server == postgres {
			text, cleanUp = "text", "DELETE FROM inbox_seen .* days'"
		}
		db.exec(t, `CREATE TABLE stock (taken int, note `+text+`)`)
		db.exec(t, `INSERT INTO stock VALUES (0, '')`)
		stock := serveReceiver(t, d, shell, "stock:")
		mail := serveReceiver(t, d, shell, "mail:")

		check := func(name string, wantWork int, send func(*testing.T, delivery)) bool {
			return t.Run(name, func(t *testing.T) {
				db.exec(t, `UPDATE stock SET taken = 0`)
				send(t, newDelivery(`"a note"`))
				db.want(t, `SELECT taken FROM stock`, strconv.Itoa(wantWork))
			})
		}
		if !check("one delivery", 1, stock.accepts) {
			return // later cases would wait for work that never begins
		}
		check("refused or ping", 0, func(t *testing.T, m delivery) { stock.ignores(t, m.body) })
		check("another type", 0, func(t *testing.T, m delivery) {
			m.messageType = "order.cancelled"
			stock.accepts(t, m)
		})
		check("repeat", 1, func(t *testing.T, m delivery) {
			stock.accepts(t, m)
			db.exec(t, inline(t, receivingPage, cleanUp))
			stock.accepts(t, m)
		})
		check("replay", 2, func(t *testing.T, m delivery) {
			for _, m.replay = range []int{0, 1, 1, 0} {
				stock.accepts(t, m)
			}
		})
		check("two handlers", 40, func(t *testing.T, m delivery) {
			for range 20 {
				m := newDelivery(m.body)
				stock.accepts(t, m)
				mail.accepts(t, m)
			}
		})
		check("rollback", 1, func(t *testing.T, m delivery) {
			stock.fails(t, delivery{id: m.id, body: `"fail"`})
			db.want(t, `SELECT taken FROM stock`, "0")
			stock.accepts(t, m)
		})
		check("concurrent attempts", 1, func(t *testing.T, m delivery) {
			attempt := func() { stock.accepts(t, m) }
			overlap(t, db, "stock", attempt, attempt)
		})
		check("concurrent attempts of which the first fails", 1, func(t *testing.T, m delivery) {
			failing := delivery{id: m.id, body: `"fail"`}
			overlap(t, db, "stock", func() { stock.fails(t, failing) }, func() { stock.accepts(t, m) })
		})
		check("no content type", 1, func(t *testing.T, m delivery) {
			m.untyped = true
			stock.accepts(t, m)
		})
		check("large awkward body", 1, func(t *testing.T, _ delivery) {
			stock.accepts(t, newDelivery(toJSON(t, large)))
			wantLarge(t, db.value(t, `SELECT note FROM stock`))
		})
	})
}

// wantLarge checks that the JSON is the large text.
func wantLarge(t *testing.T, stored string) {
	t.Helper()
	if got := rig.Read[string](t, []byte(stored)); got != large {
		t.Errorf("stored %.100q with %d bytes, want %.100q with %d", got, len(got), large, len(large))
	}
}

func TestGuardOnState(t *testing.T) {
	t.Parallel()
	db := newDatabase(t, postgres)
	db.exec(t, oneOrder)
	for replay, want := range []int64{1, 0} {
		if got := db.exec(t, block(t, receivingPage, "sql")); got != want {
			t.Errorf("replay %d changes %d orders, want %d", replay, got, want)
		}
	}
}
