package forward

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"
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

func TestMaskHidesASecretInUTF16(t *testing.T) {
	credentials := auth{secrets: []string{"Z'Q/Z+QZQZQZ", "Zä密😀QZQZ"}}
	mask := func(text []byte) []byte { return credentials.mask(text, "") }
	for _, order := range []binary.AppendByteOrder{binary.LittleEndian, binary.BigEndian} {
		encode := func(text string) string {
			var encoded []byte
			for _, unit := range utf16.Encode([]rune(text)) {
				encoded = order.AppendUint16(encoded, unit)
			}
			return string(encoded)
		}
		for _, spelling := range []string{"Z'Q/Z+QZQZQZ", `Z&#039;Q\/Z\u002bQZQZQZ`, "Zä密😀QZQZ"} {
			for _, before := range []string{"", encode("\uFEFF错误: "), "odd"} {
				got := string(mask([]byte(before + encode(spelling+" is wrong"))))
				if want := before + encode("*** is wrong"); got != want {
					t.Errorf("%s, %s: the answer is %q, want %q", order, spelling, got, want)
				}
			}
			for kept := 1; kept <= len(encode(spelling)); kept++ {
				answer := strings.Repeat(".", maxStoredAnswer-kept) + encode(spelling+strings.Repeat(".", maskMargin))
				got := string(maskStart([]byte(answer[:maxStoredAnswer+maskMargin]), mask))
				if strings.ContainsAny(got, "ZQ") {
					t.Errorf("%s: with %d bytes of %s, the answer has %q", order, kept, spelling, strings.Trim(got, "."))
				}
			}
		}
	}
}
