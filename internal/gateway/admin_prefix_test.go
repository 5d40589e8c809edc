package gateway

import "testing"

func TestAdminURL(t *testing.T) {
	t.Parallel()
	for text, ok := range map[string]bool{
		"https://inboxd.example.com": true, "http://127.0.0.1:8081": true, "https://inboxd.example.com/": false,
		"inboxd.example.com": false, "ftp://x": false, "https://a@b": false,
		"https://example.com/inboxd": true, "https://example.com/ops/in-boxd_2": true, "https://x/api/inboxd": true,
		"https://x/consoles": true, "https://x/console": false, "https://x/api": false, "https://x/api/v1": false,
		"https://x/inboxd/": false, "https://x//inboxd": false, "https://x/a/../b": false, "https://x/a;b": false,
		"https://x/a%20b": false, "https://x/a?b": false, "https://x/a#b": false,
	} {
		if err := checkAdminURL(text); (err == nil) != ok {
			t.Errorf("%s: %v", text, err)
		}
	}
}
