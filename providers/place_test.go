package providers

import "testing"

func TestPorts(t *testing.T) {
	for _, tt := range []struct{ url, with, without string }{
		{"https://a.example/in/x?b=c:1", "https://a.example:443/in/x?b=c:1", "https://a.example/in/x?b=c:1"},
		{"https://a.example:8443/in/x", "https://a.example:8443/in/x", "https://a.example/in/x"},
		{"http://a.example?b=/", "http://a.example:80?b=/", "http://a.example?b=/"},
		{"https://[::1]/in", "https://[::1]:443/in", "https://[::1]/in"},
		{"https://[::1]:1/in", "https://[::1]:1/in", "https://[::1]/in"},
		{"https://ada:secret@a.example", "https://ada:secret@a.example:443", "https://ada:secret@a.example"},
		{"", ":443", ""}, // a source without a public URL, which isn't asked
	} {
		with := urlForms["with_port"](tt.url)
		without := urlForms["without_port"](tt.url)
		if with != tt.with || without != tt.without {
			t.Errorf("%s is %s with its port and %s without, want %s and %s", tt.url, with, without, tt.with, tt.without)
		}
	}
}
