package api_test

import (
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// TestBrokenDatabaseConnection checks that a broken database connection isn't reported as a truncated request body.
func TestBrokenDatabaseConnection(t *testing.T) {
	t.Parallel()
	database, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = database.Close() })
	go func() {
		for {
			conn, err := database.Accept()
			if err != nil {
				return
			}
			_, _ = conn.Read(make([]byte, 1024)) // otherwise closing would reset the connection
			_ = conn.Close()
		}
	}()
	db, err := postgres.Open(t.Context(), "postgres://"+database.Addr().String()+"/?sslmode=disable", 1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(db.Close)
	guarded := api.RequireToken(db, api.NewGuessLimit(10, time.Hour), zerolog.Nop())(http.NotFoundHandler())
	request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
	request.Header.Set("Authorization", "Bearer any")
	answer := httptest.NewRecorder()
	guarded.ServeHTTP(answer, request)
	if answer.Code != http.StatusServiceUnavailable {
		t.Errorf("answered %d %s, want 503", answer.Code, answer.Body)
	}
}

// unwritableResponse is a response whose body can't be written.
type unwritableResponse struct {
	header   http.Header
	statuses []int
	writes   int
}

func (c *unwritableResponse) Header() http.Header    { return c.header }
func (c *unwritableResponse) WriteHeader(status int) { c.statuses = append(c.statuses, status) }

func (c *unwritableResponse) Write([]byte) (int, error) {
	c.writes++
	return 0, os.ErrDeadlineExceeded
}

func TestAFailedWriteGetsNoSecondResponse(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/api/v1/sources", nil)
	request.Header.Set("Authorization", "Bearer "+g.token)
	client := &unwritableResponse{header: make(http.Header)}

	g.handler.ServeHTTP(client, request)

	if !slices.Equal(client.statuses, []int{http.StatusOK}) || client.writes != 1 {
		t.Errorf("the statuses are %v, with %d writes of a body; want only 200, with one", client.statuses, client.writes)
	}
}
