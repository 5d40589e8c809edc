// Package queuetest tests a driver against the contract of package queue, using a real server. It checks that no
// received message is lost, and that no write is confirmed unless the queue has the message.
package queuetest

import (
	"context"
	random "crypto/rand"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/testing/waiting" //nolint:depguard // this package is test support too
)

// Broker is a server under test, with the operations that a driver's test implements through its own client.
type Broker struct {
	Driver      queue.Driver
	Source      string             // a source's URL; each test replaces QUEUE by its queue's name
	Handler     string             // a handler's URL that writes to QUEUE
	Credentials *inbox.Credentials // with a user and password, unless the server has none

	// Make creates an empty queue that keeps the order of its messages.
	Make func(t testing.TB, name string)
	// Delete removes a queue with its messages, so that Make can create it again.
	Delete func(t testing.TB, name string)
	// Put publishes the messages and returns when the server has them. It ignores Delivery.
	Put func(t testing.TB, name string, messages ...queue.Outgoing)
	// Take waits for the message with the id last. It returns that message and all earlier ones, in order.
	Take func(t testing.TB, name, last string) []queue.Outgoing

	// PutUnusual publishes messages with all the features that the system has and HTTP lacks, such as binary keys and
	// typed headers. It returns their number, and a function that checks that the queue copy has them unchanged.
	PutUnusual func(t testing.TB, name string) (n int, check func(copy string))

	// The fields below are nil or zero if the system lacks the feature.

	// BareAcks is set if an acknowledgement names only a position. No driver can then keep one that is already on its
	// way from applying to a recreated queue that another reader has begun to read.
	BareAcks bool

	OwnIDs   bool               // messages are identified by the server's ids, not the publisher's
	Stop     func(t testing.TB) // stops the server
	Start    func(t testing.TB) // restarts it with its data
	TooLarge int                // a body size that the server rejects
	// Outlast returns after the server's timeout for unacknowledged messages. Until then, it calls hold as often as the
	// server requires.
	Outlast func(t testing.TB, name string, hold func())
}

// limit is the timeout for a test whose expected event never happens.
const limit = 3 * time.Minute

// Run tests the driver against the contract.
func Run(t *testing.T, b Broker) {
	// For inboxd's own drivers, the tests that wait for timeouts run beside the others, each on its own queue. The
	// functions of another Broker needn't be safe for that.
	var slow sync.WaitGroup
	beside := func(run func()) {
		slow.Go(run)
		if !waiting.Declared() {
			slow.Wait()
		}
	}
	start := func(name string, test func(*fixture)) { beside(func() { b.run(t, name, test) }) }
	beside(func() { t.Run("an interruption loses nothing", func(t *testing.T) { Interrupt(t, b) }) })
	start("two instances keep the order", twoKeepOrder)
	start("a server that is silent is no empty queue", tellsSilence)
	start("deliveries wait while the server is unreachable", waitsWhileDown)
	start("what is confirmed outlives a broken connection", writerCut)
	if b.hasPassword() {
		start("a reader's wrong password is told without it", readerPassword)
		start("a writer's wrong password is told without it", writerPassword)
	}
	for _, test := range []struct {
		name  string
		run   func(*fixture)
		needs bool
	}{
		{"messages come in order and as they were sent", readsInOrder, true},
		{"a batch that isn't settled is returned again", returnsAgain, true},
		{"what isn't settled comes again after a broken connection", survivesCut, true},
		{"what isn't settled comes again after Close", survivesClose, true},
		{"another reader takes over", takesOver, true},
		{"a batch is bounded in bytes", boundsBatch, b.PutUnusual != nil},
		{"an unsettled batch is not redelivered", outlasts, b.Outlast != nil},
		{"Next ends with its context", nextEnds, true},
		{"Close ends Next", closeEndsNext, true},
		{"a queue is found when it is made", findsQueue, true},
		{"State counts what isn't settled", counts, true},

		{"what is confirmed is there as it was sent", writes, true},
		{"queue to queue is byte for byte", copiesExactly, b.PutUnusual != nil},
		{"64 at once are all there", writesAtOnce, true},
		{"a replay is stored", storesReplay, true},
		{"without a queue nothing is confirmed", unroutable, true},
		{"one that is too large fails alone", tooLarge, b.TooLarge > 0},
		{"Write ends with its context if the server is frozen", writeEnds, true},
		{"a late copy never follows a newer message", keepsOrder, true},
	} {
		if test.needs {
			b.run(t, test.name, test.run)
		}
	}
	slow.Wait()
	if b.Stop != nil {
		b.run(t, "a reader and what is confirmed outlive a restart of the server", survivesRestart)
	}
}

