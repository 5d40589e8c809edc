package ingest

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestExpressionsLeaveRoomInTheIntake: one source's requests wait for a slow expression. They are refused before they
// fill the intake, so another source's request is stored.
func TestExpressionsLeaveRoomInTheIntake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 100_000
		server, router := newTestServer(t,
			&inbox.Source{ID: 1, Name: "slow", Provider: "none", Enabled: true},
			&inbox.Source{ID: 2, Name: "other", Provider: "none", Enabled: true})
		server.intake.limit = 10 * size
		slow := slowExpressions{make(chan struct{})}
		snapshot := server.cfg.Snapshots.Current()
		snapshot.Expressions = slow
		snapshot.Handlers = []*inbox.Handler{
			{ID: 7, Sources: []string{"slow"}, MessageTypes: []string{"*"}, Expression: "slow"},
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go server.committer.run(ctx)
		post := func(source string, n int) int {
			body := strconv.Itoa(n) + strings.Repeat(" ", size-1)
			answer := httptest.NewRecorder()
			router.ServeHTTP(answer, httptest.NewRequest(http.MethodPost, "/in/"+source, strings.NewReader(body)))
			return answer.Code
		}
		statuses := make(chan int, 10)
		for n := range cap(statuses) {
			go func() { statuses <- post("slow", n) }()
			synctest.Wait()
		}
		if status := post("other", 0); status != http.StatusOK {
			t.Errorf("the other source's request was answered %d, want 200", status)
		}
		close(slow.let)
		counts := map[int]int{}
		for range cap(statuses) {
			counts[<-statuses]++
		}
		if counts[http.StatusOK] != 5 || counts[http.StatusServiceUnavailable] != 5 {
			t.Errorf("the slow source's requests were answered %v, want five 200 and five 503", counts)
		}
	})
}
