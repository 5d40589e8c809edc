package providers_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// An implausible time is not used as the event time: it would make every later message of its key late.
func TestEventTimeThatCantBe(t *testing.T) {
	v := configure(t, &inbox.Source{Provider: "none", Settings: []byte(`{
		"event_time": {"from": "{json:at}", "unit": "date"}
	}`)})
	for _, tt := range []struct {
		at   string
		want bool
	}{
		{now.Format(time.RFC3339), true},
		{"2011-05-01T00:00:00Z", true},                                      // sent again from an archive
		{now.Add(14 * time.Hour).UTC().Format("2006-01-02T15:04:05"), true}, // local time at the date line
		{now.Add(25 * time.Hour).UTC().Format(time.RFC3339), false},
		{now.AddDate(3, 0, 0).Format(time.RFC3339), false},
		{"9999-12-31T23:59:59-05:00", false},
		{"0000-01-01T00:00:00Z", false},
		{"0001-01-01T00:00:00Z", false},
		{"1900-01-01T00:00:00", false},
		{"1970-01-01T00:00:00Z", false},
	} {
		items, err := v.Verify(&providers.Request{Body: []byte(`{"at":"` + tt.at + `"}`), Now: now})
		if err != nil || items[0].EventTime.IsZero() == tt.want {
			t.Errorf("%s: Verify = %+v, %v, want an event time: %v", tt.at, items, err, tt.want)
		}
	}
}

