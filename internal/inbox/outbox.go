package inbox

import (
	"bytes"
	"encoding/json"
	"time"
)

// ProviderOutbox is the provider of a source that reads events from a service's outbox instead of accepting requests.
// The source's secret is the URL of the service's database.
const ProviderOutbox = "outbox"

// An outbox's tasks are split into two tracks. The relay runs a processor that treats each track as a handler with one
// of these ids.
const (
	PlainTasks   int64 = 1 // tasks without an ordering key, relayed by all instances
	OrderedTasks int64 = 2 // tasks with an ordering key, relayed by one instance, one batch at a time
)

// The statuses that only outbox tasks have. Tasks also use FAILED, PROCESSING and MANUAL_REQUIRED.
const (
	TaskInit    Status = "INIT"
	TaskSuccess Status = "SUCCESS"
)

// OutboxSettings are the settings of a source whose provider is ProviderOutbox.
type OutboxSettings struct {
	Schema string // the schema of the outbox tables; "" uses the role's search_path
	Batch  int    // the maximum number of tasks in flight per instance and track
	Keep   time.Duration
}

// ReadOutboxSettings parses a source's settings and fills in the defaults. Any error is an *InvalidError.
func ReadOutboxSettings(s *Source) (OutboxSettings, error) {
	given := struct {
		Schema string `json:"schema"`
		Batch  int    `json:"batch"`
		Keep   string `json:"keep"`
	}{Batch: 256, Keep: "24h"}
	if len(s.Settings) > 0 {
		decoder := json.NewDecoder(bytes.NewReader(s.Settings))
		decoder.DisallowUnknownFields()
		if err := decoder.Decode(&given); err != nil {
			return OutboxSettings{}, &InvalidError{
				Field:  "settings",
				Detail: "may contain only schema (a string), batch (a number) and keep (a duration such as 24h)",
			}
		}
	}
	keep, err := time.ParseDuration(given.Keep)
	switch {
	case err != nil || keep < 0 || keep > 366*24*time.Hour:
		return OutboxSettings{}, &InvalidError{
			Field: "settings.keep", Detail: "must be a duration from 0s to 8784h, such as 24h",
		}
	case given.Batch < 1 || given.Batch > 1000:
		return OutboxSettings{}, &InvalidError{Field: "settings.batch", Detail: "must be from 1 to 1000"}
	case len(given.Schema) > 63:
		return OutboxSettings{}, &InvalidError{Field: "settings.schema", Detail: "must have at most 63 bytes"}
	}
	return OutboxSettings{Schema: given.Schema, Batch: given.Batch, Keep: keep}, nil
}

// OutboxState is the current state of a service's outbox.
type OutboxState struct {
	Source       string    // the source's name
	At           time.Time // when the counts were taken, by the service database's clock; zero if never
	Pending      Count     // tasks that are due and not yet relayed, including expired claims
	OldestDue    time.Time // when the oldest due task became due; zero if none is due
	Parked       Count
	OldestParked time.Time    // when the oldest parked task was written
	Problem      string       // why the relay can't proceed; "" if it is working
	SecondReader SecondReader // set if that is the problem
	CountError   string       // why the latest count failed; "" if it didn't

	ExposedTo, Revoke string // see Exposure.Roles and Exposure.Revoke; "" if no other role has privileges
}

// SecondReader says how a source shares its outbox with another reader. The values are stored.
type SecondReader string

// The other readers of an outbox.
const (
	ReaderCameFirst SecondReader = "held"    // another installation was reading first, so the source doesn't read
	ReaderShares    SecondReader = "shared"  // another installation gets some of the events
	ReaderIsOlder   SecondReader = "standby" // an older source of this installation reads the outbox
)

// SecondReaderError is the problem of an outbox that has another reader.
type SecondReaderError struct {
	Reader SecondReader
	Text   string
}

func (e *SecondReaderError) Error() string { return e.Text }

// OutboxTask is a parked task of an outbox.
type OutboxTask struct {
	ID          int64
	MessageID   string
	MessageType string
	BizKey      string
	OrderingKey string
	CreatedAt   time.Time
	RetryCount  int
	LastError   string
	BodySize    int
}

// noteUnusable contains the reason why an outbox event can't be relayed. A message with this note is never stored.
const noteUnusable = ":unusable"

// MarkUnusable marks an outbox event as impossible to relay. It replaces the body and the headers with the reason,
// which must be a single line.
func (m *Message) MarkUnusable(why string) {
	m.Body = nil
	m.Headers = Headers(nil).Append(noteUnusable, why)
}

// WhyUnusable returns the reason that was passed to MarkUnusable, or "".
func (m *Message) WhyUnusable() string { return m.Headers.note(noteUnusable) }
