//go:build behavior

package behavior

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// The script asserts nothing: the old version says what is right. It goes on if a version lacks a command.

const (
	stripeSecret = "whsec_b2c7f0a9d41e4c6f8a35d9e07b1c2f64"
	allSources   = " --source shop,forms,kafka,rabbit,nats"
)

// alertURLs has the path of each alert format's service.
var alertURLs = map[string]string{
	"slack": "/slack/T1/B2/c3d4", "teams": "/teams/w1?sig=e5f6", "discord": "/discord/1/g7h8",
	"pagerduty": "/pagerduty/v2/enqueue?routing_key=0123456789abcdef0123456789abcdef",
}

// setUp stores what an installation has before an upgrade.
func setUp(r *run) {
	r.variables["KEY"] = strings.TrimSpace(r.exit("secrets key").text)
	r.exit("migrate up")
	token := func(flags string) string { return strings.TrimSpace(r.exit("tokens create " + flags).text) }
	r.variables["TOKEN"], r.variables["READER"] = token("admin --role admin"), token("reader --role read")
	r.variables["TEAM"] = token("team --role admin --source shop --handler app")
	r.serve("--roles admin")
	register(r)
	r.variables["WORKER"] = token("worker --pull worker")
	r.stop()
}

func register(r *run) {
	r.file("stripe-secret", stripeSecret)
	r.file("app.json", `{"bearer": "a1b2c3", "headers": [{"name": "X-Team", "value": "payments"}]}`)
	for _, source := range []string{
		"shop --provider stripe --secret-file stripe-secret",
		`forms --provider none --no-path-token ` +
			`--settings {"message_id":["{header:X-Request-Id}"],"ordering_key":"{header:X-Shop}"}`,
		"kafka --provider queue --queue kafka://$KAFKA?topic=in&group=inboxd",
		"nats --provider queue --queue nats://$NATS?stream=in --credentials-file nats.json",
		"rabbit --provider queue --queue amqp://$RABBIT/?queue=${PREFIX}in --credentials-file rabbit.json",
		"shared --provider queue --queue amqp://$RABBIT/?queue=${PREFIX}shared --credentials-file rabbit.json",
	} {
		r.create("source", source)
	}
	handlers := []string{
		"app --to http://$HANDLERS/app?key=k9 --credentials-file app.json --ordering key" + allSources,
		"function --to func:books" + allSources,
		"kafka --to kafka://$KAFKA?topic=out" + allSources,
		"nats --to nats://$NATS?subject=out --credentials-file nats.json" + allSources,
		"rabbit --to amqp://$RABBIT/?routing_key=${PREFIX}out --credentials-file rabbit.json" + allSources,
		"refusing --to http://$HANDLERS/refusing --source shop --type charge.failed --permanent-status 422",
		"large --to http://$HANDLERS/large --source shop --expression body.data.object.amount>1000",
		`slim --to http://$HANDLERS/slim --source shop --transform {"charge":body.data.object.id}`,
		"worker --pull --source shop --timeout 10m",
		"notices --to http://$HANDLERS/notices --source inboxd --type delivery.parked",
	}
	_, pay := r.create("source", `pay --provider none --no-path-token --keep-path --settings {"message_id":["{json:id}"],`+
		`"ordering_key":"{json:order}","event_time":{"from":"{json:at}","unit":"s"}}`)
	if pay.status == 0 {
		handlers = append(handlers,
			"till --to http://$HANDLERS/till --source pay --as-provider --check-answer",
			"stock --to http://$HANDLERS/stock --source pay --ordering key --late hold")
	}
	for _, format := range []string{"discord", "pagerduty", "slack", "teams"} {
		r.file(format, "http://$HANDLERS"+alertURLs[format])
		handlers = append(handlers, format+" --source inboxd --type delivery.parked --format "+format+" --to-file "+format)
	}
	for _, handler := range handlers {
		// The releases have different defaults, and those would hide every other difference in the later steps.
		handler += " --pass-rejected=false --keep-answers=false"
		if !strings.Contains(handler, "--ordering") {
			handler += " --ordering none"
		}
		name, created := r.create("handler", handler)
		r.variables["SECRET_"+name] = created.get("secret")
	}
}

