package orderbreak

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestARepairHasTheStoredMark: isRepair looks for this JSON, which the repairs of released builds have too.
func TestARepairHasTheStoredMark(t *testing.T) {
	t.Parallel()
	stored, err := json.Marshal(RepairFilter(inbox.Filter{HandlerID: 7}, []int64{3, 5}))
	if err != nil || !strings.Contains(string(stored), `"Also":["DISCARDED"]`) {
		t.Errorf("the filter is stored as %s, %v; want the further status DISCARDED", stored, err)
	}
}

func TestARepairOfNothingSelectsNoMessage(t *testing.T) {
	t.Parallel()
	if f := RepairFilter(inbox.Filter{HandlerID: 7}, nil); !slices.Equal(f.Messages, []int64{0}) {
		t.Errorf("Messages = %v, want [0], because an empty list selects all", f.Messages)
	}
}
