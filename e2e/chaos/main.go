//go:build linux

// Chaos tests inboxd on a real cluster: three PostgreSQL servers under Patroni, three etcd members, three instances
// and HAProxy, and optionally a spool on SeaweedFS. It sends webhooks, injects faults in a seeded order, and has the
// package checker judge what senders and handlers observed. e2e/chaos/README.md explains how to run it.
//
// It exits with status 1 if inboxd broke a rule, and with 2 if the test couldn't be completed.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/alecthomas/kong"
)

type options struct {
	Inboxd      string        `required:"" type:"existingfile" placeholder:"PATH" help:"The inboxd program to test."`
	Messages    int           `default:"50000" help:"Minimum number of messages. The load continues until the last fault is repaired."`
	Rate        int           `default:"200" help:"Maximum number of new messages per second."`
	Senders     int           `default:"64" help:"Number of concurrent senders. More senders make larger batches, which cost less CPU."`
	Seed        uint64        `placeholder:"N" help:"Seed for the order and timing of the faults. By default it is random."`
	Replication string        `default:"synchronous" enum:"synchronous,asynchronous" help:"Whether commits wait for a standby: ${enum}."`
	Spool       bool          `help:"Give the instances a spool on a SeaweedFS cluster. The senders then never repeat a request."`
	Faults      []string      `placeholder:"NAME" help:"Faults to inject. By default all that --loopback and --spool allow: ${faults}."`
	Loopback    bool          `help:"Run on 127.0.0.1 instead of in network namespaces. This needs no root, and allows no partitions."`
	Dir         string        `type:"existingdir" placeholder:"PATH" help:"Folder in which to create the folder for data and logs. By default $$TMPDIR."`
	Timeout     time.Duration `default:"30m" help:"Time after which the run is aborted."`
}

func (o *options) synchronous() bool { return o.Replication == "synchronous" }

// Validate is called by kong.
func (o *options) Validate() error {
	if o.Messages < 1 || o.Rate < 1 {
		return errors.New("--messages and --rate must be at least 1")
	}
	if o.Senders < 1 || o.Senders > maxSenders {
		return fmt.Errorf("--senders must be between 1 and %d", maxSenders)
	}
	if needed := time.Duration(o.Messages/o.Rate) * time.Second; needed >= o.Timeout {
		return fmt.Errorf("%d messages at --rate %d take %s: raise --rate or --timeout", o.Messages, o.Rate, needed)
	}
	if !o.Loopback && os.Geteuid() != 0 {
		return errors.New("network namespaces need root: use sudo, or --loopback")
	}
	_, err := selectFaults(o)
	return err
}

// errViolated means that the run was completed, and that inboxd broke a rule.
var errViolated = errors.New("inboxd broke a rule")

func main() {
	var o options
	kong.Parse(&o, kong.Description("Test inboxd on a cluster, under faults."), kong.Vars{"faults": faultNames()},
		kong.Exit(func(status int) { os.Exit(min(status*2, 2)) }))
	if os.Getenv(supervisorVariable) == "" {
		status, err := supervise(!o.Loopback)
		if err != nil {
			fmt.Fprintln(os.Stderr, "chaos:", err)
			status = 2
		}
		os.Exit(status)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, &o)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "chaos:", err)
		if errors.Is(err, errViolated) {
			os.Exit(1)
		}
		os.Exit(2)
	}
}
