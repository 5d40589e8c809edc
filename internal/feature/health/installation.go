package health

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// The tasks whose failures an instance reports. Each completes the sentence "The instance can't …".
const (
	TaskDatabase  = "use the database"
	TaskRun       = "run"
	TaskClaim     = "claim deliveries"
	TaskRecord    = "record the results of attempts"
	TaskReclaim   = "reclaim deliveries whose lease has expired"
	TaskMeasure   = "measure health"
	TaskUnrouted  = "count unrouted messages"
	TaskReport    = "report its counts"
	TaskIncidents = "store incidents and their notices"
	TaskHeartbeat = "call the heartbeat URL"

	TaskSpoolWrite = "write to the spool"
	TaskSpoolOrder = "rely on the spool's store"
	TaskSpoolCopy  = "copy the sources to the spool"
	TaskSpoolEmpty = "empty the spool"
	TaskSpoolHeld  = "take in all spooled requests"
)

// vitalTasks has the tasks without which messages don't get through or nobody sees that, and the role that does each.
// "" means any instance. Only the leader measures and judges spools, so no other instance can make up for it.
var vitalTasks = map[string]string{
	TaskDatabase: "", TaskRun: "", TaskClaim: "processor", TaskRecord: "processor", TaskMeasure: "leader",
	TaskSpoolEmpty: "leader",
}

// tasksBesideDatabase are those whose failure matters besides one of the database.
var tasksBesideDatabase = []string{
	TaskRun, TaskHeartbeat, TaskSpoolWrite, TaskSpoolOrder, TaskSpoolEmpty, TaskSpoolHeld,
}

// The kinds of an instance's problems.
const (
	InstanceFailing = "instance_failing"
	InstanceSecrets = "instance_secrets"
	InstanceSilent  = "instance_silent"
	TaskFailing     = "task_failing"
	RoleMissing     = "role_missing"
	NoLeader        = "no_leader"

	HeartbeatUnknown    = "heartbeat_unknown"
	PartitionsEnding    = "partitions_ending"
	PublicURLFailing    = "public_url_failing"
	CertificateExpiring = "certificate_expiring"
	SpoolSpaceLow       = "spool_space_low"
)

// checks has the kinds that checks report in place of a task, and how long each must last to be a finding.
var checks = map[string]struct {
	severity tally.Severity
	after    time.Duration
}{
	HeartbeatUnknown: {tally.Warning, 0}, CertificateExpiring: {tally.Warning, 0}, SpoolSpaceLow: {tally.Warning, 0},
	PartitionsEnding: {tally.Critical, settle}, PublicURLFailing: {tally.Critical, 2 * settle},
}

const (
	liveFor   = 4 * reportEvery // an instance that has reported within this time is running
	silentFor = 5 * time.Minute // after this time, a silent instance is taken to be gone for good
)

// Problem is trouble of one instance. Its Summary is a sentence.
type Problem struct {
	tally.Trouble
	Over  bool
	Apart bool // it doesn't explain the trouble of sources and handlers

	NeedsDatabase bool // a failure of the database may explain it

	cause     string // the error of a failed task
	uncounted bool   // the instance takes webhooks, and has started while the database was failing
}

func problem(kind string, severity tally.Severity, since, until time.Time, summary string) Problem {
	return Problem{
		Kind: kind, Kinds: kind, Severity: severity, Since: since, Until: until, Summary: summary,
	}
}

