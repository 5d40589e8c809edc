package forward

import (
	"bufio"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"testing"

	"github.com/inboxd/inboxd/internal/testing/installed"
)

// nodeApp is a running testdata/app.mjs.
type nodeApp struct {
	address, url string
	roots        *x509.CertPool
	output       *bufio.Scanner
}

// withEachClient runs a test for each way in which a request can reach an app.
func withEachClient(t *testing.T, test func(t *testing.T, protocol string, cfg Config)) {
	t.Helper()
	for name, protocol := range map[string]string{
		"plain": "http", "plain with net-http": "http", "TLS": "https", "HTTP2": "http2",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, protocol, Config{NetHTTP: name != "plain"})
		})
	}
}

// startNode starts the app with the protocol http, https or http2.
func startNode(t *testing.T, protocol string) *nodeApp {
	t.Helper()
	lender := httptest.NewTLSServer(http.NotFoundHandler()) // of a certificate for 127.0.0.1
	lender.Close()
	key, err := x509.MarshalPKCS8PrivateKey(lender.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), installed.Program(t, "node"), "testdata/app.mjs", protocol,
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})),
		string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: lender.Certificate().Raw})))
	cmd.Stderr = os.Stderr
	_, _ = cmd.StdinPipe() // the app ends when this closes, even if the test crashes
	output, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	app := &nodeApp{roots: x509.NewCertPool(), output: bufio.NewScanner(output)}
	app.roots.AddCert(lender.Certificate())
	app.address = "127.0.0.1:" + app.line(t)
	app.url = "https://" + app.address
	if protocol == "http" {
		app.url = "http://" + app.address
	}
	return app
}

// line waits for the app's next line.
func (a *nodeApp) line(t *testing.T) string {
	t.Helper()
	if !a.output.Scan() {
		t.Fatal("the app has ended")
	}
	return a.output.Text()
}
