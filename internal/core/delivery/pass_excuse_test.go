package delivery_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestNothingPassesAnExcusedFailure, however long that goes on. The grace period begins with the first other failure.
func TestNothingPassesAnExcusedFailure(t *testing.T) {
	a := newPassingApp(t)
	a.store("a1!", "a2")
	for attempt := range 3 {
		claims := a.MustClaim(t, 2)
		if len(claims) != 1 || a.names[claims[0].Message] != "a1!" || claims[0].WasExcused != (attempt > 0) {
			t.Fatalf("attempt %d has the claims %+v", attempt, claims)
		}
		result := storetest.Failed(claims[0])
		result.Excused = true
		result.AskedFor = time.Hour
		a.MustRecord(t, result)
		a.wait(time.Minute)
		a.want("")
		if a.requests > 0 {
			t.Fatal("a message was sent before the time that the app has asked for")
		}
		a.Exec(t, ageRows, time.Hour)
	}
	if failures, err := a.DB.LatestFailures(t.Context(), nil); err != nil || len(failures) != 1 {
		t.Errorf("LatestFailures = %+v, %v; want the excused one", failures, err)
	}
	a.review()
	a.want("")
	a.wait(time.Minute)
	a.want("a2")
}
