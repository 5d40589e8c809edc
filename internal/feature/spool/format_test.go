package spool

import (
	"bytes"
	"net/netip"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

var noon = time.Date(2026, 1, 31, 12, 0, 0, 0, time.UTC)

// The files in testdata were written in format 1 with these values. Never write them again: add files for a new format.
var (
	requestsInFormat1 = []*Request{{
		SourceID: 7, Source: "shop", ArrivedAt: noon, Whole: true, Head: []byte("/in/shop?\r\n"), Body: []byte("\xff{}"),
		Client: "192.0.2.1", Held: SecretRemoved, Accepted: true, Secrets: []Secret{{[32]byte{1}, noon}},
		Messages: []inbox.Message{{
			SourceID: 7, MessageID: "evt_1", MessageType: "paid", EventTime: noon, BizKey: "b", BizScope: "s",
			OrderingKey: "o", ContentType: "text/plain", Headers: inbox.Headers("A: b\r\n"), Body: []byte("{}"),
			BodyHash: [16]byte{2}, FormerID: "f", FormerIDIsSecret: true, OwnMessage: true,
		}},
	}}
	sourcesInFormat1 = Sources{At: noon, Sources: []*inbox.Source{{
		ID: 7, Name: "shop", Provider: "stripe", Variant: "v", Settings: []byte("{}"), Enabled: true, QueryInID: true,
		Secrets: []inbox.Secret{"whsec_test"}, SecretInfo: []inbox.SecretInfo{{ID: "a", NotAfter: noon, Secret: "env:A"}},
		BodyLimit: 1, PublicURL: "https://example.com", AnswerDeadline: time.Second, RateLimit: 1.5, RateBurst: 2,
		Networks:   []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")},
		AccessKeys: []inbox.AccessKey{{Username: "u", Secret: "p", NotAfter: noon}},
	}}}
)

func readTestFile(t *testing.T, name string) []byte {
	t.Helper()
	content, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func TestFormat1OpensWhole(t *testing.T) {
	t.Parallel()
	var requests []*Request
	err := decode(keys(t), ofRequests, readTestFile(t, "format1.spool"), &requests)
	if err != nil || !reflect.DeepEqual(requests, requestsInFormat1) {
		t.Errorf("the requests are %+v, %v", requests, err)
	}
	var sources Sources
	err = decode(keys(t), ofSources, readTestFile(t, "format1.sources"), &sources)
	if err != nil || !reflect.DeepEqual(sources, sourcesInFormat1) {
		t.Errorf("the sources are %+v, %v", sources, err)
	}
}

func TestUnreadableFilesNameTheCause(t *testing.T) {
	t.Parallel()
	whole := readTestFile(t, "format1.spool")
	for want, content := range map[string][]byte{
		"not a file of a spool":                  nil,
		"was changed":                            whole[:len(whole)-1],
		"changed or moved":                       readTestFile(t, "format1.sources"),
		"not configured: lost":                   bytes.Replace(whole, []byte(":test:"), []byte(":lost:"), 1),
		"release of inboxd wrote it in format 2": bytes.Replace(whole, []byte("spool 1"), []byte("spool 2"), 1),
	} {
		if err := decode(keys(t), ofRequests, content, &[]*Request{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
