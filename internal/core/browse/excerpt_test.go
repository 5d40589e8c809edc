package browse_test

import (
	"context"
	"encoding/base64"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
)

func TestExcerpts(t *testing.T) {
	t.Parallel()
	headers := inbox.NewHeaders(inbox.Notes{Query: "cart=c-9"},
		map[string][]string{"X-Order": {"No. 77"}, "X-Token": {"secret-123"}}, func(string) bool { return true })
	reader := browse.Reader{Source: func(context.Context, int64) (*inbox.Source, error) { return nil, inbox.ErrNotFound }}
	wrapped := base64.StdEncoding.EncodeToString([]byte(`{"to":"ada@example.com"}`))
	for _, tt := range []struct{ name, text, body, want string }{
		{"one line of indented JSON", "123", "{\n  \"order_id\": \"123\",\n  \"a\": 1\n}", `body "order_id": "[123]",`},
		{"case and white space", `"SKU":"a"`, `{"sku": "A"}`, `body {["sku": "A"]}`},
		{"an escape", "josé", `{"name":"Jos\u00e9"}`, `body {"name":"[Jos\u00e9]"}`},
		{"below base64", "ada@example", `{"data":"` + wrapped + `"}`, `body {"to":"[ada@example].com"}`},
		{
			"whole characters", "123", strings.Repeat("€", 20) + "123\xff\x00" + strings.Repeat("€", 20),
			"body …" + strings.Repeat("€", 13) + "[123]\uFFFD " + strings.Repeat("€", 12) + "…",
		},
		{"across the parts of a large body", "order 123", strings.Repeat("\n", 64<<10-3) + "order 123", "body [order 123]"},
		{"a header", "no. 77", "", "header X-Order: [No. 77]"},
		{"the query", "c-9", "", "query cart=[c-9]"},
		{"not the secret header", "secret", "no secret", "body no [secret]"},
	} {
		search := reader.NewMatcher(tt.text, "", false)
		kept := map[int64]browse.Excerpt{}
		search.KeepExcerpts(kept)
		m := &inbox.Message{ID: 1, Headers: headers, Body: []byte(tt.body)}
		if _, err := search.Find()(t.Context(), m, nil); err != nil {
			t.Fatal(err)
		}
		if e := kept[1]; e.In+" "+e.Before+"["+e.Text+"]"+e.After != tt.want {
			t.Errorf("%s: the excerpt is %q, want %q", tt.name, e, tt.want)
		}
	}
}
