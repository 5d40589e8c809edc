package orderbreak

// Reason says why an operator's repair withholds an overwritten event. Its values are stored, and the API shows them.
type Reason string

const (
	fact              Reason = "fact"
	swapped           Reason = "swapped"
	unknown           Reason = "unknown"
	erased            Reason = "erased"
	notNewest         Reason = "not_newest"
	tie               Reason = "tie"
	otherSubscription Reason = "other_subscription"
	newerEvent        Reason = "newer_event"
	metRepair         Reason = "met_repair"
	backlog           Reason = "backlog"
	gapCheck          Reason = "gap_check"
	indexing          Reason = "indexing"
)

var explanations = map[Reason]string{
	swapped:           "the provider itself has sent an older event last",
	fact:              "an app may book, pay or ship on this type",
	unknown:           "inboxd can't compare all events of the object and its customer",
	erased:            "the newest event is erased",
	notNewest:         "the object's newest event is not a state that the handler has accepted",
	tie:               "the object's newest events have the same time",
	otherSubscription: "the customer has a recent event of another subscription",
	newerEvent:        "the customer has a newer event",
	metRepair:         "it met an automatic repair of 0.5.0, and the customer's newest state is unknown",
	backlog:           "the key has unfinished deliveries",
	gapCheck:          "a gap check is running",
	indexing:          "the source's lookup keys are being indexed",
}

// Explain returns the reason as a clause for people.
func (r Reason) Explain() string { return explanations[r] }

// NeedsType reports whether the operator can overrule the reason, by naming the event's type.
func (r Reason) NeedsType() bool { return r == fact || r == swapped }

// isTemporary reports whether the obstacle usually ends by itself.
func (r Reason) isTemporary() bool { return r == backlog || r == gapCheck || r == indexing }
