package safejson

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestEscaping(t *testing.T) {
	const value = "é\u009b\x7f\u202e\U000e0041\x1b\\😀"
	var out strings.Builder
	if err := json.NewEncoder(Escaping(&out)).Encode(value); err != nil {
		t.Fatal(err)
	}
	if want := `"é\u009b\u007f\u202e\udb40\udc41\u001b\\😀"` + "\n"; out.String() != want {
		t.Errorf("the text is %q, want %q", out.String(), want)
	}
	var read string
	if err := json.Unmarshal([]byte(out.String()), &read); err != nil || read != value {
		t.Errorf("it is read as %q, %v", read, err)
	}
}
