package quarantine_test

import (
	"errors"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func TestOnlyAuthenticRequestsPreventADeletion(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	for name, test := range map[string]struct {
		reason                string
		held, passes, refused bool
	}{
		"forged":     {reason: "signature_mismatch"},
		"unsigned":   {reason: "no_signature"},
		"handshake":  {reason: "needs_confirmation"},
		"passes-now": {reason: "signature_mismatch", passes: true, refused: true},
		"of-a-queue": {reason: "too_large", held: true, refused: true},
		"other-body": {reason: inbox.DifferentBody, refused: true},
		"disabled":   {reason: inbox.SourceDisabled, refused: true},
		"no-id":      {reason: "no_message_id", refused: true},
		"malformed":  {reason: "malformed_body", refused: true},
		"unstorable": {reason: "refused", refused: true},
		"many-items": {reason: "too_many_items", refused: true},
	} {
		source := f.AddSource(t, name)
		request := inbox.Quarantined{SourceID: source, RefusedFor: test.reason, Held: test.held}
		if err := f.Quarantine(t.Context(), []inbox.Quarantined{request}); err != nil {
			t.Fatal(err)
		}
		f.Exec(t, `UPDATE quarantine SET passes = $1 WHERE source_id = $2`, test.passes, source)

		err := f.DeleteSource(t.Context(), storetest.Operator, name, false)
		if test.refused {
			if !errors.Is(err, inbox.ErrConflict) {
				t.Errorf("%s: DeleteSource = %v, want ErrConflict", name, err)
			}
			err = f.DeleteSource(t.Context(), storetest.Operator, name, true)
		}
		if err != nil {
			t.Errorf("%s: DeleteSource = %v, want nil", name, err)
		}
	}
}
