package providers_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/eventstest"
	"github.com/inboxd/inboxd/providers"
)

const listedSourceURL = "https://mock.example/in/mock"

func builtIn(t *testing.T) *providers.Catalog {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	return catalog
}

func openList(
	t *testing.T, catalog *providers.Catalog, source *inbox.Source, access providers.EventAccess,
) *providers.EventList {
	t.Helper()
	list, err := catalog.EventList(source, access)
	if err != nil {
		t.Fatalf("EventList: %v", err)
	}
	return list
}

func accessTo(f *eventstest.Fake) providers.EventAccess {
	return providers.EventAccess{Key: f.Key(), Config: f.Config(), Transport: f.Transport()}
}

// loopbackList returns the list of a fake on loopback.
func loopbackList(t *testing.T, f *eventstest.Fake) *providers.EventList {
	t.Helper()
	access := accessTo(f)
	access.Transport = &http.Transport{}
	return openList(t, f.Catalog(), f.Source(), access)
}

// withEachFake runs a test for each provider's built-in sheet, in memory and with a fake clock. The fake has 30 events,
// one a minute, and pages of 7 items.
func withEachFake(t *testing.T, test func(t *testing.T, name string, f *eventstest.Fake, l *providers.EventList)) {
	for _, name := range eventstest.Providers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withFake(t, name, func(t *testing.T, f *eventstest.Fake, l *providers.EventList) { test(t, name, f, l) })
		})
	}
}

func withFake(t *testing.T, name string, test func(*testing.T, *eventstest.Fake, *providers.EventList)) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(26 * 365 * 24 * time.Hour) // the fake clock starts in 2000, before any Unix time had 10 digits
		f := eventstest.New(t, name)
		f.Add(30, time.Now().Add(-time.Hour), time.Minute, "")
		f.SetPageSize(7)
		test(t, f, openList(t, builtIn(t), f.Source(), accessTo(f)))
	})
}

// listedIDs returns the distinct ids of a span, sorted, and the first error.
func listedIDs(t *testing.T, l *providers.EventList, since, until time.Time) (ids []string, err error) {
	for event, failed := range l.List(t.Context(), since, until) {
		if err = failed; err != nil {
			break
		}
		ids = append(ids, event.ID)
	}
	slices.Sort(ids)
	return slices.Compact(ids), err
}

func listAll(t *testing.T, l *providers.EventList) ([]string, error) {
	return listedIDs(t, l, time.Now().Add(-24*time.Hour), time.Now())
}

func idsOf(f *eventstest.Fake, from, to int) (ids []string) {
	for i := from; i < to; i++ {
		ids = append(ids, f.ID(i))
	}
	return ids
}

func wantAllListed(t *testing.T, f *eventstest.Fake, l *providers.EventList) {
	t.Helper()
	if ids, err := listAll(t, l); err != nil || !slices.Equal(ids, idsOf(f, 0, f.Len())) {
		t.Errorf("List = %d ids, %v, want all %d", len(ids), err, f.Len())
	}
}

func wantFailure(t *testing.T, err error, kind providers.EventListFailure, detail string) providers.EventListError {
	t.Helper()
	failed, ok := errors.AsType[*providers.EventListError](err)
	if !ok || failed.Kind != kind || !strings.Contains(failed.Error(), detail) {
		t.Fatalf("error = %#v, want the kind %s and %q", err, kind, detail)
	}
	return *failed
}

func TestEveryListHasAFake(t *testing.T) {
	t.Parallel()
	catalog := builtIn(t)
	names := slices.DeleteFunc(catalog.Names(), func(name string) bool {
		p, _ := catalog.Provider(name)
		return p.Events == nil
	})
	if !slices.Equal(names, eventstest.Providers) || len(names) != 10 {
		t.Errorf("sheets with events = %v, want the ten fakes %v", names, eventstest.Providers)
	}
	_, err := catalog.EventList(&inbox.Source{Provider: "slack"}, providers.EventAccess{})
	if !errors.Is(err, providers.ErrNoEventList) {
		t.Errorf("EventList of slack = %v, want ErrNoEventList", err)
	}
}

