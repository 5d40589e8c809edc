package ingest

import (
	"net/http"
	"net/netip"
	"testing"
)

func TestClientAddress(t *testing.T) {
	proxies := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("2001:db8::/32")}
	const legacy, standard = "X-Forwarded-For", "Forwarded"
	for _, test := range []struct {
		name, peer string
		header     http.Header
		want       string // "" if it isn't known
	}{
		{"no proxy", "192.0.2.7:4711", nil, "192.0.2.7"},
		{"a stranger who plays one", "192.0.2.7:4711", http.Header{
			legacy: {"198.51.100.1"}, standard: {"for=198.51.100.1"},
		}, "192.0.2.7"},
		{"one proxy", "10.0.0.1:4711", http.Header{legacy: {"198.51.100.1"}}, "198.51.100.1"},
		{"a proxy that says nothing", "10.0.0.1:4711", nil, ""},
		{"what the client has written", "10.0.0.1:4711", http.Header{legacy: {"203.0.113.9, 198.51.100.1"}}, "198.51.100.1"},
		{"more proxies, and a line each", "10.0.0.1:4711", http.Header{
			legacy: {"203.0.113.9", "198.51.100.1, 10.2.2.2", "2001:db8::2"},
		}, "198.51.100.1"},
		{"proxies alone", "10.0.0.1:4711", http.Header{legacy: {"10.0.0.3, 10.0.0.2"}}, ""},
		{"no address", "10.0.0.1:4711", http.Header{legacy: {"198.51.100.1, unknown"}}, ""},
		{"with a port", "10.0.0.1:4711", http.Header{legacy: {"198.51.100.1:80, [2001:db8::2]:81"}}, "198.51.100.1"},
		{"IPv4 in IPv6", "[::ffff:10.0.0.1]:4711", http.Header{
			legacy: {"::ffff:198.51.100.1, ::ffff:10.0.0.2"},
		}, "198.51.100.1"},
		{"a proxy with a zone", "[2001:db8::1%eth0]:4711", http.Header{legacy: {"2001:470::1"}}, "2001:470::1"},

		{"Forwarded", "10.0.0.1:4711", http.Header{
			standard: {`for=203.0.113.9;proto=http, For="[2001:470::1]:80" ; by=10.0.0.2`, "for=10.0.0.2"},
		}, "2001:470::1"},
		{"Forwarded without an address", "10.0.0.1:4711", http.Header{standard: {"for=198.51.100.1, for=_hidden"}}, ""},
		{"a comma in a text", "10.0.0.1:4711", http.Header{
			standard: {`for=198.51.100.1;host="a, for=203.0.113.9"`},
		}, "198.51.100.1"},
		{"a text that a client began", "10.0.0.1:4711", http.Header{
			standard: {`for="x`, `for=198.51.100.1;host=",for=203.0.113.9;x="`},
		}, ""},
		{"both, and they agree", "10.0.0.1:4711", http.Header{
			legacy: {"198.51.100.1"}, standard: {"for=198.51.100.1"},
		}, "198.51.100.1"},
		{
			"both, and one names nobody", "10.0.0.1:4711",
			http.Header{legacy: {"198.51.100.1"}, standard: {"proto=https;host=shop.test"}},
			"198.51.100.1",
		},
		{
			"both, and the other names nobody", "10.0.0.1:4711",
			http.Header{legacy: {" , "}, standard: {"for=198.51.100.1"}},
			"198.51.100.1",
		},
		{"both, and one doesn't know", "10.0.0.1:4711", http.Header{legacy: {"198.51.100.1"}, standard: {"for=unknown"}}, ""},
		{
			"both, and one hides a name",
			"10.0.0.1:4711",
			http.Header{legacy: {"198.51.100.1"}, standard: {`for="_hidden:80"`}},
			"",
		},
		{
			"both, and one can't be read",
			"10.0.0.1:4711",
			http.Header{legacy: {"198.51.100.1"}, standard: {`proto="https`}},
			"",
		},
		{
			"both, with ports", "10.0.0.1:4711",
			http.Header{legacy: {"2001:470::1"}, standard: {`for="[2001:470::1]:4711"`}},
			"2001:470::1",
		},
		{"a comma at the end", "10.0.0.1:4711", http.Header{legacy: {"198.51.100.1,"}}, "198.51.100.1"},
		{
			"empty elements and lines",
			"10.0.0.1:4711",
			http.Header{legacy: {"", "198.51.100.1,, 10.2.2.2", " ,"}},
			"198.51.100.1",
		},
		{
			"empty elements and pairs", "10.0.0.1:4711",
			http.Header{standard: {",for=198.51.100.1;;proto=https; ,", ", for=10.2.2.2 ,"}},
			"198.51.100.1",
		},
		{"nobody but commas", "10.0.0.1:4711", http.Header{legacy: {" , ,"}, standard: {",;"}}, ""},
		{"a proxy that names nobody", "10.0.0.1:4711", http.Header{standard: {"for=198.51.100.1, proto=https"}}, ""},
		{"two names in one element", "10.0.0.1:4711", http.Header{standard: {"for=203.0.113.9;for=198.51.100.1"}}, ""},
		{
			"a quotation mark in a text", "10.0.0.1:4711",
			http.Header{standard: {`host="a\",for=203.0.113.9;x=\"";for=198.51.100.1`}},
			"198.51.100.1",
		},
		{
			"both, and one is the client's",
			"10.0.0.1:4711",
			http.Header{legacy: {"203.0.113.9"}, standard: {"for=198.51.100.1"}},
			"",
		},
	} {
		var want netip.Addr
		if test.want != "" {
			want = netip.MustParseAddr(test.want)
		}
		if got := clientAddress(&http.Request{RemoteAddr: test.peer, Header: test.header}, proxies); got != want {
			t.Errorf("%s: %v, want %v", test.name, got, want)
		}
	}
}

func TestForgetToken(t *testing.T) {
	const token = "a-token-of-the-path"
	h := http.Header{
		"X-Original-Uri": {"/in/shop/" + token}, "X-Forwarded-Uri": {
			"https%3a%2f%2fhooks.example.com%2fin%2fshop%2f" + token + "%3fa=1",
		},
		"Referer":     {"https://example.com/?key=" + token + "&to=/in/shop/" + token},
		"X-Signature": {token}, "X-Id": {"/in/shop"},
	}
	stripToken(h, token)
	if len(h) != 2 || h.Get("X-Signature") == "" || h.Get("X-Id") == "" {
		t.Errorf("what is left is %v", h)
	}
}
