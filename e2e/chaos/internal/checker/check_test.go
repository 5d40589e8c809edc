package checker

import (
	"go/build"
	"slices"
	"strings"
	"testing"
	"time"
)

const s = time.Second

// correct returns a history without violations: messages 0 and 1 share a key, and message 2 has none. The first fault
// causes a failover, and the second doesn't.
func correct() *History {
	return &History{
		Synchronous: true,
		Messages: []Message{
			{Handler: "ordered", Key: 1, Requests: 1, Sent: 1 * s, Acknowledged: 2 * s, ID: "msg_1"},
			{Handler: "ordered", Key: 1, Requests: 1, Sent: 3 * s, Acknowledged: 4 * s, ID: "msg_2"},
			{Handler: "unordered", Requests: 1, Sent: 21 * s, Acknowledged: 22 * s, ID: "msg_3"},
		},
		Attempts: []Attempt{
			{Message: 0, Handler: "ordered", ID: "msg_1", Fence: 10, At: 2 * s, Intact: true, Accepted: true},
			{Message: 1, Handler: "ordered", ID: "msg_2", Fence: 20, At: 4 * s, Intact: true, Accepted: true},
			{Message: 2, Handler: "unordered", ID: "msg_3", Fence: 30, At: 22 * s, Intact: true, Accepted: true},
		},
		Faults: []Fault{
			{Safe: 3 * s, Injected: 5 * s, End: 20 * s, Failover: true},
			{Safe: 20 * s, Injected: 21 * s, End: 300 * s},
		},
	}
}

// polls returns five minutes of answers, which are all fine except at the given seconds.
func polls(handler string, problems ...int) []Series {
	series := Series{Instance: "a", Handler: handler, Interval: s}
	for i := range 300 {
		series.Polls = append(series.Polls, Poll{time.Duration(i) * s, !slices.Contains(problems, i)})
	}
	return []Series{series}
}

