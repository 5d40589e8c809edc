package storetest

import (
	"testing"
	"time"
)

// StoreMessages stores n empty messages of a source, without deliveries. They were all received at one time, age ago.
func (f *Fixture) StoreMessages(t *testing.T, source int64, n int, age time.Duration) {
	t.Helper()
	f.Exec(t, `
INSERT INTO inbox_message (id, received_at, source_id, message_id, message_type, content_type, headers, body)
SELECT nextval('inbox_message_id'), now() - $3::interval, $1, 'm' || n, 'paid', '', '', ''
FROM generate_series(1, $2) AS n`, source, n, age)
}
