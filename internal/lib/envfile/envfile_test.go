package envfile

import (
	"math/rand/v2"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"A=p#$x ${y} `z`":           "p#$x ${y} `z`",
		"A=b # c":                   "b # c",
		`A=host=h password='a "b'`:  `host=h password='a "b'`,
		"  A = b \t\r\n":            "b",
		"# it's\r; A=c\rexport A=b": "b",
		`A='a\"$ #'`:                `a\"$ #`,
		`A="a\"\$\\\n' "`:           `a"$\\n' `,
		`A='a' "b" c`:               "abc",
		"A='a\nB=b'":                "a\nB=b",
		"A=a\\\nb\\\\\\c\\ ":        `ab\c `,
		"A=a\n\nA=":                 "",
	} {
		f, err := Parse(text)
		if got := f.Values(); err != nil || len(got) != 1 || got["A"] != want {
			t.Errorf("Parse(%q) = %q, %v, want A=%q", text, got, err, want)
		}
	}
	for _, text := range []string{"secret", "A: secret", "A='secret\nB=b", `A="secret" # c`, "A-B=secret"} {
		_, err := Parse("Z='\n'\n" + text)
		if err == nil || !strings.HasPrefix(err.Error(), "line 3 ") || strings.Contains(err.Error(), "secret") {
			t.Errorf("Parse(%q) = %v, want an error that names line 3 without its text", text, err)
		}
	}
}

func TestWithKeepsOtherLines(t *testing.T) {
	f, _ := Parse("# note\nA=0\nB = 'b'\n\nexport A='1\n2'\nOTHER=x")
	got, changed := f.With(map[string]string{"A": "a", "B": "b", "C": "c d"})
	want := "# note\nA=0\nB = 'b'\n\nexport A=a\nOTHER=x\nC=\"c d\"\n"
	if got != want || !slices.Equal(changed, []string{"A", "C"}) {
		t.Errorf("With = %q, %q, want %q, with A and C changed", got, changed, want)
	}
}

func TestShellReadsWhatIsWritten(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	letters := []rune("Q#$'\"\\` \t\n;&=~é")
	values := make(map[string]string)
	for i := range 300 {
		for range 1 + random.IntN(6) {
			values["V"+strconv.Itoa(i)] += string(letters[random.IntN(len(letters))])
		}
	}
	text, names := File{}.With(values)
	f, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), "sh", "-c",
		text+`printf '%s|' "$`+strings.Join(names, `" "$`)+`"`).Output()
	if err != nil {
		t.Fatal(err)
	}
	parsed := f.Values()
	sourced := strings.Split(string(out), "|")
	for i, name := range names {
		if parsed[name] != values[name] || sourced[i] != values[name] {
			t.Errorf("%q is read as %q, and by sh as %q", values[name], parsed[name], sourced[i])
		}
	}
}
