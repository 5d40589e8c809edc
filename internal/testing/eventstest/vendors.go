package eventstest

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/providers/keys"
)

// vendor is what differs between the fakes.
type vendor struct {
	hosts      []string
	idPrefix   string // precedes $id in the message_id of the sheet's sample
	signsBody  bool   // the signature is part of the body
	config     map[string]string
	newKey     func() string
	authorized func(*call) bool
	serve      func(*call)
}

const (
	paddleDestination = "ntfset_01gt21c5pdx9q1e4mh1xrsjjn6"
	polarEndpoint     = "7f0c1d52-3a4b-4c5d-8e6f-0123456789ab"
	paypalClient      = "AXq-client_id"
	appleKeyID        = "2X9R4HXF34"
	appleIssuer       = "57246542-96fe-1a63-e053-0824d011072a"
)

var vendors = map[string]*vendor{
	"stripe": {
		hosts: []string{"api.stripe.com"}, idPrefix: "evt_", newKey: keyWith("rk_test_"), authorized: hasBearer,
		serve: stripe,
	},
	"paypal": {
		hosts: []string{"api-m.paypal.com", "api-m.sandbox.paypal.com"}, idPrefix: "WH-", newKey: keyWith("E"),
		config: map[string]string{"client_id": paypalClient}, authorized: hasPayPalToken, serve: paypal,
	},
	"square": {
		hosts: []string{"connect.squareup.com", "connect.squareupsandbox.com"}, newKey: keyWith("EAAA"),
		authorized: hasBearer, serve: square,
	},
	"chargebee": {
		hosts: []string{"acme.chargebee.com", "acme-test.chargebee.com"}, idPrefix: "ev_", newKey: keyWith("test_"),
		config: map[string]string{"site": "acme"}, authorized: hasKeyAsUser, serve: chargebee,
	},
	"gocardless": {
		hosts: []string{"api.gocardless.com", "api-sandbox.gocardless.com"}, idPrefix: "EV", newKey: keyWith("sandbox_"),
		authorized: hasBearer, serve: gocardless,
	},
	"paddle": {
		hosts: []string{"api.paddle.com", "sandbox-api.paddle.com"}, idPrefix: "evt_", newKey: keyWith("pdl_sdbx_"),
		config: map[string]string{"destination": paddleDestination}, authorized: hasBearer, serve: paddle,
	},
	"polar": {
		hosts: []string{"api.polar.sh", "sandbox-api.polar.sh"}, newKey: keyWith("polar_oat_"),
		config: map[string]string{"endpoint_id": polarEndpoint}, authorized: hasBearer, serve: polar,
	},
	"apple-app-store": {
		hosts: []string{"api.storekit.apple.com", "api.storekit-sandbox.apple.com"}, signsBody: true,
		newKey: func() string { return keys.Mock(keys.ES256) }, authorized: hasAppleToken, serve: apple,
		config: map[string]string{"key_id": appleKeyID, "issuer_id": appleIssuer},
	},
	"easypost": {
		hosts: []string{"api.easypost.com"}, idPrefix: "evt_", newKey: keyWith("EZTK"), authorized: hasKeyAsUser,
		serve: easypost,
	},
	"github": {
		hosts: []string{"api.github.com"}, newKey: keyWith("github_pat_"), authorized: hasBearer, serve: github,
		config: map[string]string{"owner": "shop", "repository": "sample", "hook_id": "12345678"},
	},
}

func keyWith(prefix string) func() string { return func() string { return prefix + rand.Text() } }

func hasBearer(c *call) bool { return c.r.Header.Get("Authorization") == "Bearer "+c.key }

func hasKeyAsUser(c *call) bool {
	user, password, _ := c.r.BasicAuth()
	return user == c.key && password == ""
}

var apiVersion = regexp.MustCompile(`"api_version":"[^"]*"`)

