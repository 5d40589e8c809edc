//go:build system

package faults_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestCutExportFails asks with HTTP/1.0, as nginx does by default. Such a response has no marker for its end.
func TestCutExportFails(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	at := rig.FreeAddresses(t, 2)
	p := w.StartProcess(t, at[0], at[1])
	rig.RegisterShop(t, &p.Instance)
	for n := range 32 { // more than the sockets can buffer
		p.MustPost(t, fmt.Sprint("m", n), strings.Repeat("x", 1<<20))
	}

	export := func() io.Reader {
		conn, err := net.Dial("tcp", at[1])
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })

		fmt.Fprintf(conn, "GET /api/v1/export/messages HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n", w.Token)
		response, err := http.ReadResponse(bufio.NewReader(conn), nil) //nolint:bodyclose // the connection is closed
		if err != nil || response.StatusCode != http.StatusOK {
			t.Fatalf("the export begins with %v, %v", response, err)
		}
		return response.Body
	}

	whole, err := io.ReadAll(export())
	if err != nil || !strings.HasSuffix(string(whole), `{"end":{"messages":32}}`+"\n") {
		t.Fatalf("a whole export ends after %d bytes with %v, want its end line", len(whole), err)
	}

	cut := export()
	p.Kill()
	if n, err := io.Copy(io.Discard, cut); err == nil {
		t.Errorf("the export of a killed instance ends regularly, after %d of %d bytes", n, len(whole))
	}
}
