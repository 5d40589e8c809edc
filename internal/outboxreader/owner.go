package outboxreader

import (
	"fmt"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/relaystate"
)

// The column outbox_relay.owner is the instance's name, followed by these fields. Earlier releases only compare it with
// their own name, and the service's table needs no change.
const (
	fieldsStart = " source="
	fields      = "%d run=%d read_before=%d"
)

func formatOwner(r relaystate.OutboxReader) string {
	return r.Instance + fieldsStart + fmt.Sprintf(fields, r.Source, r.Run.UnixMicro(), r.ReadBefore.UnixMicro())
}

func parseOwner(owner string) relaystate.OutboxReader {
	instance, rest, _ := strings.Cut(owner, fieldsStart)
	var source, run, readBefore int64
	if _, err := fmt.Sscanf(rest, fields, &source, &run, &readBefore); err != nil {
		return relaystate.OutboxReader{Instance: owner}
	}
	return relaystate.OutboxReader{
		Instance: instance, Source: source, Run: time.UnixMicro(run), ReadBefore: time.UnixMicro(readBefore),
	}
}
