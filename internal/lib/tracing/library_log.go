package tracing

import (
	"sync/atomic"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"github.com/rs/zerolog"
	"go.opentelemetry.io/otel"
)

var ownsLibraryLog atomic.Bool

// OwnLibraryLog makes Open send OpenTelemetry's own messages to Config.Logger, instead of printing them as plain text.
// That replaces its global logger and error handler, so only inboxd's own main function calls it.
func OwnLibraryLog() { ownsLibraryLog.Store(true) }

// The verbosities at which OpenTelemetry logs.
const (
	libraryErrors   = 0
	libraryWarnings = 1
)

// routeLibraryLog applies OwnLibraryLog. Call started after the variables are read: until then the warnings are about
// wrong values, and afterwards there can be one for each span that exceeds a limit.
func routeLibraryLog(log zerolog.Logger) (started func()) {
	if !ownsLibraryLog.Load() {
		return func() {}
	}

	report := func(text string) {
		log.Warn().Str("error", text).Msg("OpenTelemetry reports a problem; check the OTEL_ variables")
	}
	logger := func(verbosity int) logr.Logger {
		return funcr.New(func(_, text string) { report(text) }, funcr.Options{Verbosity: verbosity})
	}

	otel.SetErrorHandler(otel.ErrorHandlerFunc(func(err error) { report(err.Error()) }))
	otel.SetLogger(logger(libraryWarnings))
	return func() { otel.SetLogger(logger(libraryErrors)) }
}
