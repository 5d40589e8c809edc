package ingest

import (
	"net/http"

	"github.com/go-chi/chi/v5"
)

// Routes adds the server's routes to r. Messages arrive by POST; the other methods are for handshakes.
//
// Deprecated: Mount the Server, which is an http.Handler, at /in/{source} and /in/{source}/{token}.
func (s *Server) Routes(r chi.Router) {
	methods := []string{http.MethodPost, http.MethodGet, http.MethodHead, http.MethodPut, http.MethodOptions}
	for _, method := range methods {
		r.Method(method, "/in/{source}", s)
		r.Method(method, "/in/{source}/{token}", s)
	}
}