func TestCheck(t *testing.T) {
	t.Parallel()
	drop := func(h *History, attempt int) { h.Attempts = slices.Delete(h.Attempts, attempt, attempt+1) }
	repeat := func(h *History, attempt int, id string, fence int64) {
		a := h.Attempts[attempt]
		a.ID = id
		a.Fence = fence
		a.At = 30 * s
		h.Attempts = append(h.Attempts, a)
	}
	for _, c := range []struct {
		name                      string
		change                    func(*History)
		synchronous, asynchronous Rule // empty if there is no violation
	}{
		{"correct", func(*History) {}, "", ""},
		{"lost before the standbys had caught up", func(h *History) { drop(h, 1) }, Lost, ""},
		{"lost although the standbys had it", func(h *History) { drop(h, 0) }, Lost, Lost},
		{"lost without a failover", func(h *History) { drop(h, 2) }, Lost, Lost},
		{"only refused", func(h *History) { h.Attempts[2].Accepted = false }, Lost, Lost},
		{"neither acknowledged nor delivered", func(h *History) { h.Messages[2].Acknowledged = 0; drop(h, 2) }, "", ""},

		{"body changed", func(h *History) { h.Attempts[2].Intact = false }, Corrupt, Corrupt},
		{"never sent", func(h *History) { repeat(h, 2, "msg_4", 40); h.Attempts[3].Message = 3 }, Corrupt, Corrupt},
		{"wrong handler", func(h *History) { repeat(h, 2, "msg_3", 40); h.Attempts[3].Handler = "x" }, Corrupt, Corrupt},

		{
			"one id for two messages", func(h *History) { h.Messages[2].ID, h.Attempts[2].ID = "msg_1", "msg_1" },
			WrongID, WrongID,
		},
		{"two ids for one message", func(h *History) { repeat(h, 2, "msg_4", 40) }, WrongID, ""},
		{"the sender was told another id", func(h *History) { h.Messages[2].ID = "msg_4" }, WrongID, ""},

		{"overtaken", func(h *History) {
			h.Attempts[0], h.Attempts[1] = h.Attempts[1], h.Attempts[0]
			h.Attempts[1].Fence = 25
		}, OutOfOrder, OutOfOrder},
		{"overtaken although claimed first", func(h *History) {
			h.Attempts[0], h.Attempts[1] = h.Attempts[1], h.Attempts[0]
		}, OutOfOrder, OutOfOrder},
		{
			"overtaken while it failed", func(h *History) { repeat(h, 0, "msg_1", 40); h.Attempts[0].Accepted = false },
			OutOfOrder, OutOfOrder,
		},
		{"passed after the grace period", func(h *History) {
			repeat(h, 0, "msg_1", 40)
			h.Attempts[0].Accepted, h.Attempts[1].At, h.Attempts[3].At = false, 47*s, 60*s
		}, "", ""},
		{"passed within the grace period", func(h *History) {
			repeat(h, 0, "msg_1", 40)
			h.Attempts[0].Accepted, h.Attempts[1].At, h.Attempts[3].At = false, 46*s, 60*s
		}, OutOfOrder, OutOfOrder},
		{"repeated under a lost claim", func(h *History) { repeat(h, 0, "msg_1", 5) }, "", ""},
		{"repeated under a new claim", func(h *History) { repeat(h, 0, "msg_1", 40) }, OutOfOrder, ""},

		{"ready without 200s", func(h *History) {
			h.Messages[2].Acknowledged, h.Attempts[2].At, h.Readiness = 60*s, 60*s, polls("")
		}, Silent, Silent},
		{"not ready without 200s", func(h *History) {
			h.Messages[2].Acknowledged, h.Attempts[2].At, h.Readiness = 60*s, 60*s, polls("", 40)
		}, "", ""},
		{"the machine stood still", func(h *History) {
			h.Messages[2].Acknowledged, h.Attempts[2].At, h.Readiness = 60*s, 60*s, polls("")
			h.Readiness[0].Polls = slices.Delete(h.Readiness[0].Polls, 25, 55)
		}, "", ""},
		{
			"healthy without deliveries", func(h *History) { h.Attempts[2].At, h.Health = 150*s, polls("unordered") },
			Silent, Silent,
		},
		{
			"failing without deliveries", func(h *History) { h.Attempts[2].At, h.Health = 150*s, polls("unordered", 82) },
			"", "",
		},
		{"another handler is healthy", func(h *History) { h.Attempts[2].At, h.Health = 150*s, polls("ordered") }, "", ""},
		{"behind a key that moves", func(h *History) {
			h.Attempts[0].At, h.Attempts[1].At, h.Health = 70*s, 140*s, polls("ordered")
		}, "", ""},
	} {
		for synchronous, rule := range map[bool]Rule{true: c.synchronous, false: c.asynchronous} {
			h := correct()
			h.Synchronous = synchronous
			c.change(h)
			got := Check(h)
			if (rule == "" && len(got) != 0) || (rule != "" && (len(got) != 1 || got[0].Rule != rule)) {
				t.Errorf("%s, synchronous %t: Check = %v, want %q", c.name, synchronous, got, rule)
			}
		}
	}
}

