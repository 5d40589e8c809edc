package bench

import (
	"strings"
	"testing"
	"time"
)

// TestOrderWatch: messages 7 to 12 alternate among three keys.
func TestOrderWatch(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, reports                   string
		delivered, failed, again, wrong int
	}{
		{"in order", `{"Message": 7} {"Message": 9, "Claims": [1000000]} {"Message": 10}`, 3, 0, 0, 0},
		{"a failure is tried again", `{"Message": 7, "Failed": true} {"Message": 7}`, 1, 1, 0, 0},
		{
			"taken, and then its processor was killed",
			`{"Message": 7} {"Message": 7, "Failed": true} {"Message": 7} {"Message": 10}`, 2, 0, 2, 0,
		},
		{"one is passed over", `{"Message": 8} {"Message": 10}`, 1, 0, 0, 1},
		{"one overtakes a failure", `{"Message": 7, "Failed": true} {"Message": 10}`, 0, 1, 0, 1},
		{"an old one comes late", `{"Message": 7} {"Message": 10} {"Message": 7}`, 2, 0, 0, 1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := newOrderWatch(3, 7)
			if err := w.read(strings.NewReader(tt.reports)); err != nil {
				t.Fatal(err)
			}
			if w.delivered != tt.delivered || w.failed != tt.failed || w.again != tt.again || w.wrong != tt.wrong {
				t.Errorf("%d delivered, %d failed, %d again, %d wrong, want %d, %d, %d and %d",
					w.delivered, w.failed, w.again, w.wrong, tt.delivered, tt.failed, tt.again, tt.wrong)
			}
			if len(w.claims) > 0 && w.claims[0] != time.Millisecond {
				t.Errorf("the claims took %v", w.claims)
			}
		})
	}
}