// Installation returns the problems of the instances, as they were at the time now.
func Installation(instances []tally.Instance, now time.Time) (problems []Problem) {
	running := live(instances, now)
	for i := range instances {
		in := &instances[i]
		about := "The instance " + in.Name + " "
		if silent := now.Sub(in.At); silent >= liveFor {
			replaced := slices.ContainsFunc(running, func(other tally.Instance) bool { return other.StartedAt.After(in.At) })
			if silent < silentFor && !replaced {
				problems = append(problems, problem(InstanceSilent, tally.Warning, in.At, now,
					about+"hasn't reported since "+formatTime(in.At)+", and didn't shut down."))
			}
			continue
		}

		for _, f := range in.Failures {
			switch check, isCheck := checks[f.Task]; {
			case now.Sub(f.Until) >= patience:
			case isCheck && !f.Over && f.Until.Sub(f.Since) >= check.after:
				p := problem(f.Task, check.severity, f.Since, f.Until, about+"has found that "+f.Error+".")
				p.Apart = true
				problems = append(problems, p)
			case !isCheck && f.Until.Sub(f.Since) >= settle:
				p := taskProblem(in, inherited(f, in, instances), running)
				p.uncounted = in.StartedOffline && startedDuring(f, in) && slices.Contains(in.Roles, "ingest")
				problems = append(problems, p)
			}
		}
		problems = append(problems, overdueTasks(in, now)...)

		// A fault of one source or handler that all instances share is that source's or handler's own problem.
		faults := needed(in.Faults, in.Roles, "admin")
		ableElsewhere := slices.ContainsFunc(running, func(other tally.Instance) bool {
			return other.Faults.Version >= faults.Version && !within(faults, other.Faults)
		})
		if ableElsewhere || min(faults.SameCause, len(faults.Sources)+len(faults.Handlers)) > 1 {
			problems = append(problems, problem(InstanceSecrets, tally.Warning, time.Time{}, now,
				fmt.Sprintf("%scan't use the secrets of %d of the sources and handlers: %s.",
					about, len(faults.Sources)+len(faults.Handlers), faults.Cause)))
		}
	}
	return problems
}

// overdueTasks returns a problem for each background task that has failed for a minute, unless its error is reported
// already. A task with a slash in its name belongs to one source, whose health shows its failures.
func overdueTasks(in *tally.Instance, now time.Time) (problems []Problem) {
	for _, name := range slices.Sorted(maps.Keys(in.Tasks)) {
		t := in.Tasks[name]
		isOverdue := !t.FailingSince.IsZero() && t.FailedAt.Sub(t.FailingSince) >= patience
		if !isOverdue || strings.Contains(name, "/") || isReported(in, t.Error) {
			continue
		}

		p := problem(TaskFailing, tally.Warning, t.FailingSince, now,
			fmt.Sprintf("The task %s of the instance %s has been failing since %s: %s.",
				name, in.Name, formatTime(t.FailingSince), strings.TrimRight(t.Error, ".")))
		p.Kinds = TaskFailing + "/" + name
		p.Apart = true
		p.NeedsDatabase = true
		problems = append(problems, p)
	}
	return problems
}

// isReported reports whether one of an instance's failures or faults explains the error of a background task.
func isReported(in *tally.Instance, taskError string) bool {
	explains := func(f tally.Failure) bool {
		return (f.Task == TaskDatabase && f.Until.Sub(f.Since) >= settle) || strings.Contains(taskError, f.Error)
	}
	cause := in.Faults.Cause
	return slices.ContainsFunc(in.Failures, explains) || (cause != "" && strings.Contains(taskError, cause))
}

// MissingRoles returns a problem for each role that sources or handlers need and no running instance has.
// A FallbackWatcher reports the role processor.
func MissingRoles(
	instances []tally.Instance, sources []*inbox.Source, handlers []*inbox.Handler, now time.Time,
) (problems []Problem) {
	need := func(role, effect string, needed bool) {
		if needed && lacks(instances, role, now) {
			p := problem(RoleMissing, tally.Critical, time.Time{}, now,
				"No instance with the role "+role+" is running, so "+effect+".")
			p.Kinds += "/" + role
			problems = append(problems, p)
		}
	}

	need("ingest", "no message is received", slices.ContainsFunc(sources, func(s *inbox.Source) bool { return s.Enabled }))
	need("admin", "no worker can pull deliveries",
		slices.ContainsFunc(handlers, func(h *inbox.Handler) bool { return h.Pull && !h.Paused }))
	return problems
}