// TestCheckWithSpool: message 0 fails between 1 s and 2 s at the instance a. Its sender doesn't repeat it.
func TestCheckWithSpool(t *testing.T) {
	t.Parallel()
	absent := func(h *History, node string, from, to time.Duration) {
		h.Absences = []Absence{{node, Period{from, to}}}
	}
	swap := func(h *History) { h.Attempts[0], h.Attempts[1] = h.Attempts[1], h.Attempts[0] }
	overtaken := func(h *History) { h.Messages[0].Acknowledged, h.Messages[0].Spooled = 2*s, true; swap(h) }
	waited := func(fault string, d time.Duration) func(*History) {
		return func(h *History) {
			overtaken(h)
			h.Faults = []Fault{{Name: fault, End: 9 * s}}
			h.Messages[1].Ended = h.Messages[1].Sent + d
		}
	}
	for _, c := range []struct {
		name   string
		change func(*History)
		want   []Rule
	}{
		{"no excuse", func(*History) {}, []Rule{Refused}},
		{"its instance was killed meanwhile", func(h *History) { absent(h, "a", 2*s, 9*s) }, nil},
		{"its instance was killed later", func(h *History) { absent(h, "a", 3*s, 9*s) }, []Rule{Refused}},
		{"its instance was back", func(h *History) { absent(h, "a", 0, s/2) }, []Rule{Refused}},
		{"another instance was killed", func(h *History) { absent(h, "b", 0, 9*s) }, []Rule{Refused}},
		{
			"the instance refused it itself", func(h *History) { absent(h, "a", 0, 9*s); h.Messages[0].Answered = true },
			[]Rule{Refused},
		},
		{"it was first sent to that one", func(h *History) { absent(h, "b", 0, 9*s); h.Messages[0].Diverted = true }, nil},
		{"both stores were down", func(h *History) { h.DoubleFaults = []Period{{0, 9 * s}} }, nil},
		{"both stores were down later", func(h *History) { h.DoubleFaults = []Period{{3 * s, 9 * s}} }, []Rule{Refused}},
		{"it is delivered late", func(h *History) { absent(h, "a", 0, 9*s); swap(h) }, nil},
		{"it was spooled, and is overtaken", overtaken, []Rule{OutOfOrder}},
		{"the later one waited for a killed storage", waited(KillStorage, storageLimit), nil},
		{"the later one didn't wait for it", waited(KillStorage, s), []Rule{OutOfOrder}},
		{"the later one waited in a failover", waited("kill-primary", storageLimit), []Rule{OutOfOrder}},
		{"its instance was cut off alone", func(h *History) { overtaken(h); h.Splits = []Period{{0, 9 * s}} }, nil},
		{
			"it is overtaken long after it was spooled alone",
			func(h *History) {
				overtaken(h)
				h.Splits = []Period{{0, 9 * s}}
				h.Messages[1].Sent = 7 * s
			},
			[]Rule{OutOfOrder},
		},
	} {
		for _, synchronous := range []bool{true, false} {
			h := correct()
			h.Spool = true
			h.Synchronous = synchronous
			h.Messages[0] = Message{Handler: "ordered", Key: 1, Requests: 1, Sent: 1 * s, Ended: 2 * s, Instance: "a"}
			c.change(h)
			var got []Rule
			for _, v := range Check(h) {
				got = append(got, v.Rule)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%s, synchronous %t: the violations are %q, want %q", c.name, synchronous, got, c.want)
			}
		}
	}
}

func TestMeasure(t *testing.T) {
	t.Parallel()
	h := correct()
	h.Faults = []Fault{{Victims: []string{"victim"}, Safe: 1 * s, Injected: 3 * s, End: 100 * s}}
	h.Messages[2].Requests = 5
	h.Attempts[2].At = 29 * s
	h.Attempts[1] = h.Attempts[0] // message 0 is repeated, and message 1 is lost
	h.Attempts[1].At++
	h.Readiness = append(polls("", 10, 11, 200), polls("", 50)...)
	h.Readiness[1].Instance = "victim"

	effects, totals := Measure(h)
	if want := (Totals{Acknowledged: 3, Lost: 1, Repeated: 1}); totals != want {
		t.Errorf("totals = %+v, want %+v", totals, want)
	}
	e := effects[0]
	got := [...]time.Duration{e.Outage, e.Answered, e.Ready, e.Delay}
	want := [...]time.Duration{18 * s, 19 * s, 9 * s, 7 * s}
	if got != want || e.Lost != 1 {
		t.Errorf("Outage, Answered, Ready, Delay = %v and Lost = %d, want %v and 1", got, e.Lost, want)
	}
}

// TestImportsOnlyTheStandardLibrary: a checker that shared code with inboxd could share its mistakes.
func TestImportsOnlyTheStandardLibrary(t *testing.T) {
	t.Parallel()
	own, err := build.ImportDir(".", 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range own.Imports {
		if host, _, _ := strings.Cut(path, "/"); strings.Contains(host, ".") {
			t.Errorf("the checker imports %s", path)
		}
	}
}
