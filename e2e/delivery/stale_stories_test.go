//go:build system

package delivery_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// This file has the apps and the stories of TestEveryStaleStateIsReported.

const (
	storyObjects = 8
	usualType    = "customer.subscription.updated"
	rareType     = "customer.subscription.paused"
)

// objectState has the versions of an object that an app has accepted, in that order.
type objectState []int

func (s objectState) isStale() bool { return len(s) > 0 && s[len(s)-1] < slices.Max(s) }

// versionApp overwrites an object's state with each event that it accepts.
type versionApp struct {
	story        *story
	handler, url string

	mu       sync.Mutex
	objects  map[int]objectState
	failures map[string]int // the statuses for the events that it rejects
}

func newVersionApp(s *story, handler string) *versionApp {
	a := &versionApp{story: s, handler: handler, objects: map[int]objectState{}, failures: map[string]int{}}
	a.url = rig.NewDownstream(s.t, func(w http.ResponseWriter, _ *http.Request, body []byte) {
		var event struct {
			ID              string
			Number, Version int
		}
		if err := json.Unmarshal(body, &event); err != nil {
			s.t.Error(err)
		}
		a.mu.Lock()
		defer a.mu.Unlock()
		if status := a.failures[event.ID]; status != 0 {
			w.WriteHeader(status)
			return
		}
		a.objects[event.Number] = append(a.objects[event.Number], event.Version)
	}).URL
	return a
}

func (a *versionApp) states() map[int]objectState {
	a.mu.Lock()
	defer a.mu.Unlock()
	return maps.Clone(a.objects)
}

func (a *versionApp) reject(event string, status int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.failures[event] = status
}

// story is a shop behind inboxd connect. Its second handler subscribes only to the usual type.
type story struct {
	*storyRun
	name           string
	app, secondApp *versionApp
	versions       [storyObjects]int
	messages       []string
	told           []string
}

func newStory(run *storyRun, n int) *story {
	s := &story{storyRun: run, name: fmt.Sprint("shop", n)}
	s.app, s.secondApp = newVersionApp(s, s.name), newVersionApp(s, s.name+"-second")
	s.Expect(s.t, 0, "connect stripe --name "+s.name+" --to "+s.app.url+" --secret-file "+rig.TempFile(s.t, storySecret))
	s.Call(s.t, http.MethodPatch, "/handlers/"+s.name, map[string]any{"permanent_statuses": []int{422}}, nil)
	rig.RegisterHandler(s.t, s.Instance, s.secondApp.handler, s.secondApp.url, map[string]any{
		"sources": []string{s.name}, "message_types": []string{usualType}, "ordering": "key",
	})
	return s
}

// post sends an object's next version. The first app answers it with the status, until it is fixed.
func (s *story) post(object, status int) {
	s.versions[object]++
	version := s.versions[object]
	id := fmt.Sprintf("evt_%d_%d", object, version)
	s.app.reject(id, status)
	body := fmt.Appendf(nil, `{"id": %q, "type": %q, "created": %d, "number": %d, "version": %d,
		"data": {"object": {"id": "sub_%[4]d", "object": "subscription", "customer": "cus_%[4]d"}}}`,
		id, pickFrom(s.random, usualType, usualType, rareType), 1700000000+60*version, object, version)
	if _, header := rig.PostStripe(s.t, s.Instance, s.name, storySecret, body); header.Get("Inbox-Message") != "" {
		s.messages = append(s.messages, header.Get("Inbox-Message"))
	}
}

// runIntoTrouble gives each object three events. Some are parked, some are passed, and two are in the quarantine.
func (s *story) runIntoTrouble() {
	s.Call(s.t, http.MethodPatch, "/sources/"+s.name, map[string]any{"enabled": false}, nil)
	s.post(0, 0)
	s.post(1, 0)
	rig.Eventually(s.t, "the requests are kept", func() bool {
		var list client.QuarantineList
		s.Call(s.t, http.MethodGet, "/quarantine?source="+s.name, nil, &list)
		return len(list.Items) == 2
	})
	s.Call(s.t, http.MethodPatch, "/sources/"+s.name, map[string]any{"enabled": true}, nil)
	for range 3 {
		for object := range storyObjects {
			s.post(object, pickFrom(s.random, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 422, 422, 422, 500))
		}
	}
}

func (s *story) fixApp() {
	s.app.mu.Lock()
	defer s.app.mu.Unlock()
	clear(s.app.failures)
}

// update sends a new event for some objects.
func (s *story) update() {
	for range 2 {
		s.post(s.random.IntN(storyObjects), 0)
	}
}

// resend takes a way of sending events again. Sometimes the handler is paused meanwhile, and new events arrive.
func (s *story) resend(way string) {
	s.told = append(s.told, way)
	if s.random.IntN(3) > 0 || way == "a discarded replay" {
		waysToResend[way](s)
		return
	}
	s.told = append(s.told, "(paused)")
	s.Call(s.t, http.MethodPost, "/handlers/"+s.name+"/pause", nil, nil)
	s.update()
	waysToResend[way](s)
	s.Call(s.t, http.MethodPost, "/handlers/"+s.name+"/resume", nil, nil)
}

