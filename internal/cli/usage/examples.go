package usage

import (
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
)

// examples maps each command to the command lines that its help shows. A test parses every example, and checks that
// every command has one.
var examples = map[string][]string{
	"dev":            {"inboxd dev"},
	"setup":          {"inboxd setup --database-url postgres://inboxd@db/inboxd --public-url https://hooks.example.com"},
	"serve":          {"inboxd serve --migrate --public-url https://hooks.example.com"},
	"migrate up":     {"inboxd migrate up"},
	"migrate status": {"inboxd migrate status"},
	"copy hold":      {"inboxd copy hold --database-url postgres://db2/drill"},
	"copy lift":      {"inboxd copy lift --database-url postgres://db2/staging"},
	"check":          {"inboxd check"},

	"connect": {"inboxd connect stripe --to https://shop.example/webhooks/stripe --secret-file -"},

	"sources list": {"inboxd sources list"},
	"sources get":  {"inboxd sources get shop"},
	"sources create": {
		"inboxd sources create shop --provider stripe --secret-file secret.txt",
		"inboxd sources create mock --provider stripe --mock    # to test with inboxd send",
	},
	"sources change":         {"inboxd sources change shop --silent-after 24h"},
	"sources delete":         {"inboxd sources delete shop"},
	"sources test":           {"inboxd sources test shop --type charge.refunded"},
	"sources index":          {"inboxd sources index shop"},
	"sources unregistered":   {"inboxd sources unregistered"},
	"sources secrets list":   {"inboxd sources secrets list shop"},
	"sources secrets add":    {"inboxd sources secrets add shop --secret-file secret.txt"},
	"sources secrets rotate": {"inboxd sources secrets rotate shop --secret-file secret.txt --overlap 24h"},
	"sources secrets retire": {"inboxd sources secrets retire shop 8f14e45f    # an ID from sources secrets list"},
	"sources tasks list":     {"inboxd sources tasks list orders"},
	"sources tasks retry":    {"inboxd sources tasks retry orders --all"},
	"sources tasks discard":  {"inboxd sources tasks discard orders 17 --reason 'order was cancelled'"},

	"handlers list": {"inboxd handlers list"},
	"handlers get":  {"inboxd handlers get books"},
	"handlers create": {
		"inboxd handlers create books --to https://books.example.com/events --source shop --type 'payment_intent.*'",
		"inboxd handlers create tax --to https://tax.example.com/events --source shop --since 7d",
	},
	"handlers change":         {"inboxd handlers change books --concurrency 20 --timeout 1m"},
	"handlers delete":         {"inboxd handlers delete books"},
	"handlers pause":          {"inboxd handlers pause books --reason 'release 7'"},
	"handlers resume":         {"inboxd handlers resume books"},
	"handlers tenants":        {"inboxd handlers tenants books"},
	"handlers dismiss-order":  {"inboxd handlers dismiss-order books --reason 'corrected by hand'"},
	"handlers release":        {"inboxd handlers release books acme.myshopify.com"},
	"handlers secrets list":   {"inboxd handlers secrets list books"},
	"handlers secrets rotate": {"inboxd handlers secrets rotate books --overlap 24h"},
	"handlers secrets retire": {"inboxd handlers secrets retire books 8f14e45f    # an ID from handlers secrets list"},
	"handlers ping":           {"inboxd handlers ping books"},
	"handlers blocked":        {"inboxd handlers blocked books"},
	"handlers try": {
		"inboxd handlers try 'body.amount >= 10000' --source shop",
		`inboxd handlers try --source shop --transform '{"order": body.data.object.id}'`,
	},

	"apply":    {"inboxd apply inboxd.yaml --dry-run", "inboxd apply -f config/ --prune --owner shop --reason 8f14e45"},
	"validate": {"inboxd validate inboxd.yaml", "inboxd validate config/ --providers-dir sheets/"},
	"export":   {"inboxd export"},
	"schema":   {"inboxd schema", "inboxd schema outbox", "inboxd schema receiver --mysql"},

	"gaps list":    {"inboxd gaps list"},
	"gaps get":     {"inboxd gaps get shop"},
	"gaps check":   {"inboxd gaps check shop --since 3d --dry-run", "inboxd gaps check shop --store"},
	"gaps cancel":  {"inboxd gaps cancel shop 5"},
	"gaps dismiss": {"inboxd gaps dismiss shop --reason 'booked by hand'"},

	"providers list":   {"inboxd providers list"},
	"providers show":   {"inboxd providers show stripe"},
	"providers check":  {"inboxd providers check sheets/erp.yaml"},
	"providers verify": {"inboxd providers verify --providers-dir sheets vectors/erp.json"},
	"login": {
		"inboxd login https://inboxd.example.com",
		"inboxd login https://inboxd.staging.example.com --profile staging --token-file token",
	},
	"logout":        {"inboxd logout --profile staging"},
	"profiles list": {"inboxd profiles list"},
	"profiles use":  {"inboxd profiles use staging"},
	"listen": {
		"inboxd listen 3000",
		"inboxd listen --to http://localhost:3000/hooks --source shop --type 'payment.*' --since 1h",
	},
	"listeners": {"inboxd listeners"},
	"send": {
		"inboxd send shop --type charge.refunded",
		"inboxd send shop --file event.json",
	},

	"messages list": {
		"inboxd messages list --source shop --status FAILED",
		"inboxd messages list --from 2h --expression 'body.data.object.amount > 1000'",
		"inboxd messages list --from 2h --text ada@example.com",
	},
	"messages retry":   {"inboxd messages retry --source shop --text ada@example.com --dry-run"},
	"messages replay":  {"inboxd messages replay --handler books --delivered-from 2h --dry-run"},
	"messages discard": {"inboxd messages discard --type 'customer.*' --to-handler books --dry-run"},
	"messages export": {
		"inboxd messages export --source shop --from 24h",
		"inboxd messages export --format csv --job 12 --field '{json:data.object.amount}'",
	},
	"messages erase": {
		"inboxd messages erase evt_123 --reason 'ticket 4711'",
		"inboxd messages erase --text ada@example.com --dry-run",
		"inboxd messages erase --source shop --expression 'body.customer.id == 191167' --reason 'ticket 4711'",
	},
	"erasures list":     {"inboxd erasures list"},
	"erasures get":      {"inboxd erasures get 3 --wait"},
	"erasures cancel":   {"inboxd erasures cancel 3"},
	"messages get":      {"inboxd messages get evt_123"},
	"messages timeline": {"inboxd messages timeline evt_123"},
	"deliveries list":   {"inboxd deliveries list --handler books --error-class timeout"},
	"deliveries body":   {"inboxd deliveries body 1234.1"},
	"deliveries request": {
		"inboxd deliveries request 1234.1 --to http://localhost:3000/events    # pipe it to sh",
	},
	"deliveries retry": {"inboxd deliveries retry --handler books --pace 50 --wait"},
	"deliveries get":   {"inboxd deliveries get 1234.1    # an ID from deliveries list"},
	"deliveries done":  {"inboxd deliveries done 1234.1 --reason 'entered manually'"},
	"deliveries discard": {
		"inboxd deliveries discard --handler books --type charge.updated --reason 'never needed'",
	},
	"lookup":         {"inboxd lookup order-123", "inboxd lookup order-123 pi_3Nh 1Z999AA10123456784"},
	"tail":           {"inboxd tail --source shop --since 10m"},
	"stats":          {"inboxd stats"},
	"system":         {"inboxd system"},
	"incidents list": {"inboxd incidents list --open", "inboxd incidents list --handler books"},
	"audit":          {"inboxd audit --object books"},

	"doctor":        {"inboxd doctor", "inboxd doctor --production"},
	"parked list":   {"inboxd parked list --handler books"},
	"parked causes": {"inboxd parked causes"},
	"parked retry": {
		"inboxd parked retry --handler books --last-error-class status --last-response-status 500",
		"inboxd parked retry 83.6 --wait",
		"inboxd parked retry --handler books --dry-run",
		"inboxd parked retry --handler books --pace 50",
	},
	"parked done":    {"inboxd parked done --handler books --type invoice.paid --reason 'entered manually'"},
	"parked discard": {"inboxd parked discard --handler books --type invoice.paid --reason 'never needed'"},
	"replay": {
		"inboxd replay --failed --wait",
		"inboxd replay --failed --handler books --pace 50",
		"inboxd replay --failed evt_123",
		"inboxd replay --delivered-from 2h --handler books --dry-run",
		"inboxd replay evt_123 --to-handler books",
	},
	"jobs list":          {"inboxd jobs list --status running"},
	"jobs get":           {"inboxd jobs get 12"},
	"jobs cancel":        {"inboxd jobs cancel 12"},
	"quarantine list":    {"inboxd quarantine list --source shop"},
	"quarantine reasons": {"inboxd quarantine reasons"},
	"quarantine get":     {"inboxd quarantine get 12 --body"},
	"quarantine verify":  {"inboxd quarantine verify --source shop --dry-run"},
	"quarantine delete": {
		"inboxd quarantine delete 12 13",
		"inboxd quarantine delete --source shop --refused-for different_body",
	},

	"tokens create": {
		"inboxd tokens create monitoring --role read --expires 90d",
		"inboxd tokens create me --role admin --database-url postgres://inboxd@localhost/inboxd    # the first token",
	},
	"tokens list":     {"inboxd tokens list"},
	"tokens revoke":   {"inboxd tokens revoke monitoring"},
	"secrets key":     {"export INBOXD_SECRET_KEYS=$(inboxd secrets key)    # back up this key"},
	"secrets rekey":   {"inboxd secrets rekey"},
	"spool status":    {"inboxd spool status --spool file:///var/lib/inboxd/spool"},
	"spool show":      {"inboxd spool show --source shop"},
	"spool retry":     {"inboxd spool retry --reason unreadable", "inboxd spool retry --source shop --accept"},
	"spool adopt":     {"inboxd spool adopt --spool file:///var/lib/inboxd/spool --database-url postgres://db2/inboxd"},
	"spool dismiss":   {"inboxd spool dismiss s3://inboxd-spool/production"},
	"spool discard":   {"inboxd spool discard --source shop --yes"},
	"archive list":    {"inboxd archive list 2026-01"},
	"archive restore": {"inboxd archive restore 2026-01-31 --source shop"},
	"archive replay":  {"inboxd archive replay 2026-01-31 --message evt_123 --to-handler books"},

	"help":       {"inboxd help sources create"},
	"version":    {"inboxd version"},
	"completion": {"source <(inboxd completion bash)"},

	"bench all":     {"inboxd bench all --short"},
	"bench ingest":  {"inboxd bench ingest --compare"},
	"bench deliver": {"inboxd bench deliver"},
	"bench e2e":     {"inboxd bench e2e"},
	"bench spool":   {"inboxd bench spool", "inboxd bench spool --spool 's3://bucket/prefix?region=eu-central-1'"},
	"bench outbox":  {"inboxd bench outbox"},
	"bench queue": {
		"inboxd bench queue --to 'amqp://127.0.0.1/?routing_key=bench' --from 'amqp://127.0.0.1/?queue=bench'",
	},
	"bench lists":    {"inboxd bench lists"},
	"bench order":    {"inboxd bench order"},
	"bench replay":   {"inboxd bench replay"},
	"bench growth":   {"inboxd bench growth"},
	"bench burst":    {"inboxd bench burst"},
	"bench snapshot": {"inboxd bench snapshot"},
	"bench idle":     {"inboxd bench idle"},
}

func examplesOf(node *kong.Node) []string {
	return examples[strings.TrimPrefix(cli.CommandLineOf(node), "inboxd ")]
}
