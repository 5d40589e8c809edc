package api

import (
	"testing"
	"time"
)

func TestCursorSurvivesANewFilter(t *testing.T) {
	t.Parallel()
	type before struct {
		Key  string
		From time.Time
	}
	type after struct {
		Tenant string
		From   time.Time
		Key    string
	}
	from := time.Unix(1_700_000_000, 0).UTC()
	cursor := *encodeCursor("messages", before{Key: "a", From: from}, "5.0")

	for filter, isSame := range map[after]bool{
		{Key: "a", From: from}:                  true,
		{Key: "a", From: from, Tenant: "shop"}:  false,
		{Key: "a", From: from.Add(time.Second)}: false,
		{Tenant: "a", From: from}:               false,
	} {
		if _, err := decodeCursor("messages", filter, cursor); (err == nil) != isSame {
			t.Errorf("with %+v, the cursor gives %v; want it accepted: %t", filter, err, isSame)
		}
	}
}