// stripe follows docs.stripe.com/api/events/list.
func stripe(c *call) {
	c.expect("GET /v1/events", "limit", "created[gte]", "created[lte]", "starting_after")
	s := c.between(c.unix("created[gte]"), c.unix("created[lte]"))
	if id := c.query.Get("starting_after"); id != "" {
		s.hi = min(s.hi, c.numberOf(id, "evt_"))
	}
	p := c.newest(s, c.limit(c.number(c.query.Get("limit"), 10), 100), c.listedBody)
	if c.version != "" {
		p.items = apiVersion.ReplaceAllLiteralString(p.items, `"api_version":`+quote(c.version))
	}
	c.reply(`{"object":"list","url":"/v1/events","has_more":%t,"data":%s}`, p.more, p.items)
}

func (c *call) accessToken() string { return "A21AA-token-" + strconv.Itoa(c.token) }

func hasPayPalToken(c *call) bool {
	if user, password, _ := c.r.BasicAuth(); c.r.URL.Path == "/v1/oauth2/token" {
		return user == paypalClient && password == c.key
	}
	return c.r.Header.Get("Authorization") == "Bearer "+c.accessToken()
}

// paypal follows notifications_webhooks_v1.json of paypal/paypal-rest-api-specifications, which doesn't state the order
// or the form of the links. PayPal's links may name another host of PayPal than the request did.
func paypal(c *call) {
	if c.r.URL.Path == "/v1/oauth2/token" {
		c.expect("POST /v1/oauth2/token")
		if c.r.PostFormValue("grant_type") != "client_credentials" {
			c.fail(http.StatusBadRequest, "unsupported_grant_type")
		}
		c.reply(`{"access_token":%q,"token_type":"Bearer","expires_in":32400}`, c.accessToken())
		return
	}
	c.expect("GET /v1/notifications/webhooks-events", "page_size", "start_time", "end_time", "index_id")
	s := c.between(c.date(c.query.Get("start_time")), c.date(c.query.Get("end_time")))
	if last, ok := c.lastOf(c.query.Get("index_id")); ok {
		s.hi = min(s.hi, last)
	}
	p := c.newest(s, c.limit(c.number(c.query.Get("page_size"), 10), 100), c.listedBody)
	link := func(rel, cursor string) string {
		_, query, _ := strings.Cut(c.url("index_id", cursor), "?")
		return fmt.Sprintf(`{"href":%q,"rel":%q,"method":"GET"}`, "https://api.paypal.invalid"+c.r.URL.Path+"?"+query, rel)
	}
	links := link("previous", "")
	if p.more {
		links += "," + link("next", c.cursor(p))
	}
	c.reply(`{"events":%s,"links":[%s]}`, p.items, links)
}

// square follows SearchEvents of square/square-go-sdk. Square omits empty fields.
func square(c *call) {
	c.expect("POST /v2/events")
	var request struct {
		Cursor string
		Limit  int
		Query  struct {
			Filter struct {
				CreatedAt struct {
					StartAt time.Time `json:"start_at"`
					EndAt   time.Time `json:"end_at"`
				} `json:"created_at"`
			}
		}
	}
	c.decode(&request)
	s := c.strictlyBetween(request.Query.Filter.CreatedAt.StartAt, request.Query.Filter.CreatedAt.EndAt)
	if last, ok := c.lastOf(request.Cursor); ok {
		s.lo = max(s.lo, last+1)
	}
	p := c.oldest(s, c.limit(cmp.Or(request.Limit, 100), 100), c.listedBody)
	var fields []string
	if p.items != "[]" {
		fields = append(fields, `"events":`+p.items, `"metadata":`+c.squareMetadata(p.items))
	}
	if p.more {
		fields = append(fields, `"cursor":`+quote(c.cursor(p)))
	}
	c.reply("{%s}", strings.Join(fields, ","))
}