type fields = map[string]any

// job starts a job for the story's source.
func (s *story) job(action string, filter, more fields) (job client.Job) {
	filter["source"] = s.name
	body := fields{"action": action, "filter": filter, "all_handlers": true}
	maps.Copy(body, more)
	s.Call(s.t, http.MethodPost, "/jobs", body, &job)
	return job
}

func (s *story) awaitJob(job client.Job, until func(client.Job) bool) {
	rig.Eventually(s.t, "the job has made progress", func() bool {
		s.Call(s.t, http.MethodGet, fmt.Sprint("/jobs/", job.ID), nil, &job)
		return job.Status != client.JobRunning || until(job)
	})
}

func (s *story) parked() []client.Delivery {
	var list client.DeliveryList
	s.Call(s.t, http.MethodGet, "/deliveries?handler="+s.name+"&status=MANUAL_REQUIRED", nil, &list)
	return list.Items
}

// try posts a request that the state of a delivery may not allow.
func (s *story) try(path string, body fields) {
	status, err := rig.Operators{URL: s.Admin, Token: s.Token}.Call(s.t.Context(), http.MethodPost, path, body, nil)
	if err != nil && status != http.StatusConflict {
		s.t.Fatal(err)
	}
}

func (s *story) someMessages() (some []string) {
	for range 6 {
		some = append(some, pickFrom(s.random, s.messages...))
	}
	return some
}

func (s *story) actOnParked(action string) {
	for _, d := range s.parked() {
		s.try("/deliveries/"+d.ID+"/"+action, fields{"claim_seq": d.ClaimSeq})
	}
}

var waysToResend = map[string]func(*story){
	"only the automatic retries": func(*story) {},
	"a replay of the failed":     func(s *story) { s.job("replay", fields{"failed": true}, nil) },
	"a retry job":                func(s *story) { s.job("retry", fields{"handler": s.name}, nil) },
	"single retries":             func(s *story) { s.actOnParked("retry") },
	"single replays of the failed": func(s *story) {
		for _, d := range s.parked() {
			s.try("/messages/"+d.Message+"/replay", fields{"failed": true})
		}
	},
	"single replays": func(s *story) {
		for _, message := range s.someMessages() {
			s.try("/messages/"+message+"/replay", fields{})
		}
	},
	"a replay by numbers": func(s *story) {
		s.job("replay", fields{"status": "DONE", "messages": s.someMessages()}, nil)
	},
	"a replay of one type": func(s *story) { s.job("replay", fields{"status": "DONE", "message_type": rareType}, nil) },
	"a replay up to a time": func(s *story) {
		var middle struct{ Message client.Message }
		s.Call(s.t, http.MethodGet, "/messages/"+s.messages[len(s.messages)/2], nil, &middle)
		s.job("replay", fields{"status": "DONE", "to": middle.Message.ReceivedAt.Format(time.RFC3339Nano)}, nil)
	},
	"a replay of a list": func(s *story) {
		s.job("replay", fields{"message_type": usualType}, fields{"handlers": []string{s.name}})
	},
	"a replay of everything": func(s *story) { s.job("replay", fields{"status": "DONE"}, nil) },
	"a slow replay with new events": func(s *story) {
		s.job("replay", fields{"status": "DONE", "handler": s.name}, fields{"pace": 8})
		s.update()
	},
	"a cancelled replay": func(s *story) {
		job := s.job("replay", fields{"status": "DONE", "handler": s.name}, fields{"pace": 4})
		s.awaitJob(job, func(job client.Job) bool { return job.Moved > 0 })
		s.try(fmt.Sprint("/jobs/", job.ID, "/cancel"), fields{})
	},
	"a replay of the discarded": func(s *story) {
		s.actOnParked("discard")
		s.job("replay", fields{"status": "DISCARDED"}, nil)
	},
	"a discarded replay": func(s *story) { // the app rejects the newest event of an object this time
		s.app.reject(fmt.Sprint("evt_2_", s.versions[2]), 422)
		s.awaitJob(s.job("replay", fields{"status": "DONE"}, nil), func(client.Job) bool { return false })
		s.awaitNone(unparked+` AND handler_id = (SELECT id FROM handler WHERE name = $1)`, s.name)
		s.actOnParked("discard")
		s.fixApp()
	},
	"a replay to another handler": func(s *story) {
		s.job("replay", fields{"status": "DONE", "handler": s.name}, fields{"to_handler": s.secondApp.handler})
	},
	"a wider subscription": func(s *story) {
		s.Call(s.t, http.MethodPatch, "/handlers/"+s.secondApp.handler, fields{"message_types": []string{"*"}}, nil)
		s.job("replay", fields{"missed": true}, fields{"to_handler": s.secondApp.handler})
	},
	"the quarantine": func(s *story) { s.Verify(s.t, fields{"filter": fields{"source": s.name}}) },
}
