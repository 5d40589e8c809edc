package gateway

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/lib/tracing"
)

// lastExportTime is how long a stopping instance tries to export its remaining spans.
const lastExportTime = 5 * time.Second

// openTracing must be the first step, so that tracing is closed after all parts that create spans.
func (g *Gateway) openTracing(ctx context.Context) error {
	t := tracing.Open(ctx, tracing.Config{
		FromEnvironment: g.cfg.TraceFromEnvironment, Version: g.cfg.Version, Instance: g.owner,
		Registerer: g.registry, Logger: g.cfg.Log,
	})
	g.tracer = t.Tracer
	g.closers = append(g.closers, func() { t.Close(lastExportTime) })
	if g.tracer == nil && len(g.cfg.Settings.TraceTrustedSources) > 0 {
		g.cfg.Log.Warn().Msg("--trace-trusted-sources has no effect, because tracing is off; " +
			"set OTEL_EXPORTER_OTLP_ENDPOINT to turn it on")
	}
	return nil
}
