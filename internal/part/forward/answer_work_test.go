package forward

import (
	"compress/gzip"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

var longPage = strings.Repeat("<p>Warning: an undefined index in the shop</p>\n", 100<<10/47)

// countingRule refuses every answer, and counts the bytes that it has judged.
type countingRule struct{ judged *int }

func (r countingRule) Judge(_ *providers.ResignRequest, answer []byte) *providers.WrongAnswer {
	*r.judged += len(answer)
	return &providers.WrongAnswer{Got: "a page"}
}

func (countingRule) String() string { return "a success" }

func checkBody(tb testing.TB, rules asprovider.AnswerRules, body io.Reader) {
	tb.Helper()
	resp := &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(body)}
	if wrong, err := checkAnswer(rules, &asprovider.Request{}, resp, func() {}); wrong == nil || err != nil {
		tb.Fatalf("checkAnswer = %v, %v, want a wrong answer", wrong, err)
	}
}

// smallReads returns at most 50 bytes at a time.
type smallReads struct{ io.Reader }

func (r smallReads) Read(to []byte) (int, error) { return r.Reader.Read(to[:min(len(to), 50)]) }

func TestALongAnswerIsJudgedOnce(t *testing.T) {
	t.Parallel()
	for name, body := range map[string]io.Reader{
		"plain":               strings.NewReader(longPage),
		"gzip in small parts": smallReads{strings.NewReader(packed(gzip.NewWriter, longPage))},
	} {
		synctest.Test(t, func(t *testing.T) {
			var judged int
			checkBody(t, asprovider.AnswerRules{countingRule{&judged}}, body)
			if judged > len(longPage)*3/2 {
				t.Errorf("%s: %d bytes were judged for an answer of %d", name, judged, len(longPage))
			}
		})
	}
}

// TestALateSuccessIsSoonNoticed has an answer that never ends, and whose success follows a long page after 8 s.
func TestALateSuccessIsSoonNoticed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		body, app := io.Pipe()
		var succeededAt time.Time
		go func() {
			_, _ = io.WriteString(app, longPage[:8<<10])
			<-time.After(8200 * time.Millisecond)
			succeededAt = time.Now()
			_, _ = io.WriteString(app, "[OK]")
		}()
		_, err := readAnswer(body, func() { _ = app.Close() }, func(part []byte) (bool, int) {
			return strings.HasSuffix(string(part), "[OK]"), len(part)
		})
		if waited := time.Since(succeededAt); err != nil || waited > judgePause {
			t.Errorf("the success was noticed after %s of simulated time, %v", waited, err)
		}
	})
}

// needsTrueResult has a pattern that reads the whole answer, as some sheets have.
const needsTrueResult = `{"accepted": [{"value": "{trim:body}", "matches": "(?is).*<result>true.*"}],
	"accepted_text": "it"}`

func BenchmarkCheckLongAnswer(b *testing.B) {
	catalog, err := providers.Embedded()
	if err != nil {
		b.Fatal(err)
	}
	for name, rule := range map[string]string{"text": needsSuccess, "pattern": needsTrueResult} {
		snapshot := &inbox.Snapshot{Sources: []*inbox.Source{{
			ID: 1, Name: "shop", Provider: "none", Settings: []byte(`{"answer": ` + rule + `}`),
		}}}
		builder := &asprovider.Builder{Sheets: catalog, Snapshot: func() *inbox.Snapshot { return snapshot }}
		rules, err := builder.DeliveryRules(b.Context(), 1)
		if err != nil {
			b.Fatal(err)
		}
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				checkBody(b, rules, strings.NewReader(longPage))
			}
		})
	}
}
