package providers_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const structuredEvent = `{"specversion":"1.0","id":"e1","source":"/shop","type":"paid","time":"2018-11-11T13:23:52Z"}`

func TestStructuredCloudEvents(t *testing.T) {
	v := configure(t, &inbox.Source{Provider: inbox.ProviderQueue})
	read := func(header http.Header, body []byte) providers.Item {
		t.Helper()
		items, err := v.Verify(&providers.Request{Header: header, Body: body, Now: now})
		if err != nil {
			t.Fatalf("%q: %v", body, err)
		}
		return items[0]
	}
	binaryMode := read(http.Header{"Ce-Id": {"e1"}, "Ce-Source": {"/shop"}}, nil)
	bodies := encodings(structuredEvent)
	bodies["plain"] = []byte(structuredEvent)
	for name, body := range bodies {
		for _, id := range []string{"", "position-7"} {
			got := read(http.Header{"Message-Id": {id}}, body)
			want := providers.Item{
				MessageID: binaryMode.MessageID, MessageType: "paid", Body: body,
				EventTime: time.Date(2018, 11, 11, 13, 23, 52, 0, time.UTC),
			}
			if !equal(got, want) || got.FormerID != id {
				t.Errorf("%s: Verify = %+v, want %+v with the former id %q", name, got, want, id)
			}
		}
	}

	if got := read(http.Header{"Type": {"own"}}, []byte(structuredEvent)); got.MessageType != "own" {
		t.Errorf("the type is %q, want the header's, to which handlers may subscribe", got.MessageType)
	}
	got := read(http.Header{"Ce-Id": {"e2"}, "Ce-Source": {"/shop"}}, []byte(structuredEvent))
	if got.MessageID == binaryMode.MessageID || got.MessageType != "" {
		t.Errorf("the data of an event in binary mode was read as the event: %+v", got)
	}
	for _, body := range []string{
		`{"id":"e1","source":"/shop","type":"paid"}`, `{"data":` + structuredEvent + `}`, structuredEvent[:40],
		`{"specversion":"1.0","id":{"a":1},"source":"/shop"}`, "[" + structuredEvent + "]",
	} {
		got := read(http.Header{"Message-Id": {"m1"}}, []byte(body))
		if got.MessageID != "m1" || got.MessageType != "" || got.FormerID != "" || got.Remarks != nil {
			t.Errorf("%s: Verify = %+v, want it read as no CloudEvent", body, got)
		}
	}
}

func TestBatchOfCloudEvents(t *testing.T) {
	v := configure(t, &inbox.Source{Provider: inbox.ProviderQueue, Settings: []byte(`{"items": {"split": true}}`)})
	second := `{"specversion":"1.0","id":"e2","source":"/shop","type":"sent"}`
	items, err := v.Verify(&providers.Request{Body: []byte("[" + structuredEvent + "," + second + "]"), Now: now})
	if err != nil || len(items) != 2 || items[0].MessageID == items[1].MessageID || items[1].MessageType != "sent" {
		t.Errorf("Verify = %+v, %v", items, err)
	}
}
