// Package kafkagroup finds a Kafka source's consumer group, and the sources that disturb each other because they share
// one. It compares their settings, and doesn't ask the broker.
package kafkagroup

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Default is the group of a stored source whose URL names none. Users' permissions and offsets belong to this name.
const Default = "inboxd"

// Missing reports whether a source's URL is Kafka's, and names no group.
func Missing(queue string) bool {
	u, ok := parse(queue)
	return ok && u.Query.Get("group") == ""
}

// Named returns a source's URL with the group Default if its group is Missing. It returns any other URL unchanged.
func Named(queue string) string {
	if !Missing(queue) {
		return queue
	}
	address, query, _ := strings.Cut(queue, "?")
	parameters := slices.DeleteFunc(strings.Split(query, "&"), func(parameter string) bool {
		parsed, _ := url.ParseQuery(parameter) // parse has checked it
		return parsed.Has("group")
	})
	return address + "?" + strings.Join(append(parameters, "group="+Default), "&")
}

func parse(queue string) (_ *inbox.QueueURL, isKafka bool) {
	u, err := inbox.ParseQueueURL(queue)
	return u, err == nil && (u.Scheme == "kafka" || u.Scheme == "kafka+tls")
}

// Conflict names the other sources that disturb a source. One source can be in both lists.
type Conflict struct {
	// SameTopic has those that read its topic. The group gives each partition to only one of them.
	SameTopic []string
	// OtherLogin has those that log in as another user. One member assigns the partitions for the whole group, and omits
	// the topics that its own user may not see.
	OtherLogin []string
}

// Conflicts returns the conflict of each source that has one, by the source's name.
func Conflicts(sources []*inbox.Source) map[string]Conflict {
	var members []member
	for _, s := range sources {
		if m, ok := memberOf(s); ok {
			members = append(members, m)
		}
	}
	conflicts := map[string]Conflict{}
	for _, m := range members {
		var c Conflict
		for _, other := range members {
			if other.source == m.source || !m.sharesGroup(other) {
				continue
			}
			if other.topic == m.topic {
				c.SameTopic = append(c.SameTopic, other.source)
			}
			if other.login.differs(m.login) {
				c.OtherLogin = append(c.OtherLogin, other.source)
			}
		}
		if c.SameTopic != nil || c.OtherLogin != nil {
			conflicts[m.source] = c
		}
	}
	return conflicts
}

// IsMember reports whether a source joins a consumer group. A disabled source doesn't.
func IsMember(s *inbox.Source) bool {
	_, ok := memberOf(s)
	return ok
}

// member is a source in its consumer group.
type member struct {
	source       string
	brokers      []string // host:port
	cluster      string   // the logical cluster, where several are behind one address
	group, topic string
	login        login
}

func memberOf(s *inbox.Source) (member, bool) {
	u, isKafka := parse(s.Queue)
	if !s.Enabled || !isKafka {
		return member{}, false
	}
	m := member{
		source: s.Name, cluster: u.Query.Get("extension_logicalCluster"),
		group: cmp.Or(u.Query.Get("group"), Default), topic: u.Query.Get("topic"), login: loginOf(s, u),
	}
	for _, host := range u.Hosts {
		address := url.URL{Host: strings.ToLower(host)}
		m.brokers = append(m.brokers, net.JoinHostPort(address.Hostname(), cmp.Or(address.Port(), "9092")))
	}
	return m, true
}

func (m member) sharesGroup(other member) bool {
	return m.group == other.group && m.cluster == other.cluster &&
		slices.ContainsFunc(m.brokers, func(broker string) bool { return slices.Contains(other.brokers, broker) })
}
