package postgres_test

import (
	"testing"
	"time"
)

func TestLeadChangesHands(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	lead := func(owner string) int64 {
		t.Helper()
		term, err := f.Lead(t.Context(), owner, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		return term
	}
	if a, b := lead("a"), lead("b"); a != 1 || b != 0 {
		t.Errorf("terms %d, %d, want 1 for the first and 0 for the other", a, b)
	}
	if again := lead("a"); again != 1 {
		t.Errorf("renewed as term %d, want 1", again)
	}
	if err := f.Yield(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	if b, a := lead("b"), lead("a"); b != 2 || a != 0 {
		t.Errorf("terms %d, %d, want 2 for the new leader and 0 for the old", b, a)
	}

	if err := f.Yield(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	if a := lead("a"); a != 0 {
		t.Errorf("term %d: the old leader has released the new one's lease", a)
	}

	f.Exec(t, `UPDATE leader SET expires_at = now() - interval '1 s'`)
	if b := lead("b"); b != 3 {
		t.Errorf("term %d after the lease has expired, want 3", b)
	}
}
