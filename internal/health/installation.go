package health

import (
	"fmt"
	"slices"
	"time"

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

// The kinds of an instance's problems.
const (
	InstanceFailing = "instance_failing"
	InstanceSecrets = "instance_secrets"
	InstanceSilent  = "instance_silent"
)

const (
	liveFor   = 4 * reportEvery // an instance that has reported within this time is running
	silentFor = 5 * time.Minute // after this time, a silent instance is taken to be gone for good
)

// Problem is trouble of one instance. Its Summary is a sentence.
type Problem struct {
	tally.Trouble
	Over bool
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
				problems = append(problems, Problem{Trouble: tally.Trouble{
					Severity: tally.Warning, Since: in.At, Until: now, Kind: InstanceSilent,
					Summary: about + "hasn't reported since " + formatTime(in.At) + ", and didn't shut down.",
				}})
			}
			continue
		}
		for _, f := range in.Failures {
			if f.Until.Sub(f.Since) >= settle && now.Sub(f.Until) < patience {
				problems = append(problems, taskProblem(in, f, running))
			}
		}
		// A fault of one source or handler that all instances share is that source's or handler's own problem.
		faults := needed(in.Faults, in.Roles, "admin")
		ableElsewhere := slices.ContainsFunc(running, func(other tally.Instance) bool {
			return other.Faults.Version >= faults.Version && !within(faults, other.Faults)
		})
		if ableElsewhere || min(faults.SameCause, len(faults.Sources)+len(faults.Handlers)) > 1 {
			problems = append(problems, Problem{Trouble: tally.Trouble{
				Severity: tally.Warning, Until: now, Kind: InstanceSecrets,
				Summary: fmt.Sprintf("%scan't use the secrets of %d of the sources and handlers: %s.",
					about, len(faults.Sources)+len(faults.Handlers), faults.Cause),
			}})
		}
	}
	return problems
}

// taskProblem is critical if the task is vital, and no other instance has done it meanwhile.
func taskProblem(in *tally.Instance, f tally.Failure, running []tally.Instance) Problem {
	p := Problem{Over: f.Over, Trouble: tally.Trouble{
		Severity: tally.Warning, Since: f.Since, Until: f.Until, Kind: InstanceFailing,
		Summary: fmt.Sprintf("The instance %s hasn't been able to %s since %s: %s.",
			in.Name, f.Task, formatTime(f.Since), f.Error),
	}}
	if f.Over {
		p.Summary = fmt.Sprintf("The instance %s wasn't able to %s from %s to %s: %s.",
			in.Name, f.Task, formatTime(f.Since), formatTime(f.Until), f.Error)
	}
	role, vital := vitalTasks[f.Task]
	if vital && !slices.ContainsFunc(running, func(other tally.Instance) bool {
		return (role == "" || slices.Contains(other.Roles, role)) && other.StartedAt.Before(f.Until) &&
			!slices.ContainsFunc(other.Failures, func(theirs tally.Failure) bool { return theirs.Task == f.Task })
	}) {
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
	own, theirs := needed(in.Faults, in.Roles, ""), needed(other.Faults, in.Roles, "")
	return other.Ready && theirs.Version >= own.Version && within(theirs, own) && !within(own, theirs) &&
		!slices.ContainsFunc(in.Roles, func(role string) bool { return !slices.Contains(other.Roles, role) })
}

func has(sorted []int64, id int64) bool {
	_, found := slices.BinarySearch(sorted, id)
	return found
}

func formatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }
