package forward

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// challengeMarks are the headers with which firewalls mark a challenge that they send in the app's place. A header
// belongs here only if no answer of the app ever gets it, because the app would otherwise get that event again.
var challengeMarks = []struct{ firewall, header, value string }{
	{"AWS WAF", "X-Amzn-Waf-Action", "challenge"}, // with 202
	{"AWS WAF", "X-Amzn-Waf-Action", "captcha"},   // with 405
	{"Cloudflare", "Cf-Mitigated", "challenge"},   // usually with 403
	{"SiteGround", "Sg-Captcha", "challenge"},     // with 202
	{"Vercel", "X-Vercel-Mitigated", "challenge"}, // with 403 or 429
}

// challenger returns the name of the firewall that has answered in the app's place, or "".
func challenger(resp *http.Response) string {
	if resp.Header.Get("Inbox-Result") != "" { // only the app sends that
		return ""
	}
	for _, mark := range challengeMarks {
		if strings.EqualFold(resp.Header.Get(mark.header), mark.value) {
			return mark.firewall
		}
	}
	return ""
}

// judgeChallenge fills in r for a firewall's challenge. Its class makes it count as a proxy's 502 does, whatever its
// status is: the request didn't get through to the app, so the event isn't to blame.
func judgeChallenge(firewall string, status int, r *inbox.Result) {
	r.Class = inbox.ClassConnection
	r.ResponseStatus = status
	r.Cause = inbox.FailureCause{Short: fmt.Sprintf("a firewall (%s) has answered %d with a challenge", firewall, status)}
	r.Error = r.Cause.Short + ", so the app didn't get the request; allow inboxd's address at the firewall, or give " +
		"the handler a URL behind it"
}
