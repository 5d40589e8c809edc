package providers_test

import (
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/providers"
)

func TestURLCheck(t *testing.T) {
	on := noneWith(t, `{"url_check": true}`)
	off := noneWith(t, `{"url_check": false}`)
	for method, want := range map[string]bool{
		http.MethodGet: true, http.MethodHead: true, http.MethodPost: false, http.MethodPut: false,
	} {
		greeting, err := on.Handshake(&providers.Request{Method: method})
		if err != nil || (greeting != nil) != want || (want && greeting.Answer.Status != http.StatusOK) {
			t.Errorf("%s: Handshake = %+v, %v", method, greeting, err)
		}
		if greeting, err := off.Handshake(&providers.Request{Method: method}); greeting != nil || err != nil {
			t.Errorf("%s without the check: Handshake = %+v, %v", method, greeting, err)
		}
	}
}
