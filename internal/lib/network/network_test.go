package network_test

import (
	"net/netip"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/network"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"10.1.2.3/8":           "10.0.0.0/8",
		" 192.0.2.7 ":          "192.0.2.7/32",
		"::ffff:192.0.2.7":     "192.0.2.7/32",
		"::ffff:192.0.2.0/120": "192.0.2.0/24",
		"2001:db8::1/32":       "2001:db8::/32",
		"2001:db8::1":          "2001:db8::1/128",
		"fe80::1%eth0":         "",
		"10.0.0.0/33":          "",
		"example.com":          "",
		"":                     "",
	} {
		got, err := network.Parse(text)
		if (err == nil) != (want != "") || (err == nil && got.String() != want) {
			t.Errorf("Parse(%q) = %v, %v, want %q", text, got, err, want)
		}
	}
}

func TestContain(t *testing.T) {
	networks := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("2001:db8::/32")}
	for text, want := range map[string]bool{"10.255.0.1": true, "11.0.0.1": false, "2001:db8:1::1": true, "::1": false} {
		if got := network.Contain(networks, netip.MustParseAddr(text)); got != want {
			t.Errorf("Contain(%s) = %t, want %t", text, got, want)
		}
	}
	if network.Contain([]netip.Prefix{netip.MustParsePrefix("0.0.0.0/0"), netip.MustParsePrefix("::/0")}, netip.Addr{}) {
		t.Error("an address that isn't known is in a network")
	}
}