// Every listed event gives the message that its webhook gives, for each variant and with business keys.
func TestListedEventsEqualWebhooks(t *testing.T) {
	t.Parallel()
	catalog := builtIn(t)
	for _, name := range eventstest.Providers {
		provider, _ := catalog.Provider(name)
		for _, variant := range provider.Variants {
			t.Run(name+"/"+variant.Name, func(t *testing.T) {
				t.Parallel()
				f := eventstest.New(t, name)
				f.Add(40, time.Now().Add(-20*time.Hour), 30*time.Minute, "")
				f.SetPageSize(7)
				source := f.Source()
				source.Variant = variant.Name
				if variant.BizKey != "" {
					source.Settings = withSetting(t, source.Settings, "biz_key", map[string]any{"types": []string{"*"}})
				}
				access := accessTo(f)
				access.Transport = &http.Transport{}
				list := openList(t, f.Catalog(), source, access)
				want := map[string]providers.Item{}
				for i := 10; i < 30; i++ {
					item := itemOfWebhook(t, f, i, source)
					want[item.MessageID] = item
				}
				found := map[string]bool{}
				for event, err := range list.List(t.Context(), f.Time(10), f.Time(29)) {
					if err != nil {
						t.Fatal(err)
					}
					if summary := event; event.Item == nil {
						event, err = list.Fetch(t.Context(), event.Ref)
						if err != nil || event.ID != summary.ID || !event.Time.Equal(summary.Time) {
							t.Fatalf("Fetch = %s at %v, %v, want %s at %v", event.ID, event.Time, err, summary.ID, summary.Time)
						}
					}
					found[event.ID] = true
					compareWithWebhook(t, event, want[event.ID], provider.Events.Signed)
					if i := int(event.Time.Sub(f.Time(0)) / (30 * time.Minute)); !strings.HasSuffix(f.ID(i), event.ID[4:]) {
						t.Errorf("%s has the time of event %d", event.ID, i)
					}
					if header := catalog.SignatureHeader(source); event.Header.Get(header) != "" {
						t.Errorf("%s has the header %s", event.ID, header)
					}
				}
				if len(found) != len(want) {
					t.Errorf("List found %d events, want %d", len(found), len(want))
				}
			})
		}
	}
}

func withSetting(t *testing.T, settings []byte, key string, value any) []byte {
	t.Helper()
	all := map[string]any{}
	if len(settings) > 0 {
		if err := json.Unmarshal(settings, &all); err != nil {
			t.Fatal(err)
		}
	}
	all[key] = value
	text, _ := json.Marshal(all)
	return text
}

// itemOfWebhook returns the message of an event's webhook at a source, which may have another variant than the fake's.
func itemOfWebhook(t *testing.T, f *eventstest.Fake, i int, source *inbox.Source) providers.Item {
	t.Helper()
	v, err := builtIn(t).Configure(source)
	if err != nil {
		t.Fatal(err)
	}
	webhook := f.Webhook(i, listedSourceURL)
	if source.Provider == "easypost" { // its variants sign differently
		webhook, err = v.Sign(providers.Draft{Path: webhook.Path, Body: webhook.Body, Now: webhook.Now})
		if err != nil {
			t.Fatal(err)
		}
	}
	items, err := v.Verify(webhook)
	if err != nil {
		t.Fatal(err)
	}
	return items[0]
}

func compareWithWebhook(t *testing.T, event providers.Event, want providers.Item, signed bool) {
	t.Helper()
	fields := func(i providers.Item) []any {
		body, _ := providers.ReadJSON(i.Body)
		if signed {
			body = nil // the fake signs again, and each signature of ECDSA is different
		}
		return []any{i.MessageID, i.MessageType, i.OrderingKey, i.BizKey, i.EventTime.UTC(), i.Part, i.Remarks, body}
	}
	if got, want := fields(*event.Item), fields(want); !reflect.DeepEqual(got, want) || event.ID != event.Item.MessageID {
		t.Errorf("%s = %v, want %v", event.ID, got, want)
	}
}

func TestListOfAnEmptySpan(t *testing.T) {
	t.Parallel()
	withEachFake(t, func(t *testing.T, _ string, f *eventstest.Fake, l *providers.EventList) {
		if ids, err := listedIDs(t, l, f.Time(29).Add(time.Minute), time.Now()); len(ids) > 0 || err != nil {
			t.Errorf("List = %v, %v, want nothing", ids, err)
		}
	})
}

