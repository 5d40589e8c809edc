//go:build system

package sqs_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/sqs"
	"github.com/inboxd/inboxd/internal/testing/sqstest"
)

func TestInvalidSettings(t *testing.T) {
	t.Parallel()
	const url = "sqs://eu-central-1/123456789012/orders"
	for _, test := range []struct {
		url  string
		keys *inbox.Credentials
		says string
	}{
		{url, nil, "auth=role"},
		{url, &inbox.Credentials{Bearer: "anything"}, "must be an access key"},
		{url, &inbox.Credentials{TLS: &inbox.TLSCredential{Certificate: "anything"}}, "are missing"},
		{url, &inbox.Credentials{Basic: &inbox.BasicCredential{Username: "A"}}, "both parts"},
		{url + "?auth=role", sqstest.Keys(), "remove one"},
		{url + "?auth=role&endpoint=http://127.0.0.1:1", nil, "--sqs-role-endpoints"},
		{url + "?region=us-east-1", sqstest.Keys(), "unknown parameter"},
	} {
		_, errReader := sqs.Driver{}.Reader(config(t, test.url, test.keys))
		_, errWriter := sqs.Driver{}.Writer(config(t, test.url, test.keys))
		if !says(errReader, test.says) || !says(errWriter, test.says) {
			t.Errorf("%s: the errors are %v and %v, want %q", test.url, errReader, errWriter, test.says)
		}
	}
}

// serveRole plays a container's agent and STS. Its credentials are about to expire, and each has a new token.
func serveRole(t *testing.T) (endpoint, tokenFile string) {
	for _, name := range []string{
		"AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI",
	} {
		t.Setenv(name, "")
	}
	t.Setenv("AWS_ACCESS_KEY_ID", "SPOOL")
	t.Setenv("AWS_SECRET_ACCESS_KEY", sqstest.Secret)
	var issued atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		format := `{"AccessKeyId": "ROLE", "SecretAccessKey": "%s", "Token": "session-%d", "Expiration": "%s"}`
		if r.FormValue("WebIdentityToken") == "of-the-pod" {
			format = `<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
<AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>%s</SecretAccessKey><SessionToken>session-%d</SessionToken>
<Expiration>%s</Expiration></Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`
		} else if r.Header.Get("Authorization") != "of-the-pod" {
			t.Errorf("the role's server got a request without the pod's token: %v", r.Header)
		}
		fmt.Fprintf(w, format, sqstest.Secret, issued.Add(1), time.Now().Add(time.Minute).UTC().Format(time.RFC3339))
	}))
	t.Cleanup(server.Close)
	t.Setenv("AWS_ENDPOINT_URL", server.URL)
	t.Setenv("AWS_ENDPOINT_URL_SQS", server.URL)
	tokenFile = filepath.Join(t.TempDir(), "token")
	must(t, os.WriteFile(tokenFile, []byte("of-the-pod"), 0o600))
	return server.URL, tokenFile
}

func writeOnce(t *testing.T, cfg queue.Config) (queue.Writer, error) {
	w, err := sqs.Driver{}.Writer(cfg)
	must(t, err)
	t.Cleanup(w.Close)
	return w, w.Write(t.Context(), outgoing("{}", ""))
}

func TestRole(t *testing.T) {
	s := sqstest.ElasticMQ(t)
	for kind, variables := range map[string][2]string{
		"a container":       {"AWS_CONTAINER_CREDENTIALS_FULL_URI", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"},
		"a service account": {"AWS_ENDPOINT_URL_STS", "AWS_WEB_IDENTITY_TOKEN_FILE"},
	} {
		t.Run(kind, func(t *testing.T) {
			endpoint, tokenFile := serveRole(t)
			front := s.Front(t)
			url := sqstest.URL(front.Endpoint, s.NewQueue(t, "orders"))
			cfg := config(t, url+"&auth=role", nil)
			cfg.RoleEndpoints = []string{front.Endpoint + "/"}
			if _, err := writeOnce(t, cfg); !errors.Is(err, queue.ErrNotSent) || !says(err, "machine's role") {
				t.Errorf("without a role, Write = %v; want no fallback to the spool's key", err)
			}

			t.Setenv(variables[0], endpoint)
			t.Setenv(variables[1], tokenFile)
			t.Setenv("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/inboxd")
			w, err := writeOnce(t, cfg)
			must(t, errors.Join(err, w.Write(t.Context(), outgoing("{}", ""))))
			if _, err := writeOnce(t, config(t, url, nil)); !says(err, "credentials") {
				t.Errorf("without auth=role, Write = %v; want no fallback to the role", err)
			}
			var tokens []string
			for _, c := range front.Calls("Send") {
				tokens = append(tokens, c.Header.Get("X-Amz-Security-Token"))
			}
			if want := []string{"session-1", "session-2", ""}; !slices.Equal(tokens, want) {
				t.Errorf("the calls have the tokens %q, want %q", tokens, want)
			}

			cfg = config(t, "sqs://eu-central-1/123456789012/orders?auth=role", nil)
			cfg.Dial = func(_ context.Context, _, address string) (net.Conn, error) {
				return nil, errors.New("would dial " + address)
			}
			if _, err := writeOnce(t, cfg); !says(err, "would dial sqs.eu-central-1.amazonaws.com:443") {
				t.Errorf("Write = %v, want only AWS's own host, whatever the environment says", err)
			}
		})
	}
}

// TestFailedRenewal: the container's agent answers once, with keys that are due for renewal, and then fails.
func TestFailedRenewal(t *testing.T) {
	s := sqstest.ElasticMQ(t)
	for name, validFor := range map[string]time.Duration{"valid keys": 4 * time.Minute, "expired keys": -time.Second} {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int64
			agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				if requests.Add(1) > 1 {
					w.WriteHeader(http.StatusNotFound)
					return
				}
				fmt.Fprintf(w, `{"AccessKeyId": "ROLE", "SecretAccessKey": %q, "Token": "session", "Expiration": %q}`,
					sqstest.Secret, time.Now().Add(validFor).UTC().Format(time.RFC3339))
			}))
			defer agent.Close()
			_, tokenFile := serveRole(t)
			t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", agent.URL)
			t.Setenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", tokenFile)
			front := s.Front(t)
			cfg := config(t, sqstest.URL(front.Endpoint, s.NewQueue(t, "orders"))+"&auth=role", nil)
			cfg.RoleEndpoints = []string{front.Endpoint}
			w, err := writeOnce(t, cfg)
			must(t, err)
			const writes = 10
			for range writes {
				err = w.Write(t.Context(), outgoing("{}", ""))
				if validFor > 0 {
					must(t, err)
				} else if !errors.Is(err, queue.ErrNotSent) || !says(err, "machine's role") {
					t.Fatalf("Write = %v, want the role's error", err)
				}
			}
			if n := requests.Load() - 1; validFor > 0 && (n == 0 || n >= writes) {
				t.Errorf("%d writes have caused %d renewals, want some, but not one for each", writes, n)
			}
		})
	}
}