// operate uses the installation.
func operate(r *run) {
	r.exit("migrate up")
	r.serve("")
	sendMessages(r)
	pull(r)
	awaitAlerts(r)
	inspect(r)
	repair(r)
	if r.peek("/sources/pay").status == http.StatusOK {
		sendPayments(r)
		replayLate(r)
	}
	for _, name := range []string{"app", "refusing", "large", "slim", "till", "stock"} {
		r.received(name, r.handlers.at(name))
	}
	r.received("kafka", r.brokers.fromKafka())
	r.received("nats", r.brokers.fromNATS())
	r.received("rabbit", r.brokers.fromRabbit())
	r.functionCalls()
	configure(r)
	makeMistakes(r)
	r.stop()
	r.exit("check")
	for _, route := range []string{"/", "/debug/pprof/", "/metrics"} {
		r.exit("own-route " + route)
	}
}

func postStripe(r *run, name, secret, id, kind string, amount int) {
	body := fmt.Sprintf(`{"id": %q, "object": "event", "type": %q, "created": 1760000000, "livemode": false, `+
		`"data": {"object": {"id": "ch_%d", "object": "charge", "amount": %[3]d}}}`, id, kind, amount)
	now := time.Now().Unix()
	mac := hmac.New(sha256.New, []byte(secret))
	fmt.Fprintf(mac, "%d.%s", now, body)
	r.http("webhook "+name, http.MethodPost, "http://$PUBLIC/in/shop", body, "Content-Type", "application/json",
		"Stripe-Signature", fmt.Sprintf("t=%d,v1=%x", now, mac.Sum(nil)), "User-Agent", "Stripe/1.0")
}

func sendMessages(r *run) {
	postStripe(r, "new", stripeSecret, "evt_1", "charge.captured", 500)
	postStripe(r, "duplicate", stripeSecret, "evt_1", "charge.captured", 500)
	postStripe(r, "large", stripeSecret, "evt_2", "charge.captured", 5000)
	postStripe(r, "refused by a handler", stripeSecret, "evt_3", "charge.failed", 700)
	postStripe(r, "with another secret", "whsec_other", "evt_4", "charge.captured", 500)
	r.http("webhook form", http.MethodPost, "http://$PUBLIC/in/forms", "name=J%C3%BCrgen&total=5",
		"Content-Type", "application/x-www-form-urlencoded", "X-Request-Id", "f1", "X-Shop", "north",
		"Idempotency-Key", "i1", "Webhook-Id", "theirs", "Cookie", "a=b")
	r.http("webhook without a type", http.MethodPost, "http://$PUBLIC/in/forms?page=2", `{"a": 1}`, "X-Request-Id", "f2")
	r.http("webhook without an id", http.MethodPost, "http://$PUBLIC/in/forms", "text", "Content-Type", "text/plain")
	r.http("webhook for no source", http.MethodPost, "http://$PUBLIC/in/nobody", "{}")
	r.http("webhook with DELETE", http.MethodDelete, "http://$PUBLIC/in/shop", "")

	r.brokers.produce()
	hasMessages := func(source string) bool { return len(r.peek("/messages?source="+source).items()) > 0 }
	for _, source := range []string{"kafka", "nats", "rabbit"} {
		r.await(source+" has its message", func() bool { return hasMessages(source) })
	}
	r.await("the shared queue is read, or its source reports the other consumer", func() bool {
		return hasMessages("shared") || strings.Contains(r.peek("/sources/shared").text, "another consumer")
	})
	r.facts.add("a quorum queue with another consumer is read", hasMessages("shared"))
	awaitDeliveries(r)
}

// awaitDeliveries waits until only the pull handler has work left.
func awaitDeliveries(r *run) {
	r.await("all deliveries are finished or parked", func() bool {
		list := r.peek("/deliveries?limit=200")
		return list.status == http.StatusOK && !slices.ContainsFunc(list.items(), func(d result) bool {
			return d.get("handler") != "worker" &&
				!slices.Contains([]string{"DONE", "DISCARDED", "MANUAL_REQUIRED"}, d.get("status"))
		})
	})
}

func pull(r *run) {
	var deliveries []delivery
	var claims []string
	pulled, _ := r.request(http.MethodPost, "http://$ADMIN/api/v1/handlers/worker/pull", `{"max": 10, "wait": "1m"}`,
		"Authorization", "Bearer $WORKER", "Content-Type", "application/json")
	r.facts.add("pull status", pulled.status)
	r.facts.add("pull lease_seconds", pulled.at("lease_seconds"))
	for _, item := range pulled.items() {
		header := http.Header{}
		for i := 0; item.at(fmt.Sprint("headers.", i)) != nil; i++ {
			name := item.get(fmt.Sprintf("headers.%d.name", i))
			header[name] = append(header[name], item.get(fmt.Sprintf("headers.%d.value", i)))
		}
		body, _ := base64.StdEncoding.DecodeString(item.get("body_base64"))
		d := fromHTTP(header, body)
		d.more, _ = item.value.(map[string]any)
		delete(d.more, "headers")
		deliveries = append(deliveries, d)
		claims = append(claims, fmt.Sprintf(`{"id": %q, "claim_token": %q`, item.get("id"), item.get("claim_token")))
	}
	r.received("worker", deliveries)
	items := func(end string) string { return `{"items": [` + strings.Join(claims, end+", ") + end + `]}` }
	r.apiAs("$WORKER", "POST /handlers/worker/extend", items("}"))
	r.apiAs("$WORKER", "POST /handlers/worker/results", items(`, "result": "perhaps"}`))
	r.apiAs("$WORKER", "POST /handlers/worker/results", items(`, "result": "done"}`))
	r.apiAs("$WORKER", "POST /handlers/worker/extend", items("}"))
	r.apiAs("$WORKER", "GET /messages", "")
}

