package spreadsheet_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/spreadsheet"
)

func row(t *testing.T, value string) string {
	t.Helper()
	var file strings.Builder
	if err := spreadsheet.WriteRow(&file, []string{"1", spreadsheet.Text(value)}); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func TestText(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]string{
		"": "", "charge.paid": "charge.paid", "orders/create": "orders/create", "evt_1N4": "evt_1N4",

		"=1+1": "'=1+1", "+1": "'+1", "-1": "'-1", "@SUM(1)": "'@SUM(1)", "＝1+1": "'＝1+1", " =1+1": "' =1+1",

		"5901234567890123456": "'5901234567890123456", "00123": "'00123", "1E5": "'1E5", "50%": "'50%", "True": "'True",
		"2026-01-31": "'2026-01-31", "1/2": "'1/2", "MARCH1": "'MARCH1", "Jan-5": "'Jan-5", "١٢٣": "'١٢٣",
		"WAHR": "'WAHR", "faux": "'faux",

		"'a": "''a", "Zoë 订单 🧾": "'Zoë 订单 🧾", `say "hi"`: `"'say ""hi"""`, "a,=1": `"'a,=1"`, "a\n": "\"'a\n\"",
		"a;b": `" 'a;b"`, "a\tb": "\" 'a\tb\"", "a;=1+1": `" 'a;'=1+1"`, "a\r\n=1": "\"'a\r\n'=1\"",
	} {
		if got := row(t, value); got != "1,"+want+"\n" {
			t.Errorf("the row of %q is %q, want the cell %q", value, got, want)
		}
	}
}

// FuzzNoFormula reads a row as a spreadsheet does that expects another separator, and so ignores our quotes.
func FuzzNoFormula(f *testing.F) {
	for _, value := range []string{"=1", "a;=1;", `a;"=1`, "a; +1", "\t-1", "a\n@b", ";;=1;=2\r=3"} {
		f.Add(value)
	}
	f.Fuzz(func(t *testing.T, value string) {
		file := row(t, value)
		for cell := range strings.FieldsFuncSeq(file, func(r rune) bool { return strings.ContainsRune(";\t\r\n", r) }) {
			if strings.IndexAny(strings.TrimLeft(cell, ` "`), "=+-@") == 0 {
				t.Errorf("the row %q has the formula %q", file, cell)
			}
		}
	})
}

func TestAmount(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]string{
		"1099": "1099", "-5": "-5", "0": "0", "0012": "'0012", "123456789012": "'123456789012", "10.05": "'10.05",
		"-1+1": "'-1+1", "1\n": "'1\n",
	} {
		if got := spreadsheet.Amount(value); got != want {
			t.Errorf("Amount(%q) = %q, want %q", value, got, want)
		}
	}
}
