package doctor

import "testing"

func TestEveryKindHasRules(t *testing.T) {
	for kind, rules := range handlerKinds {
		if rules.stalled == "" || rules.behind == nil {
			t.Errorf("the kind %d has no complete row in handlerKinds", kind)
		}
	}
}
