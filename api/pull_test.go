package api

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// brokenConnection fails each write.
type brokenConnection struct{ *httptest.ResponseRecorder }

func (brokenConnection) Write([]byte) (int, error) { return 0, errors.New("broken pipe") }

// TestPullAnswerReleases: deliveries that are known not to have reached the worker are released, once.
func TestPullAnswerReleases(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name      string
		to        http.ResponseWriter
		abandoned error
		want      int
	}{
		{"written", httptest.NewRecorder(), nil, 0},
		{"the write fails", brokenConnection{httptest.NewRecorder()}, nil, 1},
		{"the worker has hung up", httptest.NewRecorder(), context.Canceled, 1},
		{"both", brokenConnection{httptest.NewRecorder()}, context.Canceled, 1},
	} {
		released := 0
		answer := &pullAnswer{
			handler: &inbox.Handler{}, pulled: []inbox.Pulled{{Content: &inbox.Message{}}},
			abandoned: func() error { return test.abandoned }, release: func() { released++ },
		}
		if err := answer.VisitPullDeliveriesResponse(test.to); err != nil || released != test.want {
			t.Errorf("%s: released %d times with the error %v, want %d", test.name, released, err, test.want)
		}
	}
}
