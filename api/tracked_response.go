package api

import "net/http"

// trackedResponse notes when a response has begun. The generated code reports a failed write of a body as it reports
// any other error, although the status has been sent by then.
//
// It is no http.Flusher, so a stream must flush through http.ResponseController.
type trackedResponse struct {
	http.ResponseWriter
	begun bool
}

// trackResponse is middleware. It must come after readBody, because http.MaxBytesReader closes the connection only if
// it gets the server's own writer.
func trackResponse(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(&trackedResponse{ResponseWriter: w}, r)
	})
}

func (t *trackedResponse) WriteHeader(status int) {
	t.begun = true
	t.ResponseWriter.WriteHeader(status)
}

func (t *trackedResponse) Write(p []byte) (int, error) {
	t.begun = true
	return t.ResponseWriter.Write(p)
}

// Unwrap lets http.ResponseController flush the response and set its deadlines.
func (t *trackedResponse) Unwrap() http.ResponseWriter { return t.ResponseWriter }

// hasBegun reports whether it is too late for another status.
func hasBegun(w http.ResponseWriter) bool {
	tracked, ok := w.(*trackedResponse)
	return ok && tracked.begun
}
