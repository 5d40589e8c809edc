//go:build system

package commands_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/installed"
	"github.com/inboxd/inboxd/receiver"
)

// TestDeliveryAsCurlCommand: a developer pastes a curl command into a shell and gets the same request as the handler.
// No text from the sender is executed by the shell.
func TestDeliveryAsCurlCommand(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	type request struct {
		header http.Header
		body   string
	}
	var (
		mu  sync.Mutex
		got = map[string]request{} // by the id of the message and where it came
	)
	keep := func(where string) func(http.ResponseWriter, *http.Request, []byte) {
		return func(_ http.ResponseWriter, r *http.Request, body []byte) {
			mu.Lock()
			defer mu.Unlock()
			got[where+" "+r.Header.Get("Webhook-Id")] = request{r.Header, string(body)}
		}
	}
	handler := rig.NewDownstream(t, keep("handler"))
	desk := rig.NewDownstream(t, keep("desk"))
	var created client.CreatedHandler
	i.Call(t, http.MethodPost, "/handlers", map[string]any{
		"name": "books", "url": handler.URL + "/hooks?key=k", "sources": []string{"shop"},
		"credentials": map[string]any{"bearer": "a password"},
	}, &created)

	const attack = "';touch a;'\"; touch b;\"`touch c`$(touch d)\\'; touch e " +
		"#!touch !! !$ %s %n \\0101 ${HOME} ~ * [a-z] {a,b}"
	messages := []struct{ id, kind, header, body string }{
		{"plain", "paid", "x", `{"a": 1}`},
		{"'$(touch f)'", attack, attack, `{"a": "` + attack + `"}`},
		{"@/etc/hostname", "-o g", "@/etc/hostname", "@/etc/hostname"},
		{"keys", "ä\xff", "\xff \t \xc2\x9b", "\x03touch h\r\n\x1b[201~touch i\n\x04\x00\x15\x7f\n!!\nEOF\n" + attack},
		{"long lines", strings.Repeat("'", 100), strings.Repeat(attack, 50), strings.Repeat(attack, 400)},
		{`ends in \`, `;touch k;\`, `a\\b\`, `{"a": "\\"}\`},
		{"no body", "", "", ""},
		{"large", "paid", "x", strings.Repeat("x';touch j\n", 10_000)},
	}
	shells := [][]string{
		{"sh"},
		{"bash"},
		{"zsh", "-f"},
		{"fish", "--no-config"},
		{"bash", "--norc", "--noprofile", "-i"}, // with history expansion, which handles ! before quotes
	}
	for _, m := range messages {
		r := rig.ShopRequest(t.Context(), i.Public, m.id, []byte(m.body))
		r.Header.Set("X-Type", m.kind)
		r.Header["X-'`touch`$k"] = []string{m.header}
		answer, err := http.DefaultClient.Do(r)
		if err != nil || answer.StatusCode != http.StatusOK {
			t.Fatalf("%s: %v, %v", m.id, answer, err)
		}
		_ = answer.Body.Close()
		number := answer.Header.Get("Inbox-Message")
		var found client.MessageDetail
		rig.Eventually(t, "the handler has it", func() bool {
			i.Call(t, http.MethodGet, "/messages/"+number, nil, &found)
			return found.Deliveries[0].Status == client.DeliveryStatusDONE
		})
		delivery := found.Deliveries[0].ID
		for _, shell := range shells {
			if installed.LeftOut(shell[0]) {
				continue
			}
			command := i.Command(t, 0, "deliveries", "request", delivery, "--to", desk.URL+"/a'b?c={d,e}&f=$g")
			for line := range strings.Lines(command) {
				if len(line) > 4000 {
					t.Errorf("%s: a line has %d characters, of which a terminal takes 4,095", m.id, len(line))
				}
			}
			// A pasted control character acts as a key press, and some shells expand ! everywhere.
			if i := strings.IndexFunc(
				command,
				func(r rune) bool { return (r != '\n' && (r < ' ' || r > '~')) || r == '!' },
			); i >= 0 {
				t.Errorf("%s: the command has %q", m.id, command[i])
			}
			folder := t.TempDir()
			files := 0
			if len(m.body) > 64<<10 {
				files = 1
				saved := i.Command(t, 0, "messages", "get", number, "--body")
				if err := os.WriteFile(filepath.Join(folder, "message-"+number+".json"), []byte(saved), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			run := exec.CommandContext(t.Context(), shell[0], shell[1:]...)
			run.Dir = folder
			run.Stdin = strings.NewReader(command)
			out, err := run.CombinedOutput()
			if left, _ := os.ReadDir(folder); err != nil || len(left) != files {
				t.Errorf("%s in %s: %v, %s, and left %v\n%.2000s", m.id, shell, err, out, left, command)
			}
			key := "msg_" + number
			mu.Lock()
			want, at := got["handler "+key], got["desk "+key]
			delete(got, "desk "+key)
			mu.Unlock()
			if at.body != want.body {
				t.Errorf("%s in %s: the body is %.200q, want %.200q", m.id, shell, at.body, want.body)
			}
			if err := receiver.Verify(at.header, []byte(at.body), created.Secret); err != nil {
				t.Errorf("%s in %s: %v", m.id, shell, err)
			}
			for name := range want.header {
				switch name {
				case "Webhook-Signature", "Webhook-Timestamp", "Traceparent", "Inbox-Fence": // are others each time
				case "Authorization", "X-Signature": // prove something
					if at.header[name] != nil {
						t.Errorf("%s in %s: it shows %s", m.id, shell, name)
					}
				default:
					if !reflect.DeepEqual(at.header[name], want.header[name]) {
						t.Errorf("%s in %s: %s is %.200q, want %.200q", m.id, shell, name, at.header[name], want.header[name])
					}
				}
			}
		}
	}
	shown := i.Command(t, 0, "deliveries", "request", "1.1", "--json")
	if !strings.Contains(shown, `"url": "http://localhost:3000/hooks"`) {
		t.Errorf("without a target it is %s", shown)
	}
	if problem := i.Command(t, rig.ExitNotFound, "deliveries", "request", fmt.Sprint("99999.", 1)); problem != "" {
		t.Error(problem)
	}
}