// Different formats of one time. A signed timestamp accepts fewer formats, because it must be unambiguous.
func TestEventTimeSpellings(t *testing.T) {
	at := time.Date(2018, 11, 11, 13, 23, 52, 0, time.UTC)
	for _, tt := range []struct {
		unit, text string
		after      time.Duration // at
	}{
		{"date", "2018-11-11 13:23:52 UTC", 0},
		{"date", "2018-11-11 13:23:52 -0500", 5 * time.Hour},
		{"date", "2018-11-11 13:23:52+01:00", -time.Hour},
		{"date", "2018-11-11T13:23:52.25+0000", time.Second / 4},
		{"date", "2018-11-11T13:23:52.123456789Z", 123456789},
		{"date", "2018-11-11 13:23:52", 0},
		{"date", "2018-11-11 13:23:52.5+00", time.Second / 2},
		{"date", "2018-11-11 13:23:52 -05:00", 5 * time.Hour},
		{"date", "2018-11-11 13:23:52.5 +0000 UTC", time.Second / 2},
		{"date", "2018-11-11T13:24Z", 8 * time.Second},
		{"date", "2018-11-11T14:24+01:00[Europe/Paris]", 8 * time.Second},
		{"date", "2018-11-11t13:23:52z", 0},
		{"date", "Sun, 11 Nov 2018 13:23:52 +0000 (UTC)", 0},
		{"date", "Sun, 11 Nov 2018 13:23:52 UT", 0},
		{"date", "11 Nov 2018 13:23:52 GMT", 0},
		{"date", "Sun Nov 11 13:23:52 +0000 2018", 0},
		{"date", "20181111T132352Z", 0},
		{"date", "20181111T132352.25Z", time.Second / 4},
		{"date", "20181111T132352,25+01", time.Second/4 - time.Hour},
		{"date", "20181111T132352-0500", 5 * time.Hour},
		{"date", "20181111T132352+01:00", -time.Hour},
		{"date", "20181111T132352", 0},
		{"date", "20181111T1324Z", 8 * time.Second},
		{"date", "20181111132352Z", 0},
		{"date", "20181111132352.0Z", 0},
		{"date", "2018-11-11 14:23:52.5 +0100 CET m=+0.001", time.Second / 2},
		{"date", "/Date(1541942632000)/", 0},
		{"date", "/Date(1541942632500-0700)/", time.Second / 2},
		{"date", `\/Date(1541942632000+0530)\/`, 0},
		{"date", `\\/Date(1541942632000)\\/`, 0},
		{"ms", "/Date(1541942632000-0700)/", 0},
		{"date", "Sun Nov 11 2018 14:23:52 GMT+0100 (Central European Standard Time)", 0},
		{"date", "Sun Nov 11 13:23:52 UTC 2018", 0},
		{"date", "Sun Nov 11 13:23:52 2018", 0},
		{"date", "Sunday, 11-Nov-18 13:23:52 GMT", 0},
		{"date", "2018/11/11 13:23:52 +0000", 0},
		{"date", "2018/11/11 13:23:52 -0500", 5 * time.Hour},
		{"date", "2018-11-11 13:23:52:123456 Z", 123456 * time.Microsecond},
		{"date", "2018-11-11T13:23:52:250+01:00", time.Second/4 - time.Hour},
		{"utc+8", "2018/11/11 21:23:52", 0},
		{"utc+8", "20181111T212352", 0},
		{"s", "1541942632", 0},
		{"s", "1541942632.5", time.Second / 2},
		{"s", "1.541942632e9", 0},
		{"s", "1541942632000", 0},
		{"ms", "1541942632000.5", time.Second / 2000},
		{"s", "1541942632000001", time.Microsecond},
		{"s", "1541942632000000001", 1},
		{"utc+8", "2018-11-11 21:23:52", 0},
	} {
		v := configure(t, &inbox.Source{Provider: "none", Settings: []byte(`{
			"event_time": {"from": "{json:at}", "unit": "` + tt.unit + `"}
		}`)})
		items, err := v.Verify(&providers.Request{Body: []byte(`{"at":"` + tt.text + `"}`), Now: now})
		if want := at.Add(tt.after); err != nil || !items[0].EventTime.Equal(want) {
			t.Errorf("%s %s: Verify = %v, %v, want %v", tt.unit, tt.text, items[0].EventTime, err, want)
		}
	}
	for _, text := range []string{
		"Sun, 11 Nov 2018 13:23:52 CST", "2018-11-11 13:23:52 IST", "2018-11-11", "2018-13-11 13:23Z",
		"11/12/2018 13:23:52", "2018/13/11 13:23:52", "2018/11/11", "2018-11-11 13:23:52:01", "1541942632.5.5",
		"1541942632.x", "-1541942632", "1e400", "NaN", "Inf",
		"/Date()/", "/Date(-62135596800000)/", "/Date(99999999999999999999)/", "20181311T132352Z",
		"Sun Nov 11 13:23:52 CST 2018",
	} {
		for _, unit := range []string{"date", "s"} {
			v := configure(t, &inbox.Source{Provider: "none", Settings: []byte(`{
				"event_time": {"from": "{json:at}", "unit": "` + unit + `"}
			}`)})
			items, err := v.Verify(&providers.Request{Body: []byte(`{"at":"` + text + `"}`), Now: now})
			if err != nil || !items[0].EventTime.IsZero() {
				t.Errorf("%s %s: Verify = %v, %v, want no event time", unit, text, items[0].EventTime, err)
			}
		}
	}
}

// A field with an unset time is skipped, and the next field is used.
func TestEventTimeBehindNone(t *testing.T) {
	v := configure(t, &inbox.Source{Provider: "none", Settings: []byte(`{
		"event_time": {"from": ["{json:paid}", "{json:made}"], "unit": "date"}
	}`)})
	for _, paid := range []string{`null`, `""`, `"0000-00-00 00:00:00"`, `"0001-01-01T00:00:00"`, `"-"`, `0`, `{}`} {
		body := []byte(`{"paid":` + paid + `,"made":"2018-11-11T08:00:00Z"}`)
		items, err := v.Verify(&providers.Request{Body: body, Now: now})
		if err != nil || items[0].EventTime.Year() != 2018 {
			t.Errorf("%s: Verify = %+v, %v, want the other time", paid, items, err)
		}
	}
}
