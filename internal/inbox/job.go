package inbox

import "time"

// JobAction is what a job does to each delivery that matches its filter.
type JobAction string

// The job actions. The first three apply to parked deliveries. JobRetry also applies to FAILED deliveries.
const (
	JobRetry   JobAction = "retry"
	JobDone    JobAction = "done"
	JobDiscard JobAction = "discard"
	JobReplay  JobAction = "replay"
)

// JobStatus is the state of a job.
type JobStatus string

// The job statuses.
const (
	JobRunning   JobStatus = "running"
	JobEnded     JobStatus = "done" // the job processed all matching deliveries
	JobCancelled JobStatus = "cancelled"
	JobFailed    JobStatus = "failed"
)

// Job is a bulk operation. It acts on all deliveries that matched its filter when it was created, oldest message
// first. It ignores deliveries that are created, fail or finish later.
type Job struct {
	ID     int64
	Action JobAction
	// Filter selects the deliveries. For a replay, Filter.Status is DONE, DISCARDED, UNROUTED or DUPLICATE. For other
	// actions it is MANUAL_REQUIRED, and a retry may add FAILED in Filter.Also. Filter.Within has the sources and
	// handlers that the job's creator was allowed to act on when the job was created.
	Filter Filter
	// ToHandler restricts a replay to one handler. If it is 0, a message is replayed to each handler that had a delivery
	// of it or, if there was none, to each handler that subscribes to it now. If the filter names a different handler,
	// ToHandler gets the messages that the filter's handler had and that ToHandler never had.
	ToHandler int64
	Pace      int // the maximum number of deliveries per second; 0 means no limit
	By        Actor

	Search  JobSearch
	Targets *JobTargets // if set, Filter selects messages as it does in a list, and may have any statuses

	Total    int64         // the deliveries that matched when the job was created; 0 if they weren't counted
	PlanTime time.Duration // if set, a dry run counts no longer than this

	// Bound means that the job covers only what a dry run has counted. Selection is that dry run's JobPlan.Selection.
	// It can be large, so it is empty in a job that was read from the database.
	Bound     bool
	Selection string

	Status     JobStatus
	Error      string // why the job failed, or why it skipped rows that the database rejected
	CreatedAt  time.Time
	FinishedAt time.Time // zero while the job is running
	Selected   int64     // the deliveries matched so far: Moved plus Skipped
	Moved      int64
	Skipped    int64 // deliveries that had changed in the meantime, or that the database rejected
	NewMatches int64 // matching deliveries that a bound job has left alone, because they weren't counted

	// These are message ids. The job runs from approximately Bottom up to, but not including, Top. It has processed all
	// messages up to Cursor.
	Top, Bottom, Cursor int64
	Fence               int64         // the latest claim_seq when the job was created
	Wait                time.Duration // how long until Pace allows the next page, as of when the row was read
	Broken              bool          // this instance can't decode the job's filter

	// Gap is the number of ids between Bottom and Top that were skipped by jumps of the id sequence. GapPassed is the
	// number of those ids that are below Cursor.
	Gap, GapPassed int64

	// The names of the filter's source and handler, and of ToHandler.
	Source, Handler, ToHandlerName string
}

// JobSearch is a job's condition on the content of messages. It can contain personal data, so Text, Expression and
// Key are stored only while the job runs.
type JobSearch struct {
	Text, Expression string
	Key              string   `json:",omitempty"` // Filter.Key, while it is stored
	Admin            bool     // an admin's search also covers the envelopes of batches
	By               []string // the API's names of the conditions that were set
}

// JobTargets are the handlers at which a job acts on the messages that its filter selects.
type JobTargets struct {
	IDs   []int64 // nil means all handlers
	Names []string
}

// Progress returns the job's progress from 0 to 1, as its share of Total. Without a total, it is based on the position
// of Cursor in the range of message ids.
func (j *Job) Progress() float64 {
	if j.Status != JobEnded && j.Total > 0 {
		return min(1, float64(j.Selected)/float64(j.Total))
	}
	if j.Status == JobEnded || j.Top-j.Gap <= j.Bottom {
		return 1
	}
	come := float64(max(j.Cursor, j.Bottom)-j.Bottom-j.GapPassed) / float64(j.Top-j.Bottom-j.Gap)
	if !j.Filter.OldestFirst { // jobs of older builds run from Top down to Bottom
		come = 1 - come
	}
	return come
}

// JobMessage is a message with the deliveries that a job has selected.
type JobMessage struct {
	ID         int64
	SourceID   int64
	ReceivedAt time.Time
	Type       string
	Items      []JobItem
}

// JobItem is the state of a delivery when the job selected it. The job changes the delivery only if it is still in
// that state.
type JobItem struct {
	HandlerID int64
	ClaimSeq  int64
	ReplayNo  int // of the delivery's latest run, or NeverHad

	OrderingKey string // for JobReplay: the lane that the delivery joins; "" for none
	Stopped     string // for JobReplay: as in Route
}

// NeverHad is the value of JobItem.ReplayNo if the handler has never had a delivery of the message.
const NeverHad = -1

// JobSelection is the next batch of messages for a job, oldest first. Each selection scans a limited number of rows,
// so Messages can be empty even though the job is not finished.
type JobSelection struct {
	Messages []JobMessage
	Next     int64 // the cursor after these messages; 0 if no messages are left

	JobDifference

	// AwaitsOrphans means that nothing was selected, because the job replays the deliveries of a deleted handler, and
	// some of them aren't discarded yet.
	AwaitsOrphans bool
}

// JobDifference is how the matches of a bound job differ from its dry run, in a range of messages.
type JobDifference struct {
	Changed    []DeliveryID // counted, but no longer matching
	NewMatches []DeliveryID // matching, but not counted
}

// JobPage is the work that a job does in one transaction.
type JobPage struct {
	Messages []JobMessage // a message is never split across pages, so a message id can serve as the cursor
	Cursor   int64        // the cursor after these messages; 0 finishes the job
	Refused  string       // if set, the messages are skipped for this reason
	JobDifference
}

// JobPlan is the result of a job's dry run.
type JobPlan struct {
	Deliveries int
	AtLeast    bool   // counting stopped at its limit, so there may be more
	Selection  string // what was counted; see package counted
	Groups     []JobGroup
	Handlers   map[string]int // the total of each handler that has any
	Risks      Risks

	// For a job with a search; see ErasureReport.
	Searched, Undecided, Unsearched int
	Failure, UnsearchedDetail       string
	// Instead is set if the job would change nothing. It counts the unfinished deliveries that match the filter except
	// for their status.
	Instead []Unfinished
}

// Unfinished is the number of unfinished deliveries with one status.
type Unfinished struct {
	Status        Status
	Deliveries    int
	AtLeast       bool      // counting stopped at its limit, so there may be more
	NextRetryTime time.Time // the earliest next attempt of the PENDING or FAILED deliveries
}

// JobGroup is the number of deliveries that a job would change, for one handler and message type.
type JobGroup struct {
	Handler     string
	MessageType string
	Deliveries  int
}

// JobRoom is the number of deliveries that a job may add to a handler's backlog without delaying other deliveries.
type JobRoom struct {
	HandlerID int64
	Room      int

	BreakerOpen bool
}
