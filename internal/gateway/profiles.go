package gateway

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"runtime/pprof"
	"runtime/trace"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rs/zerolog"
)

const (
	profilesPath = "/debug/pprof/"
	// maxRecording limits how long a request can occupy the process's only CPU profiler or tracer.
	maxRecording = 5 * time.Minute
	// profileWriteTimeout limits the time to send a finished profile. It is shorter than the time that a shutdown waits
	// for requests.
	profileWriteTimeout = 10 * time.Second
)

// recorders are the profiles that are recorded over a period, by their names in net/http/pprof.
var recorders = map[string]struct {
	start   func(io.Writer) error
	stop    func()
	seconds int // the default period
}{
	"profile": {pprof.StartCPUProfile, pprof.StopCPUProfile, 30},
	"trace":   {trace.Start, trace.Stop, 1},
}

// snapshotProfiles show one moment. The profiles block and mutex are omitted, because they are empty unless the whole
// process pays for sampling them. A trace has the same information.
var snapshotProfiles = []string{"allocs", "goroutine", "heap", "threadcreate"}

// profileServer serves Go's runtime profiles at the paths of net/http/pprof.
//
// It doesn't use that package. Importing it adds the profiles and the command line, which can contain secrets, to
// http.DefaultServeMux. A program that embeds inboxd and serves that mux would then publish them without a token.
type profileServer struct {
	enabled  bool
	draining <-chan struct{} // closed when the instance shuts down
	log      zerolog.Logger
}

func (s profileServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	name := strings.TrimPrefix(r.URL.Path, profilesPath)
	names := "The profiles are profile (CPU), trace, " + strings.Join(snapshotProfiles, ", ") + "."
	switch _, recorded := recorders[name]; {
	case !s.enabled:
		http.Error(w, "This instance doesn't serve profiles. Start it with --pprof.", http.StatusNotFound)
	case name == "":
		fmt.Fprintln(w, names)
	case recorded:
		s.record(w, r, name)
	case slices.Contains(snapshotProfiles, name):
		s.snapshot(w, r, name)
	default:
		http.Error(w, "There is no such profile. "+names, http.StatusNotFound)
	}
}

// record records a CPU profile or a trace. A shutdown ends it early, and the caller gets what was recorded.
func (s profileServer) record(w http.ResponseWriter, r *http.Request, name string) {
	recorder := recorders[name]
	seconds, ok := profileParameter(w, r, "seconds", recorder.seconds, 1, int(maxRecording.Seconds()))
	if !ok {
		return
	}
	period := time.Duration(seconds) * time.Second
	ctx, cancel := context.WithTimeout(r.Context(), period)
	defer cancel()
	w.Header().Set("Content-Type", "application/octet-stream")
	limitWrites(w, period+profileWriteTimeout)
	if err := recorder.start(w); err != nil {
		http.Error(w, "Another "+name+" is being recorded. Try again when it has ended.", http.StatusConflict)
		return
	}
	s.log.Info().Str("profile", name).Int("seconds", seconds).Msg("recording a profile")
	select {
	case <-ctx.Done():
	case <-s.draining:
	}
	limitWrites(w, profileWriteTimeout) // stop waits until everything is written
	recorder.stop()
}

func (s profileServer) snapshot(w http.ResponseWriter, r *http.Request, name string) {
	if r.URL.Query().Has("seconds") {
		http.Error(w, "Only profile and trace take seconds. To see what changed, fetch this profile twice and compare "+
			"the files with go tool pprof -base.", http.StatusBadRequest)
		return
	}
	debug, ok := profileParameter(w, r, "debug", 0, 0, 2)
	if !ok {
		return
	}
	gc, ok := profileParameter(w, r, "gc", 0, 0, 1)
	if !ok {
		return
	}
	if gc == 1 {
		runtime.GC()
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	if debug > 0 {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	}
	limitWrites(w, profileWriteTimeout)
	if err := pprof.Lookup(name).WriteTo(w, debug); err != nil {
		s.log.Warn().Err(err).Str("profile", name).Msg("a profile can't be sent")
	}
}

// limitWrites sets the response's deadline. The operators' listener has no write timeout, so a caller that stops
// reading would otherwise keep the profiler busy.
func limitWrites(w http.ResponseWriter, limit time.Duration) {
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(limit))
}

// profileParameter returns a number from the query. If it is invalid, profileParameter responds with 400.
func profileParameter(w http.ResponseWriter, r *http.Request, name string, fallback, least, most int) (int, bool) {
	if !r.URL.Query().Has(name) {
		return fallback, true
	}
	n, err := strconv.Atoi(r.URL.Query().Get(name))
	if err != nil || n < least || n > most {
		http.Error(w, fmt.Sprintf("%s must be a whole number from %d to %d.", name, least, most), http.StatusBadRequest)
		return 0, false
	}
	return n, true
}
