//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"time"

	"github.com/inboxd/inboxd/e2e/chaos/internal/checker"
)

func (c *cluster) startBalancer(ctx context.Context) error {
	nodes, err := c.newNodes(ctx, "haproxy", 1, 80, 9999)
	if err != nil {
		return err
	}
	c.balancer = nodes[0]
	c.balancer.command = []string{"haproxy", "-db", "-f", "haproxy.cfg"}
	data := map[string]any{
		"Address": c.balancer.Address, "API": c.balancer.API, "Instances": c.instances, "Spool": c.options.Spool,
	}
	if err := writeConfig(c.balancer, "haproxy.cfg", data); err != nil {
		return err
	}
	return c.balancer.start(c.network)
}

// balancerInfo returns the fields of HAProxy's command "show info". It needs --spool.
func (c *cluster) balancerInfo() (map[string]string, error) {
	conn, err := net.DialTimeout("tcp4", c.balancer.API.String(), patience)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(patience)); err != nil {
		return nil, err
	}
	if _, err := io.WriteString(conn, "show info\n"); err != nil {
		return nil, err
	}
	response, err := io.ReadAll(conn)
	if err != nil {
		return nil, err
	}
	info := make(map[string]string)
	for line := range strings.Lines(string(response)) {
		name, value, _ := strings.Cut(line, ":")
		info[name] = strings.TrimSpace(value)
	}
	if info["CurrConns"] == "" || info["DroppedLogs"] == "" {
		return nil, fmt.Errorf(`HAProxy's "show info" lacks CurrConns or DroppedLogs: %q`, response)
	}
	return info, nil
}

// completeBalancerLog returns HAProxy's log after the senders have stopped. It fails if HAProxy has dropped a line,
// because the checker would blame inboxd for a failed request that has none.
func (c *cluster) completeBalancerLog(ctx context.Context) ([]byte, error) {
	var info map[string]string
	// HAProxy logs a request after it has sent the response, and before it releases the connection.
	if err := await(ctx, "HAProxy has logged all requests", func() (err error) {
		if info, err = c.balancerInfo(); err == nil && info["CurrConns"] != "0" {
			err = fmt.Errorf("%s connections are open", info["CurrConns"])
		}
		return err
	}); err != nil {
		return nil, err
	}
	if dropped := info["DroppedLogs"]; dropped != "0" {
		return nil, fmt.Errorf("HAProxy dropped %s of its log lines, so the failed requests can't be judged. "+
			"This is a fault of the test, not of inboxd: check the log's settings in e2e/chaos/config/haproxy.cfg", dropped)
	}
	return os.ReadFile(c.balancer.logFile())
}

// attributeFailures reads from HAProxy's log which instance each failed request was sent to, and whether the response
// was the instance's own.
func (c *cluster) attributeFailures(ctx context.Context, messages []checker.Message) error {
	if !c.options.Spool {
		return nil // the senders repeat failed requests, and HAProxy doesn't log them
	}
	log, err := c.completeBalancerLog(ctx)
	if err != nil {
		return err
	}
	for line := range strings.Lines(string(log)) {
		var (
			number                   int
			instance, state, retries string
		)
		_, err := fmt.Sscanf(line, "failed %d %s %s %s", &number, &instance, &state, &retries)
		if err != nil || number >= len(messages) {
			continue
		}
		// "--" is a normal end; see "Session state at disconnection" in HAProxy's manual.
		m := &messages[number]
		m.Instance = instance
		m.Answered = state == "--"
		m.Diverted = strings.HasPrefix(state, "D") && strings.HasPrefix(retries, "+")
	}
	return nil
}