func (b *Broker) run(t *testing.T, name string, test func(*fixture)) {
	t.Run(name, func(t *testing.T) {
		// Some clients set a short timeout of their own if the context has no deadline.
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		timeout := time.AfterFunc(limit, cancel)
		defer timeout.Stop()
		test(&fixture{T: t, Broker: *b, ctx: ctx, timeout: timeout, link: newLink(), name: "orders-" + rand()})
	})
}

func (b *Broker) hasPassword() bool { return b.Credentials != nil && b.Credentials.Basic != nil }

// fixture gives each test a unique queue name and its own link to the server.
type fixture struct {
	*testing.T
	Broker
	ctx     context.Context
	timeout *time.Timer // ends ctx
	link    *link
	name    string
	away    sync.RWMutex // held while the server is stopped
}

// restart stops the server, calls whileDown, and starts it again. That can take minutes on a busy machine, so the
// driver's limit counts from the end.
func (f *fixture) restart(whileDown func()) {
	f.Helper()
	f.away.Lock()
	defer f.away.Unlock()
	f.timeout.Stop()
	defer f.timeout.Reset(limit)
	f.Stop(f)
	whileDown()
	f.Start(f)
}

func (f *fixture) config(address string, credentials *inbox.Credentials) queue.Config {
	f.Helper()
	u, err := inbox.ParseQueueURL(strings.ReplaceAll(address, "QUEUE", f.name))
	if err != nil {
		f.Fatal(err)
	}
	return queue.Config{
		URL: u, Credentials: credentials, Dial: f.link.dial, Instance: "instance-" + rand(),
		Logger: zerolog.New(zerolog.NewTestWriter(f.T)),
	}
}

func (f *fixture) reader() queue.Reader {
	f.Helper()
	r, err := f.Driver.Reader(f.config(f.Source, f.Credentials))
	if err != nil {
		f.Fatalf("Reader: %v", err)
	}
	f.Cleanup(r.Close)
	return r
}

func (f *fixture) writer() queue.Writer {
	f.Helper()
	w, err := f.Driver.Writer(f.config(f.Handler, f.Credentials))
	if err != nil {
		f.Fatalf("Writer: %v", err)
	}
	f.Cleanup(w.Close)
	return w
}

// wrongPassword returns the credentials with another password.
func (f *fixture) wrongPassword() (*inbox.Credentials, string) {
	const password = "made-up-7Q2x"
	wrong := *f.Credentials
	wrong.Basic = &inbox.BasicCredential{Username: f.Credentials.Basic.Username, Password: password}
	return &wrong, password
}

// retry calls a function until it succeeds.
func (f *fixture) retry(what string, try func() error) {
	f.Helper()
	var before error // the last error may say only that the time is up
	for {
		err := try()
		if err == nil {
			return
		}
		if f.ctx.Err() != nil {
			f.Fatalf("%s: %v", what, errors.Join(before, err))
		}
		before = err
	}
}

// refusal checks an error that an operator must act on.
func (f *fixture) refusal(err error, says, secret string) {
	f.Helper()
	if err == nil || f.ctx.Err() != nil {
		f.Fatalf("error = %v, want one that says %q", err, says)
	}
	if !strings.Contains(err.Error(), says) {
		f.Errorf("error = %q, want it to say %q", err, says)
	}
	if secret != "" && strings.Contains(err.Error(), secret) {
		f.Errorf("error = %q, with the password in it", err)
	}
}

// ended checks the error of a call whose context has ended.
func (f *fixture) ended(call string, err error) {
	f.Helper()
	if f.ctx.Err() != nil {
		f.Fatalf("%s waited until the test's end", call)
	}
	if !errors.Is(err, context.Canceled) && !errors.Is(err, context.DeadlineExceeded) {
		f.Errorf("%s = %v after its context had ended, want the context's error", call, err)
	}
}

// rand returns a suffix that makes a name unique, even on servers that outlive a test.
func rand() string { return strings.ToLower(random.Text()[:8]) }
