package orderbreak

import "testing"

func TestIsRestored(t *testing.T) {
	t.Parallel()
	// Message 1 is late, and has overwritten all that the handler accepted before it.
	late := own(1, "updated", 0, 100)
	end := with(own(2, "deleted", 20, 30), expired)
	update := with(own(3, "updated", 20, 31), expired)
	another := with(own(4, "updated", 110, 111), ofAnother)

	for name, test := range map[string]struct {
		events []event
		want   bool
	}{
		"nothing follows":                {[]event{late, end}, false},
		"the state follows":              {[]event{late, repeated(end, 110)}, true},
		"a newer state follows":          {[]event{late, end, own(4, "updated", 110, 111)}, true},
		"another subscription follows":   {[]event{late, end, another}, false},
		"the same after a fact":          {[]event{late, invoice(2, 20, 30), another}, false},
		"the same after an order":        {[]event{with(late, ofNone), end, another}, false},
		"both subscriptions follow":      {[]event{late, repeated(end, 120), another}, true},
		"one state of a change follows":  {[]event{late, repeated(end, 110), update}, false},
		"both states of a change follow": {[]event{late, repeated(end, 110), repeated(update, 111)}, true},
		"only an ended object's update follows": {
			[]event{late, end, with(own(3, "updated", 110, 111), expired)}, false,
		},
		"a fact follows its own change too": {[]event{with(own(1, "paused", 20, 100), expired), update}, true},
	} {
		var overwritten []int64
		for _, e := range test.events {
			if e.FirstAcceptedAt.Before(late.AcceptedAt) {
				overwritten = append(overwritten, e.Message)
			}
		}

		h := history{sheet: &sheet, events: test.events}
		if got := h.isRestored(1, overwritten); got != test.want {
			t.Errorf("%s: isRestored = %t, want %t", name, got, test.want)
		}
	}
}

func ofNone(e *event) {
	e.Object = "order"
	e.BelongsTo = ""
	e.IsState = false
}