// squareMetadata returns the API version of each event. Square doesn't state the order, so it is reversed here.
func (c *call) squareMetadata(events string) string {
	var metadata []struct {
		ID      string `json:"event_id"`
		Version string `json:"api_version"`
	}
	_ = json.Unmarshal([]byte(events), &metadata) // listedBody has parsed them
	for i := range metadata {
		metadata[i].Version = cmp.Or(c.version, "2025-08-20")
	}
	slices.Reverse(metadata)
	text, _ := json.Marshal(metadata) // can't fail for strings
	return string(text)
}

// chargebee follows Event.d.ts of chargebee/chargebee-node.
func chargebee(c *call) {
	c.expect("GET /api/v2/events", "limit", "offset", "occurred_at[after]", "occurred_at[before]", "sort_by[asc]")
	if c.query.Get("sort_by[asc]") != "occurred_at" {
		c.fail(http.StatusBadRequest, "the fake sorts only by occurred_at")
	}
	s := c.strictlyBetween(c.unix("occurred_at[after]"), c.unix("occurred_at[before]"))
	if last, ok := c.lastOf(c.query.Get("offset")); ok {
		s.lo = max(s.lo, last+1)
	}
	p := c.oldest(s, c.limit(c.number(c.query.Get("limit"), 10), 100), func(i int) string {
		return `{"event":` + c.listedBody(i) + "}"
	})
	c.reply(`{"list":%s}`, p.items)
	if p.more {
		c.reply(`{"list":%s,"next_offset":%s}`, p.items, quote(c.cursor(p)))
	}
}

// gocardless follows event_service.go of gocardless/gocardless-pro-go.
func gocardless(c *call) {
	c.expect("GET /events", "limit", "after", "created_at[gte]", "created_at[lte]")
	if c.r.Header.Get("GoCardless-Version") != "2015-07-06" {
		c.fail(http.StatusBadRequest, "missing_version_header")
	}
	s := c.between(c.date(c.query.Get("created_at[gte]")), c.date(c.query.Get("created_at[lte]")))
	if id := c.query.Get("after"); id != "" {
		s.hi = min(s.hi, c.numberOf(id, "EV"))
	}
	limit := c.limit(c.number(c.query.Get("limit"), 50), 500)
	p := c.newest(s, limit, func(i int) string {
		var batch struct{ Events [1]json.RawMessage }
		_ = json.Unmarshal([]byte(c.listedBody(i)), &batch) // listedBody has parsed it
		return string(batch.Events[0])
	})
	after := "null"
	if p.more {
		after = quote(c.ID(p.last))
	}
	c.reply(`{"events":%s,"meta":{"cursors":{"before":null,"after":%s},"limit":%d}}`, p.items, after, limit)
}

// paddle follows notifications.go of PaddleHQ/paddle-go-sdk. The last page has a next URL, too.
func paddle(c *call) {
	c.expect("GET /notifications", "per_page", "after", "order_by", "from", "to", "notification_setting_id")
	if c.query.Has("order_by") && c.query.Get("order_by") != "id[ASC]" {
		c.fail(http.StatusBadRequest, "the fake sorts only by id[ASC]")
	}
	s := c.strictlyBetween(c.date(c.query.Get("from")), c.date(c.query.Get("to")))
	if c.query.Get("notification_setting_id") != paddleDestination {
		s = span{}
	}
	if id := c.query.Get("after"); id != "" {
		s.lo = max(s.lo, c.numberOf(id, "ntf_")+1)
	}
	p := c.oldest(s, c.limit(min(c.number(c.query.Get("per_page"), 50), 200), 200), func(i int) string {
		return fmt.Sprintf(`{"id":"ntf_%s","status":"failed","origin":"event","notification_setting_id":%q,"payload":%s}`,
			serial(i), paddleDestination, c.listedBody(i))
	})
	c.reply(`{"data":%s,"meta":{"pagination":{"next":%q,"has_more":%t}}}`,
		p.items, c.url("after", "ntf_"+serial(p.last)), p.more)
}

