//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
)

func (c *cluster) startInstances(ctx context.Context, handlers string) (err error) {
	if c.instances, err = c.newNodes(ctx, "inboxd", 3, 8080, 8081); err != nil {
		return err
	}
	if _, err := c.inboxd(ctx, "migrate", "up"); err != nil {
		return err
	}
	if c.token, err = c.inboxd(ctx, "tokens", "create", "chaos"); err != nil {
		return err
	}
	key, err := c.inboxd(ctx, "secrets", "key")
	if err != nil {
		return err
	}
	for _, n := range c.instances {
		n.env = append(c.inboxdEnv(), "INBOXD_SECRET_KEYS="+key, "CHAOS_SECRET="+c.secret)
		n.command = []string{
			c.options.Inboxd, "serve", "--listen", n.Address.String(), "--admin-listen", n.API.String(),
			"--apply", "inboxd.yml",
		}
		if c.options.Spool {
			listener, err := c.network.listen(proxyAddress)
			if err != nil {
				return err
			}
			c.proxy.serve(listener, n)
			n.env = append(n.env, c.storageEnv()...)
			n.command = append(n.command, "--spool",
				fmt.Sprintf("s3://%s/%s?endpoint=http://%s&region=%s", bucket, spoolPrefix, listener.Addr(), region))
		}
		if err := errors.Join(writeConfig(n, "inboxd.yml", handlers), n.start(c.network)); err != nil {
			return err
		}
	}
	return nil
}

func (c *cluster) inboxdEnv() []string {
	return []string{"INBOXD_DATABASE_URL=" + c.databaseURL("inboxd"), "PGPASSWORD=" + c.password}
}

// inboxd runs a command that works on the database.
func (c *cluster) inboxd(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, c.options.Inboxd, args...)
	cmd.Dir = c.dir
	cmd.Env = append(c.inboxdEnv(), "HOME="+filepath.Join(c.dir, "home"))
	return output(cmd)
}

func (c *cluster) leadingInstance(ctx context.Context) (*node, error) {
	for _, n := range c.instances {
		if metrics, _ := get(ctx, n.API, "/metrics", c.token); bytes.Contains(metrics, []byte("\ninboxd_leader 1")) {
			return n, nil
		}
	}
	return nil, errors.New("no instance is the leader")
}