// An empty page in the middle is followed if it has a cursor, and is an error otherwise.
func TestListWithAnEmptyPage(t *testing.T) {
	t.Parallel()
	withEachFake(t, func(t *testing.T, name string, f *eventstest.Fake, l *providers.EventList) {
		f.OnRequest(func(*http.Request) {
			if f.Requests() == 3 {
				f.EmptyPage()
			}
		})
		if slices.Contains([]string{"apple-app-store", "chargebee", "github", "paypal", "square"}, name) {
			wantAllListed(t, f, l)
			return
		}
		_, err := listAll(t, l)
		wantFailure(t, err, providers.ListMalformed, "can't be read to its end")
	})
}

func TestListWhileEventsArrive(t *testing.T) {
	t.Parallel()
	withEachFake(t, func(t *testing.T, _ string, f *eventstest.Fake, l *providers.EventList) {
		f.OnRequest(func(*http.Request) { f.Add(1, time.Now(), 0, "") })
		ids, err := listedIDs(t, l, f.Time(0), time.Now().Add(time.Hour))
		if err != nil || len(ids) < 30 || !slices.Equal(ids[:30], idsOf(f, 0, 30)) {
			t.Errorf("List = %v, %v, want the first 30 events among them", ids, err)
		}
	})
}

func TestListWithAnExpiredKey(t *testing.T) {
	t.Parallel()
	withEachFake(t, func(t *testing.T, name string, f *eventstest.Fake, l *providers.EventList) {
		f.OnRequest(func(*http.Request) {
			if f.Requests() == 3 {
				f.ExpireKey()
			}
		})
		_, err := listAll(t, l)
		provider, _ := builtIn(t).Provider(name)
		wantFailure(t, err, providers.ListKeyRefused, provider.Events.Right)
		if strings.Contains(err.Error(), f.Key().Reveal()) || strings.Contains(err.Error(), "invalid credentials") {
			t.Errorf("the error quotes the answer: %v", err)
		}
		if f.Requests() > 4 { // PayPal is asked for a new token once
			t.Errorf("%d requests, want no retry", f.Requests())
		}
		f.RestoreKey()
		wantAllListed(t, f, l)
	})
}

// Chargebee's smallest plan has 150 requests a minute, which the list shares with the app.
func TestChargebeesListLeavesMostRequestsToTheApp(t *testing.T) {
	t.Parallel()
	provider, _ := builtIn(t).Provider("chargebee")
	if perMinute := 60 * provider.Events.Rate; perMinute > 150/2 {
		t.Errorf("the list takes %d of 150 requests a minute", perMinute)
	}
}

func TestListKeepsItsPace(t *testing.T) {
	t.Parallel()
	withEachFake(t, func(t *testing.T, name string, f *eventstest.Fake, l *providers.EventList) {
		provider, _ := builtIn(t).Provider(name)
		var last time.Time
		f.OnRequest(func(*http.Request) {
			want := time.Second / time.Duration(provider.Events.Rate)
			if f.Requests() == 4 {
				want = 42 * time.Second
			}
			if got := time.Since(last); f.Requests() > 1 && got != want {
				t.Errorf("request %d came after %v, want %v", f.Requests(), got, want)
			}
			last = time.Now()
			if f.Requests() == 3 {
				f.Fail(1, http.StatusTooManyRequests, "42")
			}
		})
		wantAllListed(t, f, l)
	})
}

func TestListFailures(t *testing.T) {
	t.Parallel()
	withEachFake(t, func(t *testing.T, _ string, f *eventstest.Fake, l *providers.EventList) {
		f.Fail(3, http.StatusBadGateway, "")
		wantAllListed(t, f, l)
		for _, c := range []struct {
			status, requests int
			kind             providers.EventListFailure
		}{
			{500, 4, providers.ListUnavailable},
			{429, 4, providers.ListRateLimited},
			{403, 1, providers.ListKeyRefused},
			{400, 1, providers.ListRejected},
			{404, 1, providers.ListRejected},
			{301, 1, providers.ListRejected},
			{204, 1, providers.ListMalformed},
		} {
			f.Fail(10, c.status, "")
			before := f.Requests()
			_, err := listAll(t, l)
			failed := wantFailure(t, err, c.kind, l.Host())
			if got := f.Requests() - before; got != c.requests || failed.Status != c.status {
				t.Errorf("status %d: %d requests and the status %d, want %d", c.status, got, failed.Status, c.requests)
			}
		}
	})
}

func TestListRenewsItsToken(t *testing.T) {
	t.Parallel()
	withFake(t, "paypal", func(t *testing.T, f *eventstest.Fake, l *providers.EventList) {
		tokens := 0
		f.OnRequest(func(r *http.Request) {
			if r.Method == http.MethodPost {
				tokens++
			}
			if f.Requests() == 4 {
				f.ExpireTokens()
			}
		})
		wantAllListed(t, f, l)
		if tokens != 2 {
			t.Errorf("%d requests for a token, want 2", tokens)
		}
	})
}

