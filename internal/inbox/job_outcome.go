package inbox

import "time"

// Obstacle is the reason why a retried or replayed delivery has not succeeded yet.
type Obstacle string

// The obstacles. The last three block a delivery before it is attempted.
const (
	ObstacleFailed      Obstacle = "failed" // an attempt failed and will be retried
	ObstacleParked      Obstacle = "parked"
	ObstaclePaused      Obstacle = "paused"       // the handler is paused
	ObstacleOrderingKey Obstacle = "ordering_key" // an earlier message with the same ordering key has failed
	ObstacleBreaker     Obstacle = "breaker"      // the handler's breaker is open
)

// JobOutcome counts the results of the deliveries that a job has retried or replayed. Each delivery is included in
// exactly one of the counts from Delivered to Uncounted.
type JobOutcome struct {
	Delivered  int64 // accepted by the handler
	Failed     int64 // failed again, and will be retried
	Parked     int64 // failed again, and are parked
	Pending    int64 // queued, or in their first attempt
	Held       int64 // not attempted because an Obstacle blocks them
	MarkedDone int64 // marked as done by an operator
	Discarded  int64
	Expired    int64 // retention has removed their records
	Uncounted  int64 // not counted yet; counting a large job takes several reads

	Superseded         int64     // those of Discarded that a newer state has replaced
	FirstAttemptFailed int64     // deliveries whose first attempt failed, regardless of later results
	CountedAt          time.Time // when the oldest count that can still change was taken
	Problems           []JobProblem
}

// JobProblem is a group of deliveries with the same obstacle and, if they failed, the same class and response status.
type JobProblem struct {
	Obstacle       Obstacle
	Handler        string
	Deliveries     int64
	Example        DeliveryID
	SourceID       int64 // the source of Example
	Class          Class
	ResponseStatus int
	Error          string // from the latest attempt of Example, or from the failure that blocks it
	ResponseBody   []byte
}

// DeliveryHold says what blocks a delivery's next attempt. The zero value means that nothing blocks it.
type DeliveryHold struct {
	Obstacle Obstacle
	Error    string // the error of the failure that caused the obstacle, if any
}
