package cli

import (
	"strings"
	"testing"
	"time"
)

func TestParseTime(t *testing.T) {
	t.Parallel()
	vienna, err := time.LoadLocation("Europe/Vienna")
	if err != nil {
		t.Fatal(err)
	}
	now := time.Date(2026, 12, 20, 15, 30, 0, 0, vienna)
	for _, test := range []struct {
		text  string
		ahead bool
		want  string // a time, or what the refusal holds
	}{
		{text: "2026-12-20T12:00:00Z", want: "2026-12-20T13:00:00+01:00"},
		{text: "2027-12-20T12:00:00.5+02:00", want: "2027-12-20T11:00:00+01:00"},
		{text: "14:00", want: "2026-12-20T14:00:00+01:00"},
		{text: "9:05:07", want: "2026-12-20T09:05:07+01:00"},
		{text: "2pm", want: "2026-12-20T14:00:00+01:00"},
		{text: "12:30 AM", want: "2026-12-20T00:30:00+01:00"},
		{text: "14:00Z", want: "2026-12-20T15:00:00+01:00"},
		{text: "2026-12-20 19:00 -05:00", want: "2026-12-21T01:00:00+01:00"},
		{text: "2026-12-19 19:00", want: "2026-12-19T19:00:00+01:00"},
		{text: "2026-12-19T19:00", want: "2026-12-19T19:00:00+01:00"},
		{text: "2026-07-19 19:00", want: "2026-07-19T19:00:00+02:00"},
		{text: " yesterday  18:00 ", want: "2026-12-19T18:00:00+01:00"},
		{text: "Yesterday", want: "2026-12-19T00:00:00+01:00"},
		{text: "today", want: "2026-12-20T00:00:00+01:00"},
		{text: "today 18:00", want: "2026-12-20T18:00:00+01:00"},
		{text: "2026-12-20", want: "2026-12-20T00:00:00+01:00"},
		{text: "2h", want: "2026-12-20T13:30:00+01:00"},
		{text: "2h ago", want: "2026-12-20T13:30:00+01:00"},
		{text: "1d12h", want: "2026-12-19T03:30:00+01:00"},
		{text: "now", want: "2026-12-20T15:30:00+01:00"},
		{text: "90d", ahead: true, want: "2027-03-20T15:30:00+01:00"},
		{text: "12h", ahead: true, want: "2026-12-21T03:30:00+01:00"},
		{text: "18:00", ahead: true, want: "2026-12-20T18:00:00+01:00"},

		{text: "18:00", want: "use 'yesterday 18:00' or 'today 18:00'"},
		{text: "14:00", ahead: true, want: "use 'tomorrow 14:00'"},
		{text: "03/04/2026", want: "use 2026-04-03 or 2026-03-04"},
		{text: "20.12.2026 19:00", want: "use 2026-12-20"},
		{text: "2026-10-25 02:30", want: "use 2026-10-25T02:30:00+02:00 or 2026-10-25T02:30:00+01:00"},
		{text: "2026-03-29 02:30", want: "use 2026-03-29T03:30:00+02:00 or 2026-03-29T01:30:00+01:00"},
		{text: "2026-02-30", want: "2026-02-30 is not a valid date"},
		{text: "25:00", want: "must be from 00:00:00 to 23:59:59"},
		{text: "13pm", want: "the hour must be from 1 to 12"},
		{text: "14", want: "is not a time: use a form such as"},
		{text: "-2h", want: "is not a time: use a form such as"},
		{text: "", want: "is not a time: use a form such as"},
		{text: "lately", want: "is not a time: use a form such as"},
	} {
		at, err := parseTime(test.text, now, test.ahead)
		got := at.In(vienna).Format(time.RFC3339)
		if err != nil {
			got = err.Error()
		}
		if got != test.want && (err == nil || !strings.Contains(got, test.want)) {
			t.Errorf("%q (ahead: %t) is %s, want %s", test.text, test.ahead, got, test.want)
		}
	}
}
