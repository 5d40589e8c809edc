package filters

import (
	"cmp"
	"maps"
	"reflect"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

func (f Filter) storedName() string { return cmp.Or(f.Tag.Get("stored"), f.Name) }

// Stored returns the filters as lists take them, and as jobs and erasures store them. The caller must add the ids of
// Source, Handler, Messages and Except, which depend on the installation.
func (s Set) Stored() (stored inbox.ErasureFilter) {
	for f, value := range s.Given() {
		if f.Is("key") {
			value = inbox.StoredKey(value.(string))
		}
		if f.IsRepeated() {
			value = inbox.JoinKeys(value.([]string))
		}
		if f.storedName() != "-" {
			assign(field(&stored, f.storedName()), reflect.ValueOf(value))
		}
	}
	stored.NoNotices = s.Notices != nil && !*s.Notices
	if s.LastResponseStatus != nil { // 0 means no response here, and no condition in inbox.Filter
		stored.LastResponseStatus = cmp.Or(*s.LastResponseStatus, inbox.NoAnswer)
	}
	return stored
}

// Shown is the reverse of Stored, without the text, the expression and the key. source and handler are the names of the
// ids.
func Shown(stored inbox.Filter, source, handler string) Set {
	stored.Key = ""
	s := Read(struct{ Source, Handler string }{source, handler})
	for _, f := range Table {
		value := field(stored, f.storedName())
		if f.IsTime() {
			value = reflect.ValueOf(value.Interface().(time.Time).UTC())
		}
		assign(field(&s, f.Name), value)
	}
	for _, id := range stored.Messages {
		s.Messages = append(s.Messages, inbox.FormatMessage(id))
	}
	for _, id := range stored.Except {
		s.Except = append(s.Except, inbox.FormatMessage(id))
	}
	if stored.NoNotices {
		s.Notices = new(false)
	}
	if stored.LastResponseStatus != 0 {
		s.LastResponseStatus = new(max(stored.LastResponseStatus, 0))
	}
	return s
}

// Audited returns a job's filter as the audit log shows it. An erasure shows its filter in the same way.
func Audited(j *inbox.Job) map[string]string {
	audited := map[string]string{"status": string(j.Filter.Status), "searched_by": strings.Join(j.Search.By, " ")}
	for _, status := range j.Filter.Also {
		audited["status"] += " " + string(status)
	}
	if j.Filter.Missed {
		audited["missed"] = "true"
	}
	for f, value := range Shown(j.Filter, j.Source, j.Handler).Given() {
		audited[f.API] = Format(value, " ")
	}
	maps.DeleteFunc(audited, func(_, value string) bool { return value == "" })
	return audited
}

// Personal returns the conditions that can contain personal data, by their names in the API.
func Personal(stored *inbox.ErasureFilter) map[string]*string {
	personal := make(map[string]*string)
	for _, f := range Table {
		if f.Is("personal") {
			personal[f.API] = field(stored, f.storedName()).Addr().Interface().(*string)
		}
	}
	return personal
}
