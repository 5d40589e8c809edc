//go:build linux

package main

import (
	"context"
	"crypto/rand"
	"embed"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"text/template"
	"time"
)

//go:embed config
var configFiles embed.FS

var templates = template.Must(template.ParseFS(configFiles, "config/*"))

// cluster is the system under test.
type cluster struct {
	options *options
	dir     string
	network *network
	exited  func(error) // called if a node ends by itself

	etcd, databases, instances []*node
	balancer                   *node

	// These are set only with a spool.
	storage, metadata []*node // a machine has the nodes with the same index
	proxy             *storageProxy

	programs string // the folder of PostgreSQL's programs
	password string // of PostgreSQL's roles, and of the storage
	secret   string // signs the webhooks
	token    string // for the operators' API
}

// checkPrograms reports all missing programs at once.
func checkPrograms(o *options) error {
	needed := []string{"etcd", "patroni", "haproxy"}
	if o.Spool {
		needed = append(needed, "weed")
	}
	if !o.Loopback {
		needed = append(needed, "ip", "nft", "nsenter")
	}
	missing := slices.DeleteFunc(needed, func(name string) bool {
		_, err := exec.LookPath(name)
		return err == nil
	})
	if len(missing) > 0 {
		return fmt.Errorf("can't find %s in PATH: see docs/design/testing.md", strings.Join(missing, ", "))
	}
	return nil
}

// start starts all nodes. The instances deliver to the handlers at the given address.
func (c *cluster) start(ctx context.Context, handlers string) error {
	c.password = rand.Text()
	c.secret = "whsec_" + rand.Text()
	if c.options.Spool {
		if err := c.startStorage(ctx); err != nil {
			return err
		}
	}
	if err := c.startEtcd(ctx); err != nil {
		return err
	}
	if err := c.startDatabases(ctx); err != nil {
		return err
	}
	if c.options.Spool {
		if err := c.createBucket(ctx); err != nil {
			return err
		}
	}
	if err := c.startInstances(ctx, handlers); err != nil {
		return err
	}
	return c.startBalancer(ctx)
}

func (c *cluster) stop() {
	for _, n := range c.nodes() {
		n.stop()
		for _, path := range n.leftovers {
			_ = os.Remove(path)
		}
	}
	if c.proxy != nil {
		c.proxy.stop()
	}
}

func (c *cluster) nodes() []*node {
	nodes := slices.Concat(c.instances, c.databases, c.etcd, c.storage, c.metadata)
	if c.balancer != nil {
		nodes = append(nodes, c.balancer)
	}
	return nodes
}

// newNodes creates the nodes kind1, kind2 and so on, without starting them.
func (c *cluster) newNodes(ctx context.Context, kind string, count int, port, apiPort uint16) ([]*node, error) {
	nodes := make([]*node, count)
	for i := range nodes {
		name := fmt.Sprint(kind, i+1)
		n := &node{Name: name, Dir: filepath.Join(c.dir, name), exited: c.exited}
		if err := errors.Join(os.Mkdir(n.Dir, 0o700), c.network.attach(ctx, n, port, apiPort)); err != nil {
			return nil, err
		}
		nodes[i] = n
	}
	return nodes, nil
}

// writeConfig fills in a file of the folder config, and writes it to the node's folder.
func writeConfig(n *node, name string, data any) error {
	var text strings.Builder
	if err := templates.ExecuteTemplate(&text, name, data); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(n.Dir, name), []byte(text.String()), 0o644) // the folder is private
}

// addresses returns the nodes' client addresses, separated by commas.
func addresses(nodes []*node) string {
	list := make([]string, len(nodes))
	for i, n := range nodes {
		list[i] = n.Address.String()
	}
	return strings.Join(list, ",")
}

// statusClient uses no proxy. Its timeout keeps a frozen node from blocking the test.
var statusClient = &http.Client{Transport: &http.Transport{}, Timeout: 3 * time.Second}

// get returns the body of a 200 response. The token may be empty.
func get(ctx context.Context, address netip.AddrPort, path, token string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address.String()+path, nil)
	if err != nil {
		return nil, err
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	return do(request)
}

// do returns the body of a 200 response.
func do(request *http.Request) ([]byte, error) {
	response, err := statusClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s responds with %s", request.URL, response.Status)
	}
	return body, err
}

// patience limits each wait for an event. It is far longer than any timeout of the cluster.
const patience = 3 * time.Minute

var errImpatient = fmt.Errorf("it didn't happen within %s", patience)

// await calls check until it returns nil.
func await(ctx context.Context, what string, check func() error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, patience, errImpatient)
	defer cancel()
	for {
		err := check()
		if err == nil {
			return nil
		}
		if cause := pause(ctx, 500*time.Millisecond); cause != nil {
			return fmt.Errorf("wait until %s: %w; the last state was: %w", what, cause, err)
		}
	}
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}
