// Package sqstest runs servers with the API of Amazon SQS for tests, on loopback only.
//
// ElasticMQ needs Java 25 or newer, and the JAR files of this folder's pom.xml in the folder TEST_ELASTICMQ. moto needs
// the path of its program moto_server in TEST_MOTO.
package sqstest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	sdk "github.com/aws/aws-sdk-go-v2/service/sqs"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/loopback"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

// The made-up identity of all tests.
const (
	Region  = "eu-central-1"
	Account = "123456789012"
	KeyID   = "MADEUPKEYID"
	Secret  = "made-up-Sq51"
)

// Keys returns that access key.
func Keys() *inbox.Credentials {
	return &inbox.Credentials{Basic: &inbox.BasicCredential{Username: KeyID, Password: Secret}}
}

// Server is a running server, with a client of AWS's SDK.
type Server struct {
	*sdk.Client
	Endpoint string

	input io.Closer // the server is killed when this is closed, as at the end of this process
}

var (
	elasticMQ = sync.OnceValues(func() (*Server, error) {
		return start(func(port string) []string {
			return []string{
				"java", "-cp", filepath.Join(os.Getenv("TEST_ELASTICMQ"), "*"),
				"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g", "-XX:-UsePerfData", // as in kafkatest
				"-Drest-sqs.bind-hostname=127.0.0.1", "-Drest-sqs.bind-port=" + port,
				"-Dpekko.loglevel=WARNING", "-Dpekko.http.server.request-timeout=5m", // a busy machine must not cause a 503
				// While a poll waits at a blocked FIFO group, the queue's actor sends itself messages without a pause. In
				// the default pool, a few such queues keep all requests waiting. One thread serves everything in turn.
				"-Dpekko.actor.default-dispatcher.executor=thread-pool-executor",
				"-Dpekko.actor.default-dispatcher.thread-pool-executor.fixed-pool-size=1",
				"-Daws.region=" + Region, "-Daws.accountId=" + Account, "org.elasticmq.server.Main",
			}
		})
	})
	moto = sync.OnceValues(func() (*Server, error) {
		return start(func(port string) []string { return []string{os.Getenv("TEST_MOTO"), "-H", "127.0.0.1", "-p", port} })
	})
)

// ElasticMQ returns the server that all tests of a package share.
func ElasticMQ(t testing.TB) *Server { return get(t, "TEST_ELASTICMQ", elasticMQ) }

// Moto is like ElasticMQ, for a second opinion.
func Moto(t testing.TB) *Server { return get(t, "TEST_MOTO", moto) }

func get(t testing.TB, variable string, from func() (*Server, error)) *Server {
	t.Helper()
	installed.File(t, os.Getenv(variable), "the SQS server is missing: set "+variable+" as docs/design/testing.md says")
	s, err := from()
	check(t, err)
	return s
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("sqstest: %v", err)
	}
}

// untilInputEnds runs a command, and kills its own process group when its standard input is closed.
const untilInputEnds = `
exec 4<&0
{ cat <&4; kill -s KILL -- "-$$"; } >/dev/null 2>&1 &
exec "$@"`

func start(command func(port string) []string) (*Server, error) {
	address, err := loopback.Free()
	if err != nil {
		return nil, err
	}
	_, port, _ := strings.Cut(address.String(), ":")
	s := &Server{Endpoint: "http://" + address.String()}
	s.Client = sdk.New(sdk.Options{
		Region: Region, BaseEndpoint: &s.Endpoint, Retryer: aws.NopRetryer{},
		Credentials: credentials.NewStaticCredentialsProvider(KeyID, Secret, ""),
		HTTPClient:  &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64, IdleConnTimeout: 10 * time.Second}},
	})
	var log bytes.Buffer
	process := exec.Command("/bin/sh", append([]string{"-c", untilInputEnds, "sqstest"}, command(port)...)...)
	process.Env = append(os.Environ(), "AWS_EC2_METADATA_DISABLED=true")
	process.Stdout = &log
	process.Stderr = &log
	process.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if s.input, err = process.StdinPipe(); err != nil {
		return nil, err
	}
	ended := make(chan error, 1)
	go func() { ended <- process.Run() }()
	for poll := time.Tick(100 * time.Millisecond); ; {
		if s.answers() {
			return s, nil
		}
		select {
		case err := <-ended:
			return nil, errors.Join(fmt.Errorf("the server has ended:\n%s", &log), err)
		case <-poll:
		}
	}
}

// answers reports whether the server is ready. If another program has taken the port, a request may get no answer. The
// time limit then lets start see that the server has ended.
func (s *Server) answers() bool {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	_, err := s.ListQueues(ctx, &sdk.ListQueuesInput{})
	return err == nil
}
