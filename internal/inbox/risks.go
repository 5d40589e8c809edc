package inbox

// Risks says what harm it may do to send deliveries again. It names the handlers that are at risk.
type Risks struct {
	MayOverwrite []string                 // they keep order, and may get an old event after a newer one
	MayRepeat    map[string][]RepeatCause // they may have done the work of a delivery that has failed
	Unsigned     []string                 // they sign as the provider, which a replay of some messages can't do
}

// RepeatCause is a reason to think that a handler has done the work of a delivery that has failed.
type RepeatCause string

// The causes.
const (
	RepeatTimeout     RepeatCause = "timeout"
	RepeatAnswered200 RepeatCause = "answered_200"
	RepeatUnchecked   RepeatCause = "unchecked" // there were too many deliveries to check
)

// Accepted reports whether the handler has accepted the delivery. One that an operator marked as delivered is DONE too,
// but it finished without a claim.
func (d DeliveryState) Accepted() bool { return d.Status == Done && !d.ClaimedAt.IsZero() }
