package forward

import (
	"strings"
	"testing"
)

func TestMaskStartHidesACutSecret(t *testing.T) {
	credentials := auth{secrets: []string{"Z'Q/Z+QZQZQZ"}}
	mask := func(text []byte) []byte { return credentials.mask(text, "") }
	for _, spelling := range []string{"Z'Q/Z+QZQZQZ", "Z%27Q%2FZ%2BQZQZQZ", `Z&#039;Q\/Z\u002bQZQZQZ`} {
		for kept := 1; kept <= len(spelling); kept++ {
			filler := strings.Repeat(".", maxStoredAnswer-len(spelling)-kept)
			answer := spelling + filler + spelling + strings.Repeat(".", maskMargin)
			got := string(maskStart([]byte(answer[:maxStoredAnswer+maskMargin]), mask))
			if got != "***"+filler+"***" {
				t.Errorf("with %d bytes of %s, the answer has %q", kept, spelling, strings.ReplaceAll(got, ".", ""))
			}
		}
	}
}
