package gateway

import (
	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/doctor"
	"github.com/inboxd/inboxd/postgres"
)

// The packages api and doctor detect these optional interfaces with type assertions. Without the checks below, a
// changed method signature would still compile and would silently disable the feature.
var (
	_ api.RetryStore       = (*postgres.DB)(nil)
	_ api.VariantNamer     = checker{}
	_ doctor.VitalsStore   = (*postgres.DB)(nil)
	_ doctor.ExposureStore = (*postgres.DB)(nil)
	_ doctor.ExposureStore = instanceView{}
)
