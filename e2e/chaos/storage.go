//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/inboxd/inboxd/internal/lib/loopback"
)

const (
	bucket        = "spool"
	spoolPrefix   = "inboxd"
	requestFolder = spoolPrefix + "/requests/"
	region        = "us-east-1"
	accessKey     = "chaos"
)

// startStorage starts a SeaweedFS cluster for the spool, without waiting for it. Each of its three machines has two
// nodes: one with a master, a volume server, a filer and an S3 gateway, and one with a member of the filers' etcd.
func (c *cluster) startStorage(ctx context.Context) (err error) {
	if c.metadata, err = c.startEtcdCluster(ctx, "metadata"); err != nil {
		return err
	}
	if err := await(ctx, "the filers' etcd has started", func() error { return c.markFilerStore(ctx) }); err != nil {
		return err
	}
	if c.storage, err = c.newNodes(ctx, "storage", 3, 0, 0); err != nil {
		return err
	}
	var masters []string
	for _, n := range c.storage {
		n.command = []string{"weed", "-logtostderr", "server"}
		if err := assignStoragePorts(n); err != nil {
			return err
		}
		masters = append(masters, n.API.String())
	}
	for i, n := range c.storage {
		n.command = append(n.command,
			"-dir=.", "-ip="+n.Address.Addr().String(), "-master.peers="+strings.Join(masters, ","),
			"-master.defaultReplication=001", // two copies, so that any two machines can still be written to
			"-master.electionTimeout=2s", "-master.volumeSizeLimitMB=256", "-master.telemetry=false",
			"-volume.max=100", "-volume.preStopSeconds=0", "-filer", "-filer.localSocket=filer.sock",
			"-s3", "-s3.localSocket=s3.sock", "-s3.port.iceberg=0")
		n.env = c.storageEnv()
		// A filer checks only the first server when it starts, so that is the one on its own machine.
		servers := addresses(slices.Concat(c.metadata[i:], c.metadata[:i]))
		if err := errors.Join(writeConfig(n, "filer.toml", servers), n.start(c.network)); err != nil {
			return err
		}
	}
	c.proxy = &storageProxy{}
	c.proxy.use(c.storage)
	return nil
}

// markFilerStore gives the filers' store its id. A filer that finds none copies the store from another filer, and exits
// if that one is still starting.
func (c *cluster) markFilerStore(ctx context.Context) error {
	body, err := json.Marshal(map[string][]byte{"key": []byte("seaweedfs.filer.store.id"), "value": {0, 0, 0, 1}})
	if err != nil {
		return err
	}
	url := "http://" + c.metadata[0].Address.String() + "/v3/kv/put"
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	_, err = do(request)
	return err
}

// grpcOffset is the distance from each of SeaweedFS's ports to its port for gRPC. The masters can't use another.
const grpcOffset = 10_000

// assignStoragePorts adds the ports to the node's command. SeaweedFS puts sockets that are named after them into /tmp,
// so they must differ even between namespaces.
func assignStoragePorts(n *node) error {
	for _, service := range []string{"master", "volume", "filer", "s3"} {
		port, err := freePortPair()
		if err != nil {
			return err
		}
		n.command = append(n.command, fmt.Sprintf("-%s.port=%d", service, port))
		n.leftovers = append(n.leftovers, fmt.Sprintf("/tmp/seaweedfs-%s-grpc-%d.sock", service, port+grpcOffset))
		switch address := netip.AddrPortFrom(n.Address.Addr(), port); service {
		case "master":
			n.API = address
		case "s3":
			n.Address = address
		}
	}
	return nil
}

// freePortPair returns a free port whose port for gRPC is free too. Both are below the ephemeral ports.
func freePortPair() (uint16, error) {
	const firstEphemeral = 32768
	for {
		free, err := loopback.Free()
		if err != nil {
			return 0, err
		}

		other := free.Port() + grpcOffset
		if other >= firstEphemeral {
			other = free.Port() - grpcOffset
		}
		if _, err := loopback.Reserve(other); err == nil {
			return min(free.Port(), other), nil
		}
	}
}

// storageEnv has the credentials, for SeaweedFS and its clients. With them, no client asks a cloud's metadata service.
func (c *cluster) storageEnv() []string {
	return []string{"AWS_ACCESS_KEY_ID=" + accessKey, "AWS_SECRET_ACCESS_KEY=" + c.password}
}

