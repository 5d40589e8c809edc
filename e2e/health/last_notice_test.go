//go:build system

package health_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/alerttest"
)

// TestLastNotice runs the stories side by side, because each waits a minute for its incident to open, and another for
// it to close. The judge compares the chat's last message with what the app lacks.
func TestLastNotice(t *testing.T) {
	t.Parallel()
	shared := newWatchedInbox(t, rig.NewWorld(t))
	var running sync.WaitGroup
	for _, story := range stories {
		running.Go(func() {
			t.Run(story.name, func(t *testing.T) {
				in := shared
				if story.install != nil {
					in = story.install(t)
				}
				s := newShop(t, in, story.name)
				story.play(s)
				s.judge(story)
			})
		})
	}
	running.Wait()
	shared.awaitResolvedPager(t)
}

func (s *shop) judge(story story) {
	last := s.awaitMessage("incident closed")
	title, text, _ := strings.Cut(last, "\n")
	lacking := s.lacking()
	if (len(lacking) > 0) != story.loses {
		s.Fatalf("the story went wrong: the app lacks %q, and the chat says: %s", lacking, last)
	}

	commands := commandsIn(text)
	switch resolved := strings.Contains(title, "Resolved"); {
	case len(lacking) == 0 && (!resolved || !plainEnd.MatchString(text)):
		s.Fatalf("the app lacks nothing, but the chat's last message is: %s", last)
	case len(lacking) > 0 && resolved:
		s.Fatalf("the app lacks %q, but the chat's last message is: %s", lacking, last)
	}
	rig.WantTexts(s.T, "the last message", text, story.says...)

	messages := s.messages()
	s.Logf("the chat says:\n%s", strings.Join(messages, "\n"))
	if words := len(strings.Fields(messageText(messages[0]))); words > 70 {
		s.Errorf("the first message has %d words: %s", words, messages[0])
	}
	if len(commandsIn(messages[0])) == 0 {
		s.Errorf("the first message names no command: %s", messages[0])
	}
	if !story.commandsRepair {
		return
	}
	for _, command := range commands {
		command = s.filledIn(command)
		s.in.Shell(s.T, command)
		if repair, isDryRun := strings.CutSuffix(command, " --dry-run"); isDryRun {
			s.in.Shell(s.T, repair)
		}
	}
	rig.Eventually(s, fmt.Sprintf("the commands %q repair the app", commands), func() bool { return s.lacking() == nil })
}

var (
	plainEnd = regexp.MustCompile(
		`^The incident that began at \S+ is over\.( At its worst it affected \d+ messages?\.)?\n`)
	quotedCommand = regexp.MustCompile("`(inboxd [^`]+)`")
)

// messageText returns the line of a chat's message that has the notice's text.
func messageText(message string) string { return strings.Split(message, "\n")[1] }

func commandsIn(message string) (commands []string) {
	for _, match := range quotedCommand.FindAllStringSubmatch(message, -1) {
		commands = append(commands, match[1])
	}
	return commands
}

// watchedInbox is an installation whose incidents go to a chat and to PagerDuty.
type watchedInbox struct {
	*rig.Instance
	w           *rig.World
	chat, pager *alerttest.Fake

	settings []func(*gateway.Config)
	role     string // with which the instance connects; set only if a story has the installation to itself
}

func newWatchedInbox(t *testing.T, w *rig.World, change ...func(*gateway.Config)) *watchedInbox {
	in := &watchedInbox{
		Instance: w.Start(t, change...), w: w, chat: alerttest.New(t, "slack"), pager: alerttest.New(t, "pagerduty"),
		settings: change,
	}
	const create = "handlers create --source inboxd "
	in.Expect(t, 0, create+"chat --format slack --to-file "+rig.TempFile(t, in.chat.URL))
	in.Expect(t, 0, create+"pager --format pagerduty --to-file "+rig.TempFile(t, in.pager.URL))
	return in
}

func (in *watchedInbox) awaitResolvedPager(t *testing.T) {
	if !t.Failed() {
		rig.Eventually(t, "PagerDuty has no open alert", func() bool { return in.pager.OpenIncidents() == 0 })
	}
}

// shop is a Stripe account and its app, which keeps the status of each subscription.
type shop struct {
	*testing.T
	in   *watchedInbox
	name string // of its source and its handler
	app  string // the URL

	events  int
	sent    map[string]string // the latest status of each subscription at the provider
	down    atomic.Bool       // the app answers 503
	rejects atomic.Value      // a status to which the app answers 500

	mu       sync.Mutex
	stored   map[string]string // like sent, at the app; guarded by mu
	requests map[string]int    // by subscription; guarded by mu
}