// attempts is how often Polar and GitHub have tried to deliver each event. Their lists have an item for each attempt.
const attempts = 2

// polar follows server/polar/webhook of polarsource/polar. An unknown endpoint has an empty list.
func polar(c *call) {
	if strings.HasPrefix(c.r.URL.Path, "/v1/webhooks/endpoints/") {
		c.expect("GET /v1/webhooks/endpoints/" + polarEndpoint)
		c.reply(`{"id":%q,"format":"raw","enabled":true}`, polarEndpoint)
		return
	}
	c.expect("GET /v1/webhooks/deliveries", "page", "limit", "endpoint_id", "start_timestamp", "end_timestamp")
	s := c.strictlyBetween(c.date(c.query.Get("start_timestamp")), c.date(c.query.Get("end_timestamp")))
	if c.query.Get("endpoint_id") != polarEndpoint {
		s = span{}
	}
	limit := c.limit(min(c.number(c.query.Get("limit"), 10), 100), 100)
	total := attempts * max(s.hi-s.lo, 0)
	number := c.number(c.query.Get("page"), 1)
	if number < 1 {
		c.fail(http.StatusUnprocessableEntity, "page must be greater than 0")
		return
	}
	p := c.newest(span{attempts * s.lo, attempts*s.hi - (number-1)*limit}, limit, func(attempt int) string {
		i := attempt / attempts
		at := c.time(i).Format(time.RFC3339)
		return fmt.Sprintf(`{"id":"d%d","created_at":%q,"succeeded":false,"webhook_event":{"id":%q,"created_at":%q,`+
			`"payload":%s}}`, attempt, at, c.ID(i), at, quote(c.sentBody(i)))
	})
	c.reply(`{"items":%s,"pagination":{"total_count":%d,"max_page":%d}}`, p.items, total, (total+limit-1)/limit)
}

func hasAppleToken(c *call) bool {
	token := strings.TrimPrefix(c.r.Header.Get("Authorization"), "Bearer ")
	known, err := keys.Parse(c.key, keys.ES256)
	if err != nil {
		return false
	}
	known[0].ID = appleKeyID
	text, _, err := keys.VerifyToken(token, keys.ES256, keys.Set(known), time.Now(), time.Second)
	var header struct{ Kid, Typ string }
	var claims struct {
		Iss, Aud, Bid string
		Iat, Exp      int64
	}
	protected, _ := base64.RawURLEncoding.DecodeString(strings.Split(token, ".")[0]) // VerifyToken has parsed it
	return err == nil && json.Unmarshal(text, &claims) == nil && json.Unmarshal(protected, &header) == nil &&
		header.Kid == appleKeyID && header.Typ == "JWT" && claims.Iss == appleIssuer && claims.Bid == "com.example.app" &&
		claims.Aud == "appstoreconnect-v1" && claims.Exp > claims.Iat && claims.Exp-claims.Iat <= 3600
}

// apple follows getNotificationHistory of apple/app-store-server-library-node.
func apple(c *call) {
	c.expect("POST /inApps/v1/notifications/history", "paginationToken")
	var request struct{ StartDate, EndDate int64 }
	c.decode(&request)
	if request.StartDate >= request.EndDate || request.StartDate < 1e12 {
		c.fail(http.StatusBadRequest, "InvalidStartDateError")
	}
	s := c.strictlyBetween(time.UnixMilli(request.StartDate), time.UnixMilli(request.EndDate))
	if last, ok := c.lastOf(c.query.Get("paginationToken")); ok {
		s.lo = max(s.lo, last+1)
	}
	p := c.oldest(s, c.limit(20, 20), func(i int) string {
		return `{"sendAttempts":[{"sendAttemptResult":"NO_RESPONSE"}],` + strings.TrimPrefix(c.listedBody(i), "{")
	})
	c.reply(`{"notificationHistory":%s,"hasMore":false}`, p.items)
	if p.more {
		c.reply(`{"notificationHistory":%s,"hasMore":true,"paginationToken":%s}`, p.items, quote(c.cursor(p)))
	}
}

