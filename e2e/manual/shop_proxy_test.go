//go:build system

package manual_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

// shopHost stands for the address of the proxy in the guide "Connect an existing app".
const shopHost = "shop.example.com"

// placeShopProxy gives that proxy a free port without TLS, and this machine's servers.
func placeShopProxy(t *testing.T, r *reader) {
	installed.Program(t, "haproxy")
	front := r.ownServer(t)
	r.replace(shopHost, front)
	r.replace("bind :443 ssl crt /etc/ssl/private/shop.pem", "bind "+front)
	r.replace("main 127.0.0.1:8080", "main "+r.public)
	r.replace("main 127.0.0.1:9000", "main "+strings.TrimPrefix(r.appURL, "http://"))
}

// payThroughShopProxy sends a shopper's requests and PayU's to one URL. Only PayU's may go through inboxd.
func payThroughShopProxy(t *testing.T, r *reader) {
	const path, key = "/payments/process/order:17%20a/?shop=1", "b6ca15b0d1020e8094d9b5f8d163db54"
	var delivered sync.Map
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		if req.Header.Get("Inbox-Source") == "payu" {
			delivered.Store(req.Header.Get("Inbox-Message-Type")+" "+req.RequestURI, true)
		}
		fmt.Fprint(w, "the app got ", req.Method, " ", req.RequestURI)
	})
	defer r.answer(http.StatusOK)
	curl := "curl --silent --fail 'http://" + shopHost + path + "' "
	r.await(t, curl, "the app got GET "+path)
	r.await(t, curl+"--data card=4242", "the app got POST "+path)

	notify := func(status string) {
		t.Helper()
		body := `{"order":{"orderId":"A1","status":"` + status + `"}}`
		r.run(t, "signature=$(printf %s '"+body+key+"' | openssl md5 -r | cut -c -32)\n"+curl+"--data '"+body+"' "+
			`--header 'Content-Type: application/json' --header "OpenPayu-Signature: signature=$signature;algorithm=MD5"`)
		rig.Eventually(t, "inboxd delivers "+status+" at the same path", func() bool {
			_, ok := delivered.Load(status + " " + path)
			return ok
		})
	}
	notify("PENDING")
	r.run(t, "inboxd handlers change payu --to http://"+shopHost+"/payments/process/")
	notify("COMPLETED")
}
