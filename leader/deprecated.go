package leader

import "github.com/inboxd/inboxd/internal/erasure"

// Erasures runs erasures while this instance is the leader.
//
// Deprecated: The gateway runs erasures. This name remains for programs that refer to it.
type Erasures = erasure.Runner

// ErasureStore is the database interface that Erasures uses.
//
// Deprecated: See Erasures.
type ErasureStore = erasure.Store