// easypost follows event.go of EasyPost/easypost-go, according to which a request_body is JSON or base64.
func easypost(c *call) {
	if rest, ok := strings.CutPrefix(c.r.URL.Path, "/v2/events/"); ok {
		id := strings.TrimSuffix(rest, "/payloads")
		c.expect("GET /v2/events/" + id + "/payloads")
		if i := c.numberOf(id, "evt_"); c.status == http.StatusOK {
			body := c.sentBody(i)
			if i%2 == 1 {
				body = base64.StdEncoding.EncodeToString([]byte(body))
			}
			c.reply(`{"payloads":[{"object":"Payload","request_body":%s,"response_code":503}]}`, quote(body))
		}
		return
	}
	c.expect("GET /v2/events", "page_size", "before_id", "start_datetime", "end_datetime")
	s := c.strictlyBetween(c.date(c.query.Get("start_datetime")), c.date(c.query.Get("end_datetime")))
	if id := c.query.Get("before_id"); id != "" {
		s.hi = min(s.hi, c.numberOf(id, "evt_"))
	}
	p := c.newest(s, c.limit(c.number(c.query.Get("page_size"), 20), 100), func(i int) string {
		return fmt.Sprintf(`{"created_at":%q,"id":%q,"mode":"test","object":"Event","status":"pending"}`,
			c.time(i).Format("2006-01-02T15:04:05.000Z"), c.ID(i))
	})
	c.reply(`{"events":%s,"has_more":%t}`, p.items, p.more)
}

// firstDelivery is above 2^53, so that a reader that parses GitHub's ids as floats fails.
const firstDelivery = 3_800_000_000_000_000_000

var githubRoute = regexp.MustCompile(`^(/(?:repos/shop/sample|orgs/shop)/hooks/12345678/deliveries)(?:/(\d+))?$`)

// github follows docs.github.com/rest/repos/webhooks and repos_hooks_deliveries.go of google/go-github.
func github(c *call) {
	route := githubRoute.FindStringSubmatch(c.r.URL.Path)
	if route == nil || c.r.Header.Get("User-Agent") == "" {
		c.fail(http.StatusNotFound, "Not Found")
		return
	}
	summary := func(number int) string {
		a := c.attempt(number)
		return fmt.Sprintf(`"id":%d,"guid":%q,"delivered_at":%q,"redelivery":%t,"status_code":503,"event":%q`,
			firstDelivery+int64(number), c.ID(a.event), a.at.Format(time.RFC3339), a.isRedelivery,
			c.runOf(a.event).sample.Header.Get("X-GitHub-Event"))
	}
	if route[2] != "" {
		c.expect("GET " + route[0])
		id, _ := strconv.ParseInt(route[2], 10, 64) // an overflow is an unknown id
		attempt := int(id - firstDelivery)
		if attempt < 0 || attempt >= c.countAttempts() {
			c.fail(http.StatusNotFound, "Not Found")
			return
		}
		c.reply(`{%s,"request":{"headers":{"X-Hub-Signature-256":"sha256=00"},"payload":%s}}`,
			summary(attempt), c.listedBody(c.attempt(attempt).event))
		return
	}
	c.expect("GET "+route[1], "per_page", "cursor")
	s := span{0, c.countAttempts()}
	if last, ok := c.lastOf(c.query.Get("cursor")); ok {
		s.hi = min(s.hi, last)
	}
	p := c.newest(s, c.limit(c.number(c.query.Get("per_page"), 30), 100), func(attempt int) string {
		return "{" + summary(attempt) + "}"
	})
	c.header.Set("Link", `<`+c.url("cursor", "")+`>; rel="prev"`)
	if p.more {
		c.header.Set("Link", c.header.Get("Link")+`, <`+c.url("cursor", c.cursor(p))+`>; rel="next"`)
	}
	c.reply("%s", p.items)
}
