//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"strings"
)

func (c *cluster) startEtcd(ctx context.Context) (err error) {
	if c.etcd, err = c.startEtcdCluster(ctx, "etcd"); err != nil {
		return err
	}
	return await(ctx, "etcd has started", func() error { return etcdWorks(ctx, c.etcd) })
}

// startEtcdCluster starts three members, without waiting for them. It returns the nodes even with an error.
func (c *cluster) startEtcdCluster(ctx context.Context, kind string) ([]*node, error) {
	nodes, err := c.newNodes(ctx, kind, 3, 2379, 2380)
	if err != nil {
		return nil, err
	}
	var members []string
	for _, n := range nodes {
		members = append(members, n.Name+"=http://"+n.API.String())
	}
	for _, n := range nodes {
		client := "http://" + n.Address.String()
		peer := "http://" + n.API.String()
		n.command = []string{
			"etcd", "--name", n.Name, "--data-dir", "data", "--initial-cluster", strings.Join(members, ","),
			"--listen-client-urls", client, "--advertise-client-urls", client,
			"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
			"--heartbeat-interval", "250", "--election-timeout", "2000", // the defaults cause elections on a busy machine
			"--pre-vote", "--enable-v2", // config/patroni.yml says why it needs v2
		}
		if err := n.start(c.network); err != nil {
			return nodes, err
		}
	}
	return nodes, nil
}

// etcdWorks returns nil if each member can serve a read that needs a quorum.
func etcdWorks(ctx context.Context, members []*node) error {
	for _, n := range members {
		if _, err := get(ctx, n.Address, "/health", ""); err != nil {
			return err
		}
	}
	return nil
}

func (c *cluster) etcdLeader(ctx context.Context) (*node, error) {
	for _, n := range c.etcd {
		if metrics, _ := get(ctx, n.Address, "/metrics", ""); bytes.Contains(metrics, []byte("\netcd_server_is_leader 1")) {
			return n, nil
		}
	}
	return nil, errors.New("etcd has no leader")
}
