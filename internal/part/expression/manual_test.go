package expression_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// manualTable is a table in the manual.
type manualTable struct {
	before string     // the paragraph before it
	rows   [][]string // the first code span of each cell, or ""
}

var codeSpan = regexp.MustCompile("`([^`]*)`")

// manualTables returns the tables of a page that have this head.
func manualTables(t *testing.T, page, head string) (tables []manualTable) {
	t.Helper()
	text, err := os.ReadFile("../../../docs/" + page)
	if err != nil {
		t.Fatal(err)
	}
	blocks := strings.Split(string(text), "\n\n")
	for i, block := range blocks {
		if !strings.HasPrefix(block, head+"\n") {
			continue
		}
		table := manualTable{before: blocks[i-1]}
		for _, line := range strings.Split(strings.TrimSpace(block), "\n")[2:] {
			var row []string
			for cell := range strings.SplitSeq(line, " | ") {
				row = append(row, strings.Trim(codeSpan.FindString(cell), "`"))
			}
			table.rows = append(table.rows, row)
		}
		tables = append(tables, table)
	}
	if len(tables) == 0 {
		t.Fatalf("%s has no table %s", page, head)
	}
	return tables
}

// TestManualExpressions runs each example on a message that it selects, and on others that it must decline.
func TestManualExpressions(t *testing.T) {
	t.Parallel()
	payment := func(amount int, currency string) *inbox.Message {
		return withBody(fmt.Sprintf(`{"data": {"object": {"amount": %d, "currency": %q}}}`, amount, currency))
	}
	fromShop := func(name string) *inbox.Message {
		return &inbox.Message{Headers: inbox.Headers(nil).Append("X-Shopify-Shop-Domain", name+".myshopify.com")}
	}
	inTestMode := func(messageType string) *inbox.Message {
		return &inbox.Message{MessageType: messageType, Body: []byte(`{"livemode": false}`)}
	}
	plan := func(id string) *inbox.Message {
		return withBody("bt_payload=" + strings.ReplaceAll(encoded("<notification><subject><subscription><plan-id>"+id+
			"</plan-id></subscription></subject></notification>"), "+", "%2B"))
	}
	withQuery := func(query string) *inbox.Message {
		return &inbox.Message{Headers: inbox.NewHeaders(inbox.Notes{Query: query}, nil, nil)}
	}
	messages := [][]*inbox.Message{
		{payment(10000, "eur"), payment(9999, "eur"), payment(10000, "jpy")},
		{
			withBody(`{"customer": {"country": "FR"}}`), withBody(`{"customer": {"country": "DE"}}`),
			withBody(`{"customer": null}`), withBody(`{"customer": {}}`), withBody(`{}`),
		},
		{withBody(`{"lines": [{"sku": "A"}, {"sku": "GIFT-1"}]}`), withBody(`{"lines": [{"sku": "A"}]}`)},
		{fromShop("berlin"), fromShop("paris")},
		{inTestMode("charge.refunded"), inTestMode("charge.failed")},
		{withBody("MessageStatus=failed"), withBody("MessageStatus=sent")},
		{withBody("total_amount=19.99"), withBody("total_amount=19.98")},
		{plan("monthly"), plan("yearly")},
		{withQuery("topic=payment"), withQuery("topic=order"), withQuery("")},
	}
	rows := manualTables(t, "subscriptions.md", "| expression | the handler gets |")[0].rows
	if len(rows) != len(messages) {
		t.Fatalf("the manual has %d examples, and the test has messages for %d", len(rows), len(messages))
	}
	for i, row := range rows {
		for n, m := range messages[i] {
			if got := answer(t, &inbox.Source{Provider: "braintree"}, m, row[0]); got != (inbox.Answer{Yes: n == 0}) {
				t.Errorf("%s on message %d: %+v, want %t", row[0], n, got, n == 0)
			}
		}
	}
}

// TestManualResults runs the examples that state their result, on the body that the text before them ends with.
func TestManualResults(t *testing.T) {
	t.Parallel()
	for _, table := range manualTables(t, "subscriptions.md", "| example | result |") {
		spans := codeSpan.FindAllStringSubmatch(table.before, -1)
		for _, row := range table.rows {
			wantValue(t, shop, withBody(spans[len(spans)-1][1]), row[0], row[1])
		}
	}
}

func TestManualProviders(t *testing.T) {
	t.Parallel()
	apple := fmt.Sprintf(`{"signedPayload": %q}`, jws(fmt.Sprintf(
		`{"data": {"signedTransactionInfo": %q, "signedRenewalInfo": %q}}`,
		jws(`{"productId": "pro"}`), jws(`{"autoRenewStatus": 1}`))))
	want := []string{`"pro"`, `1`, `"1001"`, `"SIGN"`, `"80"`}
	for i, row := range manualTables(t, "subscriptions.md", "| provider | a field of its event |")[0].rows {
		source, m := sample(t, row[0], map[string]string{"sf-express": "url-token-xml"}[row[0]])
		if row[0] == "apple-app-store" {
			m = withBody(apple) // the sample has no transaction
		}
		wantValue(t, source, m, row[1], want[i])
	}
}

func TestManualTransforms(t *testing.T) {
	t.Parallel()
	m := withBody(`{"data": 1, "address": null, "customer": {}, "total": 10001, "number": 7, "tags": ["a"],
		"lines": [{"sku": "A", "quantity": 1}, {"sku": "B", "quantity": 0}], "note": "short", "price": "19.99",
		"amount": 1990, "currency": "eur", "grams": 1500, "created": 0}`)
	want := []string{
		`{"data":1,"type":""}`, `{"address":null,"amount":1990,`, `{"city":"unknown"}`, `[{}]`, `{"size":"large"}`,
		`[{"sku":"A"}]`, `{"tags":["a","shop"],"text":"Order 7"}`, "", `"short"`, `{"cents":1999,"total":"19.90"}`,
		`{"kg":1.5}`, `{"at":"1970-01-01T00:00:00Z"}`,
	}
	for i, row := range manualTables(t, "transforms.md", "| to | write |")[0].rows {
		if want[i] == "" {
			continue // a list of functions, which TestTransform covers
		}
		if got, err := transform(t, shop, m, "["+row[1]+"]"); !strings.Contains(got, want[i]) {
			t.Errorf("%s = %s, %v, want %s", row[1], got, err, want[i])
		}
	}
}
