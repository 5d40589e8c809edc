//go:build apps

package apps_test

import (
	"bufio"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const (
	adyenKey  = "6b1f0c7e52d94a38b7e1a4c09d3f58266b1f0c7e52d94a38b7e1a4c09d3f5826"
	paddleKey = "pdl_ntfset_01hv8x2kq7m3_Yx3kQ9mVb7Lr2TnW8cZd5HfJ"

	// adyenOlderMode has the settings for an account whose app must answer [accepted].
	adyenOlderMode = `{"answer": {"accepted": [{"value": "{trim:body}", "matches": "(?s).*\\[accepted\\].*"}]}}`
)

// TestRealReceivers: djadyen and django-paddle-billing store each event through an outage. The shop first comes back
// with wrong keys, so that djadyen answers 200 with [rejected].
func TestRealReceivers(t *testing.T) {
	shop := installShop(t) // before the other tests run, because it would delay their apps
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	adyen, _ := i.Say(t, 0, "connect", "adyen", "--to", "http://"+shop.address+"/adyen/",
		"--secret-file", rig.TempFile(t, adyenKey), "--settings", adyenOlderMode)
	paddle, advice := i.Say(t, 0, "connect", "paddle", "--to", "http://"+shop.address+"/paddle/webhook/",
		"--secret-file", rig.TempFile(t, paddleKey))
	i.Shell(t, strings.Replace(addressCommand(t, advice), "NAME", "paddle", 1))

	const objects = 3
	codes := []string{"AUTHORISATION", "CAPTURE", "REFUND"}
	want := map[string][]string{}
	send := func(version int) {
		for n := range objects {
			postAs(t, i, "adyen", adyen, adyenKey, adyenNotification(n, codes[version]))
			postAs(t, i, "paddle", paddle, paddleKey, paddleProduct(n, version))
			want[fmt.Sprint("order-", n)], want[fmt.Sprint("pro_", n)] = codes, []string{"version 2"}
		}
	}
	finished := func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 }

	shop.start(t, adyenKey, paddleKey)
	send(0)
	rig.Eventually(t, "the first events are delivered", finished)

	shop.kill()
	send(1)
	rig.Eventually(t, "each event has failed", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE retry_count > 0`) == 2*objects
	})

	shop.start(t, "00", "wrong")
	rig.Eventually(t, "both receivers have refused an event", func() bool {
		return strings.Contains(shop.log.String(), `/adyen/ HTTP/1.1" 200`) &&
			strings.Contains(shop.log.String(), `/paddle/webhook/ HTTP/1.1" 400`)
	})
	shop.kill()

	// A later event may pass one that the app keeps refusing, so the last ones come when the keys are right again.
	shop.start(t, adyenKey, paddleKey)
	send(2)
	send(0) // a resend
	rig.Eventually(t, "all events are delivered", finished)
	_, stored := rig.Get(t, "http://"+shop.address+"/stored")
	if got := rig.Read[map[string][]string](t, []byte(stored)); !reflect.DeepEqual(got, want) {
		t.Errorf("the shop has stored %v, want %v", got, want)
	}
}

// addressCommand follows the link in connect's advice, and returns the manual's command that lets a handler send
// X-Forwarded-For.
func addressCommand(t *testing.T, advice string) string {
	t.Helper()
	link := regexp.MustCompile(`X-Forwarded-For, see (docs/\S+\.md)`).FindStringSubmatch(advice)
	if link == nil {
		t.Fatalf("connect has no link for an app that checks Paddle's address:\n%s", advice)
	}
	page, err := os.ReadFile("../../" + link[1])
	if err != nil {
		t.Fatal(err)
	}
	command := regexp.MustCompile(`echo .*X-Forwarded-For.*\s+inboxd .* --credentials-file -`).Find(page)
	if command == nil {
		t.Fatalf("%s has no command that lets a handler send X-Forwarded-For", link[1])
	}
	return string(command)
}

func adyenNotification(order int, code string) string {
	references := fmt.Sprintf(`"pspReference": "PAY%d"`, order)
	if code != "AUTHORISATION" {
		references = fmt.Sprintf(`"pspReference": "%s%d", "originalReference": "PAY%[2]d"`, code, order)
	}
	return fmt.Sprintf(`{"live": "false", "notificationItems": [{"NotificationRequestItem": {%s, "eventCode": %q,
		"merchantReference": "order-%d", "merchantAccountCode": "Shop", "amount": {"value": 4200, "currency": "EUR"},
		"eventDate": %q, "success": "true", "additionalData": {"hmacSignature": "$signature"}}}]}`,
		references, code, order, time.Now().Format(time.RFC3339))
}

// paddleProduct gives all versions one time. Otherwise the package would skip an old one, and hide a wrong order.
func paddleProduct(product, version int) string {
	return fmt.Sprintf(`{"event_id": "evt_%d_%d", "notification_id": "ntf_%[1]d_%[2]d", "event_type": "product.updated",
		"occurred_at": "2020-01-01T10:00:00Z",
		"data": {"id": "pro_%[1]d", "name": "version %[2]d", "tax_category": "saas", "status": "active"}}`,
		product, version)
}

// postAs signs a body, and posts it to the URL in the output of connect.
func postAs(t *testing.T, i *rig.Instance, provider, output string, key inbox.Secret, body string) {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	verifier, err := catalog.Configure(&inbox.Source{Provider: provider, Secrets: []inbox.Secret{key}})
	if err != nil {
		t.Fatal(err)
	}
	path := regexp.MustCompile(`/in/\S+`).FindString(output)
	signed, err := verifier.Sign(providers.Draft{Path: path, Body: []byte(body), Now: time.Now()})
	if err != nil {
		t.Fatal(err)
	}
	if status := i.PostSigned(t, signed); status != http.StatusOK {
		t.Fatalf("%s got %d, want 200", provider, status)
	}
}

// djangoShop runs testdata/shop.py. Its folder has Python's packages and the database.
type djangoShop struct {
	folder, address string
	log             *rig.LockedBuffer // of the current process
	kill            func()
}

func installShop(t *testing.T) *djangoShop {
	t.Helper()
	s := &djangoShop{folder: t.TempDir(), address: rig.FreeAddresses(t, 1)[0]}
	const install = `"python$(cat testdata/.python-version)" -m venv "$0" &&
		"$0/bin/pip" install --no-compile --requirement testdata/requirements.txt`
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", install, s.folder).CombinedOutput(); err != nil {
		t.Fatalf("install the receivers: %v\n%s", err, out)
	}
	return s
}

func (s *djangoShop) start(t *testing.T, adyen, paddle string) {
	t.Helper()
	cmd := exec.Command(s.folder+"/bin/python", "testdata/shop.py", s.address, s.folder+"/shop.db", adyen, paddle)
	log := &rig.LockedBuffer{}
	cmd.Stderr = log
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	kill := func() { _ = cmd.Process.Kill(); _ = cmd.Wait() }
	s.log = log
	s.kill = kill
	t.Cleanup(func() {
		kill()
		if t.Failed() {
			t.Logf("the shop's log:\n%s", rig.LastLines(log.String(), 30))
		}
	})
	if !bufio.NewScanner(stdout).Scan() {
		t.Fatal("the shop has exited before it listened")
	}
}
