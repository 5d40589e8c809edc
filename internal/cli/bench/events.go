package bench

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"
)

// The objects of the generated events. They have the fields of Stripe's objects; eventGenerator.fill replaces the
// words that begin with $.
var (
	//go:embed events/charge.json
	chargeTemplate string
	//go:embed events/payment_intent.json
	paymentTemplate string
	//go:embed events/invoice.json
	invoiceTemplate string
	//go:embed events/line.json
	lineTemplate string
	//go:embed events/subscription.json
	subscriptionTemplate string
)

const (
	eventTemplate = `{"id": %q, "object": "event", "api_version": "2025-08-27.basil", "created": "$time",
"data": {"object": %s}, "livemode": true, "pending_webhooks": 1,
"request": {"id": "req_$id", "idempotency_key": "$id"}, "type": %q}`

	addressTemplate = `{"city": "$word", "country": "DE", "line1": "$word $word 12", "line2": null,
"postal_code": "$number", "state": null}`
)

// eventGenerator generates events with the shape, size and compressibility of a payment provider's: indented JSON of 2
// to 8 KB with random ids, names and amounts.
type eventGenerator struct {
	object string // the id of the latest event's object, which determines its ordering key
	oneKey bool   // all events are updates of one object
	perKey int    // unless 0, each object has this number of updates in a row
	count  int    // of the events so far

	subscriptions bool // each subscription has the events of subscriptionTypes, without a swap
}

var subscriptionTypes = []string{"created", "updated", "updated", "deleted"}

// openSubscriptions is the distance between a subscription's events, so that concurrent requests can't swap them.
const openSubscriptions = 2000

// next returns an event with the given id. About one in a hundred has the ordering key of the event before it.
func (g *eventGenerator) next(id string) ([]byte, error) {
	var eventType, template string
	switch n := rand.IntN(100); {
	case g.subscriptions:
		round := g.count / openSubscriptions
		eventType = "customer.subscription." + subscriptionTypes[round%len(subscriptionTypes)]
		template = subscriptionTemplate
		g.object = fmt.Sprint("sub_", round/len(subscriptionTypes), "_", g.count%openSubscriptions)
	case g.oneKey:
		eventType = "charge.updated"
		template = chargeTemplate
		g.object = "ch_1"
	case g.perKey > 0:
		eventType = "charge.updated"
		template = chargeTemplate
		g.object = fmt.Sprint("ch_", g.count/g.perKey)
	case n < 3 && strings.HasPrefix(g.object, "ch_"):
		eventType, template = "charge.updated", chargeTemplate
	case n < 45:
		eventType = "charge.succeeded"
		template = chargeTemplate
		g.object = "ch_" + randomID()
	case n < 70:
		eventType = "payment_intent.succeeded"
		template = paymentTemplate
		g.object = "pi_" + randomID()
	default:
		eventType = "invoice.paid"
		template = invoiceTemplate
		g.object = "in_" + randomID()
	}
	g.count++

	event := fmt.Sprintf(eventTemplate, id, template, eventType)
	if g.subscriptions { // the first time is the event's, and random ones would be swaps
		event = strings.Replace(event, `"$time"`, strconv.FormatInt(time.Now().Unix(), 10), 1)
	}

	var filled, indented bytes.Buffer
	g.fill(&filled, event)
	if err := json.Indent(&indented, filled.Bytes(), "", "  "); err != nil {
		return nil, fmt.Errorf("generate an event of the type %s: %w", eventType, err)
	}
	return indented.Bytes(), nil
}

// fill writes the template to out, with a new value for each placeholder.
func (g *eventGenerator) fill(out *bytes.Buffer, template string) {
	for {
		before, rest, found := strings.Cut(template, "$")
		out.WriteString(before)
		if !found {
			return
		}
		template = strings.TrimLeft(rest, lowerCase)
		switch name := rest[:len(rest)-len(template)]; name {
		case "object":
			out.WriteString(g.object)
		case "id":
			out.WriteString(randomID())
		case "word":
			out.WriteString(randomText(lowerCase, 4+rand.IntN(6)))
		case "number":
			out.WriteString(randomText(digits, 6))
		default: // the value is no string, so it replaces the quotation marks too
			out.Truncate(out.Len() - 1)
			template = template[1:]
			g.fill(out, jsonValue(name))
		}
	}
}

func jsonValue(placeholder string) string {
	switch placeholder {
	case "amount":
		return strconv.Itoa(rand.IntN(50_000))
	case "time":
		return strconv.FormatInt(time.Now().Unix()-rand.Int64N(60), 10)
	case "address":
		return addressTemplate
	case "lines":
		return strings.Repeat(lineTemplate+",", rand.IntN(3)) + lineTemplate
	}
	return "" // not JSON, so next reports it
}

const (
	digits    = "0123456789"
	lowerCase = "abcdefghijklmnopqrstuvwxyz"
)

func randomID() string { return randomText(digits+lowerCase+"ABCDEFGHIJKLMNOPQRSTUVWXYZ", 24) }

func randomText(alphabet string, length int) string {
	text := make([]byte, length)
	for i := range text {
		text[i] = alphabet[rand.IntN(len(alphabet))]
	}
	return string(text)
}
