package orderbreak

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// accepted parses acceptances in their order, such as "2 1@9": message 2, and then message 1 with the event time 9.
func accepted(text string) (all []acceptance) {
	for i, word := range strings.Fields(text) {
		a := acceptance{At: time.Unix(int64(i+1), 0)}
		hour := int64(0)
		if n, _ := fmt.Sscanf(word, "%d@%d", &a.Message, &hour); n == 2 {
			a.EventTime = time.Unix(hour*3600, 0)
		}
		all = append(all, a)
	}
	return all
}

func TestExplain(t *testing.T) {
	t.Parallel()
	for order, want := range map[string]string{
		"1 2":     "",
		"1@5 2@5": "",
		"2@1 1@2": "", // the first to arrive is the newer one
		"2 3 1":   "the newer message 3",
		"2@5 1@5": "the newer message 2",
		"1@2 2@1": "message 1, which arrived earlier but has a later event time",
	} {
		all := accepted(order)
		if got := explain(all[len(all)-1], all); !strings.HasSuffix(got, want) || (want == "" && got != "") {
			t.Errorf("after %s, explain = %q, want %q", order, got, want)
		}
	}
}

func TestToResend(t *testing.T) {
	t.Parallel()
	for order, want := range map[string][]int64{
		"1 2 3":   nil,
		"2 3":     nil, // the late message isn't accepted yet
		"2 1":     {2},
		"2 1 3":   {2, 3}, // or 2 would overwrite 3
		"1 3 2":   {3},    // 2 was sent again without 3
		"2@1 1@2": nil,    // a child that had to wait for its parent
	} {
		all := slices.SortedFunc(slices.Values(accepted(order)), func(a, b acceptance) int {
			return int(a.Message - b.Message)
		})
		if got := toResend(1, all); !slices.Equal(got, want) {
			t.Errorf("after %s, toResend = %v, want %v", order, got, want)
		}
	}
}

func TestEventsOfOneActionAreNotResent(t *testing.T) {
	t.Parallel()
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	invoice := acceptance{Message: 1, OwnKey: "in_1", EventTime: at(100), ReceivedAt: at(200), At: at(345)}
	invoice.BeforeRepair = invoice.At
	for name, test := range map[string]struct {
		newer  acceptance
		resent bool
	}{
		"its checkout":             {acceptance{OwnKey: "cs_1", EventTime: at(110), ReceivedAt: at(290)}, false},
		"the same by arrival":      {acceptance{OwnKey: "cs_1", ReceivedAt: at(210)}, false},
		"a later event":            {acceptance{OwnKey: "cs_1", EventTime: at(111), ReceivedAt: at(200)}, true},
		"a later arrival":          {acceptance{OwnKey: "cs_1", ReceivedAt: at(211)}, true},
		"the same object":          {acceptance{OwnKey: "in_1", EventTime: at(101)}, true},
		"a key that can't be read": {acceptance{EventTime: at(101)}, true},
	} {
		test.newer.Message, test.newer.At = 2, at(300)
		if got := toResend(1, []acceptance{invoice, test.newer}); len(got) > 0 != test.resent {
			t.Errorf("%s: toResend = %v", name, got)
		}
	}
}

// TestSiblingsThatAreAcceptedFarApart: the events of one action are about different objects, and arrive in one second.
func TestSiblingsThatAreAcceptedFarApart(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		acceptedAt []int64 // of messages 1, 2 and so on, in seconds
		want       []int64
	}{
		"a swap of 45 s":         {[]int64{50, 5}, nil},
		"a swap of 46 s":         {[]int64{51, 5}, []int64{2}},
		"after the replay":       {[]int64{70, 600}, nil},
		"a third one that waits": {[]int64{70, 5, 71}, []int64{2, 3}}, // or the replay of 2 would overwrite 3
	} {
		var all []acceptance
		for i, second := range test.acceptedAt {
			at := time.Unix(second, 0)
			all = append(all, acceptance{Message: int64(i + 1), OwnKey: fmt.Sprint("object", i), At: at, BeforeRepair: at})
		}
		if got := toResend(1, all); !slices.Equal(got, test.want) {
			t.Errorf("%s: toResend = %v, want %v", name, got, test.want)
		}
	}
}

// Two events of an invoice were swapped, a few seconds after their checkout had passed them.
func TestARepairDoesNotRepeatTheCheckout(t *testing.T) {
	t.Parallel()
	accepted := func(message int64, key string, second int64) acceptance {
		return acceptance{Message: message, OwnKey: key, At: time.Unix(second, 0), BeforeRepair: time.Unix(second, 0)}
	}
	all := []acceptance{accepted(1, "in_1", 16), accepted(2, "in_1", 11), accepted(3, "cs_1", 10)}
	if got := toResend(1, all); !slices.Equal(got, []int64{2}) {
		t.Errorf("toResend = %v, want only the invoice's newer event", got)
	}
	all[1].At = time.Unix(600, 0)
	if got := slices.Concat(toResend(1, all), toResend(2, all[1:])); got != nil {
		t.Errorf("after the replay, toResend = %v, want nothing", got)
	}
}

func TestARepairLeavesOutWhatWouldHarm(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		order           string
		erased, sibling int64
		want            []int64
	}{
		"the newest state came last":        {order: "3@2 1@1 2@3"},
		"the provider has sent 3 late":      {order: "2@3 3@2 1@1", want: []int64{2}},
		"3 is about another object":         {order: "2@3 3@2 1@1", sibling: 3, want: []int64{2, 3}},
		"an erased message came last":       {order: "2 1 3", erased: 3},
		"the erased one was overwritten":    {order: "2 3 1", erased: 3, want: []int64{3}},
		"a later one follows the erased":    {order: "2 3 4 1", erased: 3, want: []int64{4}},
		"the later one has been sent again": {order: "2 3 1 4", erased: 3},
	} {
		all := slices.SortedFunc(slices.Values(accepted(test.order)), byNumber)
		for i, a := range all {
			all[i].IsErased, all[i].OwnKey = a.Message == test.erased, fmt.Sprint(a.Message == test.sibling)
		}
		if got := toResend(1, withoutHarmful(all)); !slices.Equal(got, test.want) {
			t.Errorf("%s: after %s, toResend = %v, want %v", name, test.order, got, test.want)
		}
	}
}
