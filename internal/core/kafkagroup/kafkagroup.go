// Package kafkagroup finds the sources that disturb each other because they share a Kafka consumer group. It compares
// their settings, and doesn't ask the broker.
package kafkagroup

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/inbox"
)

// Default is the group of a source whose URL names none. Users' permissions and offsets belong to this name.
const Default = "inboxd"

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
	if !s.Enabled || s.Queue == "" {
		return member{}, false
	}
	u, err := inbox.ParseQueueURL(s.Queue)
	if err != nil || (u.Scheme != "kafka" && u.Scheme != "kafka+tls") {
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