// awaitAlerts records the notice about the parked delivery, in each format.
func awaitAlerts(r *run) {
	for _, name := range []string{"notices", "discord", "pagerduty", "slack", "teams"} {
		if r.peek("/handlers/"+name).status == http.StatusNotFound {
			continue
		}
		r.await(name+" gets the notice", func() bool { return len(r.handlers.at(name)) > 0 })
		d := r.handlers.at(name)[0]
		r.facts.add("alert "+name+" request", d.more["request"])
		r.facts.add("alert "+name+" body", decode(r.general(d.body)))
		for header := range d.header {
			r.facts.add("alert "+name+" has the header "+header, true)
		}
	}
	awaitDeliveries(r)
}

func inspect(r *run) {
	r.variables["MESSAGE"] = r.peek("/messages?source=shop&message_id=evt_3").get("items.0.id")
	r.variables["PARKED"] = r.peek("/deliveries?handler=refusing").get("items.0.id")
	r.await("the refused webhook is in quarantine", func() bool {
		r.variables["REFUSED"] = r.peek("/quarantine?source=shop").get("items.0.id")
		return r.variables["REFUSED"] != ""
	})
	for _, path := range []string{
		"/sources", "/sources/shop/secrets", "/handlers", "/handlers/app/secrets", "/handlers/app/blocked",
		"/messages?source=shop", "/messages?source=forms", "/messages?source=shop&type=charge.f*&limit=1",
		"/messages/$MESSAGE", "/deliveries?handler=app&source=shop", "/deliveries/$PARKED", "/parked",
		"/attempts?handler=refusing", "/outcomes?handler=large", "/lookup?key=evt_2", "/quarantine/$REFUSED", "/export",
		"/session", "/listeners", "/jobs", "/erasures", "/messages?source=shop&status=failed,parked",
		"/deliveries?handler=refusing&status=manual_required",
	} {
		r.api("GET "+path, "")
	}
	for _, line := range []string{
		"sources get shop", "handlers get app", "messages list --source shop", "messages get $MESSAGE", "parked list",
		"deliveries get $PARKED", "handlers ping large", "handlers ping refusing", "handlers ping kafka",
		"messages list --source shop --failed",
	} {
		r.cli(line + " --json")
	}
	body := r.exit("messages get $MESSAGE --body")
	r.facts.add(body.step+" output", body.text)
	for _, line := range []string{
		"version", "doctor", "stats", "system", "audit", "export", "providers list", "tokens list", "migrate status",
		"quarantine list", "lookup evt_1", "lookup nothing", "messages timeline $MESSAGE", "deliveries request $PARKED",
	} {
		r.exit(line)
	}
	for _, path := range []string{"/healthz", "/metrics"} {
		r.http("GET "+path, http.MethodGet, "http://$ADMIN"+path, "")
		r.http("GET "+path+" through a proxy", http.MethodGet, "http://$ADMIN"+path, "", "X-Forwarded-For", "192.0.2.1")
	}
}

func repair(r *run) {
	// These print a delivery that may or may not be claimed yet.
	for _, line := range []string{"replay $MESSAGE --to-handler app --reason test", "parked retry $PARKED"} {
		r.exit(line)
		awaitDeliveries(r)
	}
	for _, line := range []string{
		"parked retry --handler refusing --dry-run",
		"deliveries done --handler refusing --dry-run",
		"deliveries discard --handler refusing --waiting --dry-run",
		"replay --handler app --out-of-order --dry-run",
		"parked discard $PARKED --reason test",
		"parked retry $PARKED",
		"quarantine verify $REFUSED",
		"messages erase $MESSAGE --reason test --yes",
		"replay $MESSAGE --to-handler app --reason test",
	} {
		r.cli(line + " --json")
	}
	awaitDeliveries(r)
	r.api("GET /messages/$MESSAGE", "")
	r.api("DELETE /quarantine/$REFUSED", "")
}