// storageTransport uses no proxy.
var storageTransport = &http.Transport{MaxIdleConnsPerHost: 64, DisableCompression: true}

func (c *cluster) storageClient(address netip.AddrPort) (*minio.Client, error) {
	return minio.New(address.String(), &minio.Options{
		Creds: credentials.NewStaticV4(accessKey, c.password, ""), Region: region, Transport: storageTransport,
		MaxRetries: 1,
	})
}

// createBucket waits until the storage has started, and creates the spool's bucket.
func (c *cluster) createBucket(ctx context.Context) error {
	client, err := c.storageClient(c.storage[0].Address)
	if err != nil {
		return err
	}
	if err := await(ctx, "the bucket exists", func() error {
		ctx, cancel := context.WithTimeout(ctx, senderTimeout)
		defer cancel()
		err := client.MakeBucket(ctx, bucket, minio.MakeBucketOptions{Region: region})
		if minio.ToErrorResponse(err).Code == minio.BucketAlreadyOwnedByYou {
			return nil
		}
		return err
	}); err != nil {
		return err
	}
	return await(ctx, "the storage has started", func() error { return c.storageWorks(ctx) })
}

// storageWorks returns nil if a file can be written through each gateway, and the masters know all volume servers.
func (c *cluster) storageWorks(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, senderTimeout)
	defer cancel()
	if err := etcdWorks(ctx, c.metadata); err != nil {
		return err
	}
	for _, n := range c.storage {
		client, err := c.storageClient(n.Address)
		if err != nil {
			return err
		}
		if _, err := client.PutObject(ctx, bucket, n.Name, strings.NewReader("x"), 1, minio.PutObjectOptions{}); err != nil {
			return fmt.Errorf("write to %s: %w", n.Name, err)
		}
	}
	body, err := get(ctx, c.storage[0].API, "/dir/status", "")
	if err != nil {
		return err
	}
	if known := strings.Count(string(body), `"PublicUrl"`); known != len(c.storage) {
		return fmt.Errorf("the masters know %d volume servers", known)
	}
	return nil
}

// leadingStorage returns the two nodes of the machine that has the leading master.
func (c *cluster) leadingStorage(ctx context.Context) ([]*node, error) {
	for i, n := range c.storage {
		var status struct{ IsLeader bool }
		if body, _ := get(ctx, n.API, "/cluster/status", ""); json.Unmarshal(body, &status) == nil && status.IsLeader {
			return []*node{c.metadata[i], n}, nil
		}
	}
	return nil, errors.New("SeaweedFS has no leading master")
}

// spoolTakenIn returns a check that passes when the files of its first list are gone. On a busy
// machine, ordered requests can keep passing through the spool, so it need not become empty under load.
func (c *cluster) spoolTakenIn(ctx context.Context) func() error {
	var first []string
	listed := false
	return func() error {
		files, err := c.spoolFiles(ctx)
		if err != nil {
			return err
		}
		if !listed {
			first, listed = files, true
		}
		for _, name := range files {
			if _, found := slices.BinarySearch(first, name); found {
				return fmt.Errorf("the spool still has %s", name)
			}
		}
		return nil
	}
}

// spoolFiles lists the files of requests in ascending order. It asks a gateway that is running.
func (c *cluster) spoolFiles(ctx context.Context) (names []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, senderTimeout)
	defer cancel()
	client, err := c.storageClient(c.proxy.gateway().Address)
	if err != nil {
		return nil, err
	}
	options := minio.ListObjectsOptions{Prefix: requestFolder, Recursive: true}
	for object := range client.ListObjectsIter(ctx, bucket, options) {
		if object.Err != nil {
			return nil, fmt.Errorf("list the spool: %w", object.Err)
		}
		if isRequestFile(object.Key) {
			names = append(names, object.Key)
		}
	}
	return names, ctx.Err() // the list ends without an error if ctx is done
}

// isRequestFile reports whether the object has spooled requests.
func isRequestFile(key string) bool {
	name, ok := strings.CutPrefix(key, requestFolder)
	return ok && name != "" && !strings.HasPrefix(name, ".")
}
