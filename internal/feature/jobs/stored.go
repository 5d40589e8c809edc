package jobs

import (
	"bytes"
	"encoding/json"

	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// storedFilter is the column job.filter. It has everything that narrows a job, because a release refuses to run a job
// whose filter has a field that it doesn't know.
type storedFilter struct {
	inbox.Filter
	Targets    *inbox.JobTargets `json:",omitempty"`
	Bound      bool              `json:",omitempty"` // the column selection narrows the job
	SearchedBy []string          `json:",omitempty"`
	// Search is an inbox.JobSearch in JSON. It is encrypted if there is a key, because the WAL and backups outlast the
	// row. forgetSearch removes it when the job ends.
	Search string `json:",omitempty"`
}

const (
	forgetSearch = `filter - 'Search'`

	// jobSearch is the associated data for encrypting a search.
	jobSearch = "search of a job"
)

// encodeFilter returns the column's value. It also sets j.Search.By.
func (db *DB) encodeFilter(j *inbox.Job) (_ json.RawMessage, err error) {
	j.Search.By = nil
	if j.Search.Expression != "" {
		j.Search.By = append(j.Search.By, "expression")
	}
	j.Search.Key = j.Filter.Key
	if j.Search.Key != "" {
		j.Search.By = append(j.Search.By, "key")
	}
	if j.Search.Text != "" {
		j.Search.By = append(j.Search.By, "text")
	}
	stored := storedFilter{Filter: j.Filter, Targets: j.Targets, Bound: j.Bound, SearchedBy: j.Search.By}
	if j.Search.By != nil {
		search, _ := json.Marshal(j.Search) // strings always marshal
		stored.Search = string(search)
		if !db.keys.Empty() {
			if stored.Search, err = db.keys.Seal(stored.Search, jobSearch); err != nil {
				return nil, err
			}
		}
	}
	return json.Marshal(stored)
}

// decodeFilter reads the column into j, and reports whether this instance can run the job. Ignoring a part of the
// filter would select more deliveries than the operator asked for.
func (db *DB) decodeFilter(column []byte, j *inbox.Job) bool {
	var stored storedFilter
	err := decodeStrictly(column, &stored)
	j.Filter = stored.Filter
	j.Targets = stored.Targets
	j.Bound = stored.Bound
	j.Search.By = stored.SearchedBy
	if err != nil || stored.SearchedBy == nil || j.Status != inbox.JobRunning {
		return err == nil
	}
	if seal.Sealed(stored.Search) {
		stored.Search, err = db.keys.Open(stored.Search, jobSearch)
	}
	if err == nil {
		err = decodeStrictly([]byte(stored.Search), &j.Search)
	}
	j.Filter.Key = j.Search.Key
	return err == nil
}

func decodeStrictly(text []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	return decoder.Decode(into)
}

// auditedJob is a job as the audit log shows it.
type auditedJob struct {
	Action    inbox.JobAction   `json:"action"`
	Filter    map[string]string `json:"filter"`
	ToHandler string            `json:"to_handler,omitempty"`
	Handlers  []string          `json:"handlers,omitempty"`
	Pace      int               `json:"pace,omitempty"`
}

// auditJob returns a job as the audit log shows it.
func auditJob(j *inbox.Job) *auditedJob {
	audited := &auditedJob{Action: j.Action, Filter: filters.Audited(j), ToHandler: j.ToHandlerName, Pace: j.Pace}
	if j.Targets != nil {
		audited.Handlers = j.Targets.Names
	}
	return audited
}