const shopSecret = "whsec_M8bq2LxT7vRk4NcW9dZs5HfJ3gYp6AeU"

func newShop(t *testing.T, in *watchedInbox, name string) *shop {
	s := &shop{T: t, in: in, name: name, sent: map[string]string{}, stored: map[string]string{}}
	s.requests = map[string]int{}
	s.app = rig.NewDownstream(t, s.serve).URL
	in.Command(t, 0, "connect", "stripe", "--name", name, "--to", s.app, "--secret-file", rig.TempFile(t, shopSecret))
	// Quick retries show early that the app still fails, or that it works again.
	s.run("handlers change NAME --backoff-base 2s --backoff-cap 5s --max-retry-count 100 --breaker-pause 5s")
	return s
}

func (s *shop) serve(w http.ResponseWriter, _ *http.Request, body []byte) {
	var event struct {
		Data struct{ Object struct{ ID, Status string } }
	}
	if err := json.Unmarshal(body, &event); err != nil {
		s.Errorf("the app got %s: %v", body, err)
	}
	switch subscription := event.Data.Object; {
	case s.down.Load():
		w.WriteHeader(http.StatusServiceUnavailable)
	case s.rejects.Load() == subscription.Status:
		w.WriteHeader(http.StatusInternalServerError)
	default:
		s.mu.Lock()
		defer s.mu.Unlock()
		s.stored[subscription.ID] = subscription.Status
		s.requests[subscription.ID]++
	}
}

// requestsFor returns how many events about a subscription the app has accepted.
func (s *shop) requestsFor(subscription string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.requests[subscription]
}

// run runs a command, in which NAME stands for the shop's source or handler.
func (s *shop) run(line string) {
	s.Helper()
	s.in.Expect(s.T, 0, strings.ReplaceAll(line, "NAME", s.name))
}

// send changes a subscription at the provider, which sends the event once. It must get the status want.
func (s *shop) send(subscription, status string, want int) {
	s.Helper()
	s.sendSigned(shopSecret, subscription, status, want)
}

func (s *shop) sendSigned(secret, subscription, status string, want int) {
	s.Helper()
	s.events++
	s.sent[subscription] = status
	created := time.Now().Add(time.Duration(s.events-100) * time.Minute)
	body := fmt.Appendf(nil, `{"id": "evt_%d", "type": "customer.subscription.updated", "created": %d, `+
		`"data": {"object": {"object": "subscription", "id": %q, "customer": "cus_%[3]s", "status": %q}}}`,
		s.events, created.Unix(), subscription, status)
	if got, _ := rig.PostStripe(s.T, s.in.Instance, s.name, secret, body); got != want {
		s.Fatalf("the event about %s got %d, want %d", subscription, got, want)
	}
}

// sendUntilStored sends an event, and waits until the app has it.
func (s *shop) sendUntilStored(subscription, status string) {
	s.Helper()
	s.send(subscription, status, http.StatusOK)
	rig.Eventually(s, "the app has "+subscription, func() bool { return !slices.Contains(s.lacking(), subscription) })
}

// lacking returns the subscriptions that are missing or stale at the app.
func (s *shop) lacking() (subscriptions []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(s.sent)) {
		if s.stored[id] != s.sent[id] {
			subscriptions = append(subscriptions, id)
		}
	}
	return subscriptions
}

// messages returns what the chat has said about the shop, without the instance's direct notices about the database.
func (s *shop) messages() (messages []string) {
	about := regexp.MustCompile(`^.* for (source|handler) ` + s.name + `\s`)
	if s.in.role != "" {
		about = regexp.MustCompile(`^.* for the installation\n`)
	}
	for _, shown := range s.in.chat.Shown() {
		isDirect := strings.Contains(shown.Text, "write to the database")
		if about.MatchString(shown.Text) && !isDirect {
			messages = append(messages, shown.Text)
		}
	}
	return messages
}

// awaitMessage waits until the chat's last message about the shop has a text, and returns the message.
func (s *shop) awaitMessage(text string) (last string) {
	s.Helper()
	rig.Eventually(s, "the chat says: "+text, func() bool {
		if messages := s.messages(); messages != nil {
			last = messages[len(messages)-1]
		}
		return strings.Contains(last, text)
	})
	return last
}

// awaitAlert waits for the chat's first message about the shop.
func (s *shop) awaitAlert() {
	s.Helper()
	rig.Eventually(s, "the chat has an alert", func() bool { return s.messages() != nil })
}
