package providers

import (
	"strings"
	"testing"
)

func TestDroppedParameterReadsItsRemark(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ parameter, want string }{
		"a word":                   {"token", "token"},
		"all allowed punctuation":  {"X-Auth.v2[api_key]", "X-Auth.v2[api_key]"},
		"a long name":              {strings.Repeat("k", 65), strings.Repeat("k", 64)},
		"the stand-in of a secret": {"a parameter", ""},
		"shell syntax":             {"$(id)token", ""},
		"no name":                  {"", ""},
	} {
		remark := droppedRemark(tt.parameter)
		if got, ok := DroppedParameter(remark); got != tt.want || ok != (tt.want != "") {
			t.Errorf("%s: DroppedParameter(%q) = %q, %v, want %q", name, remark, got, ok, tt.want)
		}
	}
}

// TestStoredRemark: databases contain this sentence, as released versions wrote it.
func TestStoredRemark(t *testing.T) {
	t.Parallel()
	const stored = "query: api_key looks like a credential, so it was not stored"
	if got := droppedRemark("api_key"); got != stored {
		t.Errorf("droppedRemark = %q, want %q", got, stored)
	}
	if got, ok := DroppedParameter(stored); got != "api_key" || !ok {
		t.Errorf("DroppedParameter = %q, %v, want api_key", got, ok)
	}
}

func TestDroppedParameterIgnoresOtherRemarks(t *testing.T) {
	t.Parallel()
	for _, remark := range []string{"", "query: id is missing", "biz_key: " + droppedRemark("token")} {
		if got, ok := DroppedParameter(remark); ok {
			t.Errorf("DroppedParameter(%q) = %q, want no name", remark, got)
		}
	}
}
