package processor

import "testing"

func TestEveryKindHasSpan(t *testing.T) {
	for kind, span := range attemptSpans {
		if span.describe == nil || span.end == nil {
			t.Errorf("the kind %d has no complete row in attemptSpans", kind)
		}
	}
}
