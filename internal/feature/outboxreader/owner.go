package outboxreader

import (
	"fmt"
	"strings"
	"time"
)

// identity names a source on an instance.
//
// A source's life is divided into runs. The first begins at its creation. The next begins whenever the sequences jump,
// which is when the database has been restarted, promoted or restored. So a copy shares only its earlier runs with
// its original.
type identity struct {
	Instance   string
	Source     int64     // 0 for an instance of 0.4.1 or earlier, which gives only its name
	Run        time.Time // the start of the run in which the instance began to read
	ReadBefore time.Time // until when the source had read before that run
}

// The column outbox_relay.owner is the instance's name, followed by these fields. So the service's table needs no
// further columns.
const (
	fieldsStart = " source="
	fields      = "%d run=%d read_before=%d"
)

func formatOwner(r identity) string {
	return r.Instance + fieldsStart + fmt.Sprintf(fields, r.Source, r.Run.UnixMicro(), r.ReadBefore.UnixMicro())
}

func parseOwner(owner string) identity {
	instance, rest, _ := strings.Cut(owner, fieldsStart)
	var source, run, readBefore int64
	if _, err := fmt.Sscanf(rest, fields, &source, &run, &readBefore); err != nil {
		return identity{Instance: owner}
	}
	return identity{
		Instance: instance, Source: source, Run: time.UnixMicro(run), ReadBefore: time.UnixMicro(readBefore),
	}
}
