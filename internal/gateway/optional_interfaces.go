package gateway

import (
	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/ingest"
	"github.com/inboxd/inboxd/internal/core/optional"
	"github.com/inboxd/inboxd/internal/feature/outboxreader"
	"github.com/inboxd/inboxd/internal/part/doctor"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/part/relay"
	"github.com/inboxd/inboxd/processor"
)

// The parts find these optional interfaces by type assertion. Without the checks below, a changed method signature
// would still compile and silently turn the feature off.
var (
	_ api.ErasureStore            = (*postgres.DB)(nil)
	_ api.RetryStore              = (*postgres.DB)(nil)
	_ doctor.VitalsStore          = (*postgres.DB)(nil)
	_ doctor.ExposureStore        = (*postgres.DB)(nil)
	_ doctor.ExposureStore        = instanceView{}
	_ ingest.ChangeHolder         = (*postgres.Snapshots)(nil)
	_ processor.Refresher         = (*postgres.Snapshots)(nil)
	_ processor.TrialRequestStore = (*postgres.DB)(nil)
	_ relay.Checker               = guardedOutbox{}
	_ outboxreader.Admitter       = guardedOutbox{}

	_ optional.AuditSummarizer   = (*postgres.DB)(nil)
	_ optional.DryRunAuditor     = (*postgres.DB)(nil)
	_ optional.DuplicateAdvisor  = advisor{}
	_ optional.EarlyRetrier      = leaderPools{}
	_ optional.ExpressionAdvisor = operatorEvaluator{}
	_ optional.FailedFinisher    = (*postgres.DB)(nil)
	_ optional.HeadStore         = (*postgres.DB)(nil)
	_ optional.HistoryRecounter  = (*postgres.DB)(nil)
	_ optional.PayloadStore      = (*postgres.DB)(nil)
	_ optional.PendingClaimer    = watchedDB{}
	_ optional.PoolOwner         = (*postgres.DB)(nil)
	_ optional.RefusalAdvisor    = advisor{}
	_ optional.RefusalAdvisor    = leaderPools{}
	_ optional.RefusalStore      = relayStates{}
	_ optional.SecretResolver    = (*postgres.DB)(nil)
	_ optional.SignatureAdvisor  = advisor{}
	_ optional.SlotWatcher       = watchedDB{}
	_ optional.SoleConsumerStore = (*postgres.DB)(nil)
	_ optional.TenantAdvisor     = advisor{}
	_ optional.UnsignedAdvisor   = advisor{}
	_ optional.UnsignedAdvisor   = leaderPools{}
)