// Apple's tokens expire after minutes, and a check may take hours.
func TestListSignsFreshTokens(t *testing.T) {
	t.Parallel()
	withFake(t, "apple-app-store", func(t *testing.T, f *eventstest.Fake, l *providers.EventList) {
		wantAllListed(t, f, l)
		time.Sleep(2 * time.Hour)
		wantAllListed(t, f, l)
	})
}

func TestListWithoutTimeFilterStopsEarly(t *testing.T) {
	t.Parallel()
	withFake(t, "github", func(t *testing.T, f *eventstest.Fake, l *providers.EventList) {
		ids, err := listedIDs(t, l, f.Time(25), f.Time(27))
		if err != nil || !slices.Equal(ids, idsOf(f, 25, 28)) || f.Requests() != 2 {
			t.Errorf("List = %v, %v in %d requests, want events 25 to 27 in 2", ids, err, f.Requests())
		}
	})
}

// Some lists are empty if their config is wrong, which must not read as "nothing is missing".
func TestListProbes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ provider, config, value, want string }{
		{"polar", "endpoint_id", "00000000-0000-4000-8000-000000000000", "doesn't know the endpoint"},
		{"paddle", "destination", "ntfset_" + strings.Repeat("0", 26), "no notification at all"},
		{"square", "environment", "sandbox", "may be switched off"},
	} {
		f := eventstest.New(t, c.provider)
		if c.provider != "square" {
			f.Add(1, time.Now().Add(-time.Hour), 0, "")
		}
		access := accessTo(f)
		access.Config[c.config] = c.value
		_, err := listAll(t, openList(t, builtIn(t), f.Source(), access))
		wantFailure(t, err, providers.ListRejected, c.want)
	}
}

func TestIDsOfRefusedRequests(t *testing.T) {
	t.Parallel()
	withEachFake(t, func(t *testing.T, name string, f *eventstest.Fake, l *providers.EventList) {
		// This source has other secrets, or for Apple another app.
		other, _ := builtIn(t).Mock(name, "")
		if name == "apple-app-store" {
			other.Secrets, other.Settings = f.Source().Secrets, []byte(`{"config": {"bundle_id": "com.example.other"}}`)
		}
		webhook := f.Webhook(3, listedSourceURL)
		if v, _ := builtIn(t).Configure(other); v == nil {
			t.Fatal("the other source is not valid")
		} else if _, err := v.Verify(webhook); err == nil {
			t.Fatal("the other source accepts the webhook")
		}
		if ids := openList(t, builtIn(t), other, accessTo(f)).IDs(webhook); !slices.Equal(ids, []string{f.ID(3)}) {
			t.Errorf("IDs = %v, want %s", ids, f.ID(3))
		}
		if ids := l.IDs(&providers.Request{Body: []byte("junk")}); ids != nil {
			t.Errorf("IDs of junk = %v, want none", ids)
		}
	})
}

func TestSignedListIsVerified(t *testing.T) {
	t.Parallel()
	withFake(t, "apple-app-store", func(t *testing.T, f *eventstest.Fake, _ *providers.EventList) {
		trustsApple := f.Source()
		trustsApple.Secrets = nil
		_, err := listAll(t, openList(t, builtIn(t), trustsApple, accessTo(f)))
		wantFailure(t, err, providers.ListUnreadable, "unknown_key")
	})
}

func TestListVersion(t *testing.T) {
	t.Parallel()
	withFake(t, "stripe", func(t *testing.T, f *eventstest.Fake, l *providers.EventList) {
		f.SetVersion("2020-08-27")
		var listed []byte
		for event, err := range l.List(t.Context(), f.Time(0), f.Time(0)) {
			if err != nil {
				t.Fatal(err)
			}
			listed = event.Item.Body
		}
		for want, body := range map[string][]byte{
			"2020-08-27":             listed,
			"2025-08-27.basil":       f.Webhook(0, listedSourceURL).Body,
			"2020-08-27 (live mode)": []byte(`{"api_version": "2020-08-27", "livemode": true}`),
			"":                       []byte("junk"),
		} {
			if got := l.Version(body); got != want {
				t.Errorf("Version = %q, want %q", got, want)
			}
		}
	})
}
