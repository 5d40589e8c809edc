package inbox

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

// QueueMessage is a message as received from a queue. Sheets read it like an HTTP request, so the queue's metadata is
// added to Header under the HeaderQueue… names.
type QueueMessage struct {
	Header http.Header // with names in canonical form
	Body   []byte
	// Original is the message as its producer wrote it, for handlers that are queues. It is nil if Header loses no
	// information.
	Original *QueueOriginal
}

// QueueGap is a range of messages that a queue removed before they were read.
type QueueGap struct {
	Part     string // what the positions refer to: a topic id and partition, or a stream and its creation time
	From, To int64  // the first missing position, and the first position after the gap
}

// The headers through which a sheet reads a queue's metadata about a message.
const (
	HeaderQueueID       = "Message-Id"     // the producer's id, or an id that the broker never reuses
	HeaderQueueType     = "Type"           // the message type
	HeaderQueueRoute    = "Routing-Key"    // the routing key or the subject
	HeaderQueueKey      = "Ordering-Key"   // messages with the same key must stay in order
	HeaderQueuePosition = "Queue-Position" // unique within the queue for all time; omitted if there is none
)

// QueueState is the current state of a source's queue.
type QueueState struct {
	SourceID int64
	Source   string    // the source's name
	At       time.Time // when the counts were taken; zero if never
	Lag      int64     // messages that are not stored yet
	Oldest   time.Time // when the oldest such message was written; zero if unknown or if there is none
	Held     int64     // unreadable messages that wait in quarantine for an operator, counted up to 100000
	Problem  string    // why the reader can't proceed; "" if it is working

	CountError string // why the latest count failed; "" if it didn't

	Skipped   int64     // messages that the queue removed unread during the last QueueGapShown
	SkippedAt time.Time // when the latest gap was detected; zero if there is none
}

// QueueGapShown is how long a gap is reported. The report ends only with time, because no action can recover the
// missing messages.
const QueueGapShown = 7 * 24 * time.Hour

// HeldMessages counts a queue's messages that wait in quarantine for an operator.
type HeldMessages struct {
	N      int64
	Oldest int64 // the quarantine id of the oldest one; 0 if there is none
}

// QueueURL is the address of a queue: scheme://[user@]host[:port][,host[:port]…][/path][?parameters].
type QueueURL struct {
	Scheme string
	User   string
	Hosts  []string // at least one, each with its port if the URL has one
	Path   string   // unescaped, without the leading slash
	Query  url.Values
}

// QueueSchemes lists the URL schemes for which inboxd has a driver.
var QueueSchemes = []string{"amqp", "amqps", "kafka", "kafka+tls", "nats", "nats+tls", "sqs"}

// IsQueueURL reports whether text is a queue URL with one of the QueueSchemes.
func IsQueueURL(text string) bool { return QueueURLOf(text) != nil }

// QueueURLOf returns the parsed URL if IsQueueURL, and otherwise nil.
func QueueURLOf(text string) *QueueURL {
	if u, err := ParseQueueURL(text); err == nil && slices.Contains(QueueSchemes, u.Scheme) {
		return u
	}
	return nil
}

// ErrQueueURL is the error that ParseQueueURL returns for an invalid URL.
var ErrQueueURL = errors.New("must be the URL of a queue, such as amqps://host/?queue=orders, without a password")

// ParseQueueURL parses the address of a queue. Unlike url.Parse, it supports several hosts.
func ParseQueueURL(text string) (*QueueURL, error) {
	scheme, rest, ok := strings.Cut(text, "://")
	end := strings.IndexAny(rest, "/?")
	if end < 0 {
		end = len(rest)
	}
	authority, rest := rest[:end], rest[end:]
	tail, err := url.Parse(rest)
	if !ok || err != nil || scheme == "" || strings.ContainsRune(text, '#') {
		return nil, ErrQueueURL
	}
	u := &QueueURL{Scheme: strings.ToLower(scheme), Path: strings.TrimPrefix(tail.Path, "/")}
	if u.Query, err = url.ParseQuery(tail.RawQuery); err != nil {
		return nil, ErrQueueURL
	}
	if at := strings.LastIndexByte(authority, '@'); at >= 0 {
		u.User, err = url.PathUnescape(authority[:at])
		if err != nil || u.User == "" || strings.Contains(authority[:at], ":") {
			return nil, ErrQueueURL
		}
		authority = authority[at+1:]
	}
	for host := range strings.SplitSeq(authority, ",") {
		one, err := url.Parse("//" + host)
		if err != nil || one.Hostname() == "" || one.Host != host {
			return nil, ErrQueueURL
		}
		u.Hosts = append(u.Hosts, host)
	}
	return u, nil
}

// Only returns an error if the URL has an unknown or repeated parameter. Ignoring a misspelled parameter could select
// the wrong queue.
func (u *QueueURL) Only(known ...string) error {
	for name, values := range u.Query {
		found := false
		for _, k := range known {
			found = found || k == name
		}
		if !found {
			return errors.New("has the unknown parameter " + name + "; valid parameters are " + strings.Join(known, ", "))
		}
		if len(values) > 1 {
			return errors.New("has the parameter " + name + " twice")
		}
	}
	return nil
}