// lacks reports whether no running instance has a role. Without any report, nothing is known.
func lacks(instances []tally.Instance, role string, now time.Time) bool {
	running := live(instances, now)
	return len(running) > 0 &&
		!slices.ContainsFunc(running, func(in tally.Instance) bool { return slices.Contains(in.Roles, role) })
}

// inherited dates back an outage of the database in which the instance has started: to the last report before that.
func inherited(f tally.Failure, in *tally.Instance, instances []tally.Instance) tally.Failure {
	var last time.Time
	for i := range instances {
		if at := instances[i].At; at.Before(f.Since) {
			last = instant.Latest(last, at)
		}
	}

	if startedDuring(f, in) {
		f.Since = instant.EarliestSet(last, f.Since)
	}
	return f
}

// startedDuring reports whether an instance's failure is an outage of the database that dates from its start.
func startedDuring(f tally.Failure, in *tally.Instance) bool {
	return f.Task == TaskDatabase && f.Since.Before(in.StartedAt.Add(reportLag))
}

// taskProblem is critical if the task is vital, and no other instance has done it meanwhile.
func taskProblem(in *tally.Instance, f tally.Failure, running []tally.Instance) Problem {
	f.Error = tally.Quote(f.Error)
	p := problem(InstanceFailing, tally.Warning, f.Since, f.Until,
		fmt.Sprintf("The instance %s hasn't been able to %s since %s: %s.", in.Name, f.Task, formatTime(f.Since), f.Error))
	p.Over = f.Over
	p.cause = f.Error
	p.Database = f.Task == TaskDatabase
	if f.Over {
		p.Kinds = ""
		p.Summary = fmt.Sprintf("The instance %s wasn't able to %s from %s to %s: %s.",
			in.Name, f.Task, formatTime(f.Since), formatTime(f.Until), f.Error)
	}
	p.NeedsDatabase = !slices.Contains(tasksBesideDatabase, f.Task)

	role, vital := vitalTasks[f.Task]
	isSameTask := func(theirs tally.Failure) bool { return theirs.Task == f.Task }
	hasDoneIt := func(other tally.Instance) bool {
		hasRole := role == "" || slices.Contains(other.Roles, role)
		return hasRole && other.StartedAt.Before(f.Until) && !slices.ContainsFunc(other.Failures, isSameTask)
	}
	if vital && !slices.ContainsFunc(running, hasDoneIt) {
		p.Severity = tally.Critical
	}
	return p
}

func live(instances []tally.Instance, now time.Time) []tally.Instance {
	return slices.DeleteFunc(slices.Clone(instances), func(in tally.Instance) bool { return now.Sub(in.At) >= liveFor })
}

// needed returns the faults that matter to an instance with the roles. The role all needs every secret.
func needed(f tally.Faults, roles []string, all string) tally.Faults {
	if !slices.Contains(roles, "ingest") && !slices.Contains(roles, all) {
		f.Sources = nil
	}
	if !slices.Contains(roles, "processor") && !slices.Contains(roles, all) {
		f.Handlers = nil
	}
	return f
}

// within reports whether all faults of a are also faults of b.
func within(a, b tally.Faults) bool {
	return !slices.ContainsFunc(a.Sources, func(id int64) bool { return !has(b.Sources, id) }) &&
		!slices.ContainsFunc(a.Handlers, func(id int64) bool { return !has(b.Handlers, id) })
}

// replaces reports whether other is ready, has the roles of in, and can use more of the secrets that those need. The
// comparison is strict, so in any group of instances at least one isn't replaced.
func replaces(other, in *tally.Instance) bool {
	own := needed(in.Faults, in.Roles, "")
	theirs := needed(other.Faults, in.Roles, "")
	if !other.Ready || theirs.Version < own.Version {
		return false
	}

	canUseMoreSecrets := within(theirs, own) && !within(own, theirs)
	otherLacks := func(role string) bool { return !slices.Contains(other.Roles, role) }
	return canUseMoreSecrets && !slices.ContainsFunc(in.Roles, otherLacks)
}

func has(sorted []int64, id int64) bool {
	_, found := slices.BinarySearch(sorted, id)
	return found
}

func formatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }
