package leader

import (
	"github.com/inboxd/inboxd/internal/feature/erasure"
	"github.com/inboxd/inboxd/internal/feature/jobs"
)

// Erasures runs erasures while this instance is the leader.
//
// Deprecated: The gateway runs erasures. This name remains for programs that refer to it.
type Erasures = erasure.Runner

// ErasureStore is the database interface that Erasures uses.
//
// Deprecated: See Erasures.
type ErasureStore = erasure.Store

// Jobs runs bulk operations while this instance is the leader.
//
// Deprecated: The gateway runs jobs. This name remains for programs that refer to it.
type Jobs = jobs.Runner

// JobsConfig configures Jobs.
//
// Deprecated: See Jobs.
type JobsConfig = jobs.Config

// JobStore is the database interface that Jobs uses.
//
// Deprecated: See Jobs.
type JobStore = jobs.Store

// NewJobs creates a Jobs and registers its metrics.
//
// Deprecated: See Jobs.
func NewJobs(cfg JobsConfig) *Jobs { return jobs.NewRunner(cfg) }