// sendPayments sends events with further paths. The last one is late, so the handler stock parks it.
func sendPayments(r *run) {
	for _, payment := range []struct {
		path string
		at   int
	}{
		{"order:17", 1760000010},
		{"Pedido%2018/caf%C3%A9", 1760000020},
		{"a%2Fb", 1760000030}, // a segment can't contain a slash
		{"P19", 1760000000},
	} {
		body := fmt.Sprintf(`{"id": "p%d", "order": 57, "at": %[1]d}`, payment.at)
		r.http("webhook with the path "+payment.path, http.MethodPost, "http://$PUBLIC/in/pay/"+payment.path, body,
			"Content-Type", "application/json")
		awaitDeliveries(r)
	}
}

// replayLate records which replays include the late event, and then sends it.
func replayLate(r *run) {
	r.variables["LATE"] = r.peek("/messages?source=pay&message_id=p1760000000").get("items.0.id")
	r.api("POST /messages/$LATE/replay", `{"failed": true, "dry_run": true}`)
	for _, filter := range []string{`"source": "pay"`, `"handler": "stock"`} {
		r.api("POST /jobs", `{"action": "replay", "dry_run": true, "filter": {"status": "parked", `+filter+`}}`)
	}
	for _, flags := range []string{"--source pay", "--handler stock", "--last-error-class late"} {
		r.cli("replay --failed --dry-run --json " + flags)
	}

	r.exit("replay --failed $LATE")
	awaitDeliveries(r)
}

func configure(r *run) {
	r.api("POST /sources", `{"name": "code", "provider": "github", "secrets": ["7d1f0c9b4e2a48d6b3f5"]}`)
	r.api("PATCH /sources/code", `{"rate_limit": 10, "enabled": false}`)
	r.api("POST /handlers", `{"name": "ci", "url": "http://$HANDLERS/ci", "sources": ["code"], "message_types": ["*"]}`)
	r.api("PATCH /handlers/ci", `{"concurrency": 3, "timeout": "5s"}`)
	r.api("POST /handlers/ci/pause", "{}")
	r.api("POST /handlers/ci/resume", "{}")
	r.api("POST /handlers/ci/secrets/rotate", "{}")
	r.api("POST /tokens", `{"name": "script", "role": "operate"}`)
	r.api("DELETE /tokens/script", "")
	r.api("DELETE /handlers/ci", "")
	r.api("DELETE /sources/code", "")
	r.cli("connect stripe --to http://$HANDLERS/stripe --secret-file stripe-secret --dry-run --json")
	r.exit("doctor --production")

	r.file("export.yaml", r.exit("export").text)
	r.exit("apply export.yaml --dry-run")
	r.file("team.yaml", `handlers: [{name: tax, url: "http://$HANDLERS/tax", sources: [shop], keep_answers: false}]`)
	for _, flags := range []string{"--dry-run", "", "--dry-run"} {
		r.cli("apply team.yaml --owner finance --json " + flags)
	}
	r.file("quoted.yaml", `handlers: [{name: tax, url: "http://$HANDLERS/tax", sources: [shop], keep_answers: "true"}]`)
	r.cli("apply quoted.yaml --owner finance --json --dry-run")
	r.cli("handlers change tax --max-retry-count 3 --json")
	r.exit("handlers delete tax")
	r.exit("tokens revoke reader")
	r.apiAs("$READER", "GET /session", "")
}

func makeMistakes(r *run) {
	for _, line := range []string{
		"nonsense", "sources create", "sources get nobody", "sources create shop --provider none",
		"sources create other --provider nobody", "handlers change app --concurrency 0", "messages get 999",
		"sources list --token wrong", "handlers get slim --token $TEAM", "parked discard",
		"tokens create admin", "tokens create late --expires never",
	} {
		r.exit(line)
	}
	r.api("GET /nothing", "")
	r.api("GET /sources/nobody", "")
	r.api("GET /messages?limit=0", "")
	r.api("POST /sources", `{"name": "shop", "provider": "none"}`)
	r.api("POST /sources", `{"name": "Bad Name", "provider": "none"}`)
	r.api("POST /handlers", `{`)
	r.api("PATCH /handlers/app", `{"url": "ftp://$HANDLERS"}`)
	r.apiAs("wrong", "GET /sources", "")
	r.apiAs("$TEAM", "GET /sources", "")
	r.apiAs("$TEAM", "GET /handlers/slim", "")
}
