package queryremark_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/queryremark"
)

func TestParameterReadsDropped(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ parameter, want string }{
		"a word":                   {"token", "token"},
		"all allowed punctuation":  {"X-Auth.v2[api_key]", "X-Auth.v2[api_key]"},
		"a long name":              {strings.Repeat("k", 65), strings.Repeat("k", 64)},
		"the stand-in of a secret": {"a parameter", ""},
		"shell syntax":             {"$(id)token", ""},
		"no name":                  {"", ""},
	} {
		remark := queryremark.Dropped(tt.parameter)
		if got, ok := queryremark.Parameter(remark); got != tt.want || ok != (tt.want != "") {
			t.Errorf("%s: Parameter(%q) = %q, %v, want %q", name, remark, got, ok, tt.want)
		}
	}
}

// TestStoredRemark: databases contain this sentence, as released versions wrote it.
func TestStoredRemark(t *testing.T) {
	t.Parallel()
	const stored = "query: api_key looks like a credential, so it was not stored"
	if got := queryremark.Dropped("api_key"); got != stored {
		t.Errorf("Dropped = %q, want %q", got, stored)
	}
	if got, ok := queryremark.Parameter(stored); got != "api_key" || !ok {
		t.Errorf("Parameter = %q, %v, want api_key", got, ok)
	}
}

func TestParameterIgnoresOtherRemarks(t *testing.T) {
	t.Parallel()
	for _, remark := range []string{"", "query: id is missing", "biz_key: " + queryremark.Dropped("token")} {
		if got, ok := queryremark.Parameter(remark); ok {
			t.Errorf("Parameter(%q) = %q, want no name", remark, got)
		}
	}
}
