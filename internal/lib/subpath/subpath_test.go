package subpath_test

import (
	"net/url"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/subpath"
)

func TestClean(t *testing.T) {
	t.Parallel()
	deepest := strings.Repeat("/a", 8)
	longest := "/" + strings.Repeat("a", 511)
	for sent, want := range map[string]string{
		"": "", "//": "", "P1": "/P1", "/refund/R-1_a.b~/": "/refund/R-1_a.b~/", "//a//b": "/a/b", "/%7Ea": "/~a",
		deepest: deepest, longest: longest,
		"/order:17/ana@shop.example/a+b=22": "/order:17/ana@shop.example/a+b=22",
		"/Pedido%2018/a%c3%b1o/7%7C21":      "/Pedido%2018/a%C3%B1o/7%7C21",
		"/a b/ü/7|21/[1]":                   "/a%20b/%C3%BC/7%7C21/%5B1%5D",
		"/a%2Bb/a%3A1/(a,b)":                "/a%2Bb/a%3A1/(a,b)", // some apps read a bare plus sign as a space
	} {
		if got, ok := subpath.Clean(sent); got != want || !ok {
			t.Errorf("Clean(%q) = %q, %t; want %q", sent, got, ok, want)
		}
		if again, ok := subpath.Clean(want); again != want || !ok {
			t.Errorf("the stored path %q becomes %q, %t", want, again, ok)
		}
	}
	for _, sent := range []string{
		"/..", "/a/./b", "/...", "/%2e%2E/a", "/%252e%252e", "/..;/a", "/a%2Fb", `/a\b`, "/a%00", "/a%0A", "/a%3Fb", "/a%23",
		"/%", "/%20", "/..%20", "/%FF", "/%C0%AE%C0%AE", "/a%C2%85", "/a%5Cb", deepest + "/a", longest + "a",
		"/" + strings.Repeat("ü", 86),
	} {
		if got, ok := subpath.Clean(sent); got != "" || ok {
			t.Errorf("Clean(%q) = %q, %t; want a refusal", sent, got, ok)
		}
	}
}

func TestAppend(t *testing.T) {
	t.Parallel()
	for _, c := range [][3]string{
		{"http://app/hook/", "", "http://app/hook/"},
		{"http://app/hook/", "/1/", "http://app/hook/1/"},
		{"http://app", "/1", "http://app/1"},
		{"http://app", "/a%2Bb%20(c)+%C3%BC", "http://app/a%2Bb%20(c)+%C3%BC"},
		{"http://app/a%2Fb?key=c", "/1", "http://app/a%2Fb/1?key=c"},
	} {
		u, err := url.Parse(c[0])
		if err != nil {
			t.Fatal(err)
		}
		subpath.Append(u, c[1])
		if u.String() != c[2] {
			t.Errorf("%s with %q is %s, want %s", c[0], c[1], u, c[2])
		}
	}
}
