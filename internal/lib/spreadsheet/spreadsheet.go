// Package spreadsheet writes CSV whose values a spreadsheet neither runs nor converts.
package spreadsheet

import (
	"encoding/csv"
	"io"
	"regexp"
	"strings"
)

// IncompleteRow ends a file whose writer has failed, because CSV has no other way to show that rows are missing.
const IncompleteRow = "INCOMPLETE: the export broke off here\n"

// byteOrderMark identifies a file as UTF-8. Without it, Excel reads the file in the system's code page.
const byteOrderMark = "\ufeff"

// WriteHeader begins a file.
func WriteHeader(w io.Writer, columns []string) error {
	if _, err := io.WriteString(w, byteOrderMark); err != nil {
		return err
	}
	return WriteRow(w, columns)
}

// WriteRow writes a whole row. Each cell that others have chosen must come from Text or Amount.
func WriteRow(w io.Writer, cells []string) error {
	return csv.NewWriter(w).WriteAll([][]string{cells})
}

// word matches values that are no formula, number or date, such as charge.paid and evt_1N4. They begin with a letter,
// and an underscore precedes any digit. MARCH1 and Jan-5 would become dates.
var word = regexp.MustCompile(`^[A-Za-z][A-Za-z./-]*(_[\w./:-]*)?$`)

// booleans are the words that a spreadsheet in some language reads as true or false.
var booleans = map[string]bool{
	"true": true, "false": true, "wahr": true, "falsch": true, "vrai": true, "faux": true, "vero": true, "falso": true,
	"verdadero": true, "verdadeiro": true, "waar": true, "onwaar": true, "sant": true, "falskt": true, "sand": true,
	"falsk": true, "sann": true, "usann": true, "tosi": true, "prawda": true, "pravda": true, "nepravda": true,
	"igaz": true, "hamis": true,
}

// laterFormula matches the start of a formula after a character at which a spreadsheet may begin a cell.
var laterFormula = regexp.MustCompile(`([;\t\r\n][\s"]*)([=+@-])`)

// Text returns the cell for a value. Unless the value is a word, the cell begins with an apostrophe, which keeps it
// text. Quotes don't: a spreadsheet would run "=1+1", round "5901234567890123456" and shorten "00123".
func Text(value string) string {
	if value == "" || (word.MatchString(value) && !booleans[strings.ToLower(value)]) {
		return value
	}

	// In a region with decimal commas, Excel splits at semicolons. The quotes are then inside a cell, and protect nothing.
	cell := "'" + laterFormula.ReplaceAllString(value, "$1'$2")

	// LibreOffice also splits at semicolons and tabs, except in quotes. A leading space makes encoding/csv add those.
	if strings.ContainsAny(value, ";\t") {
		return " " + cell
	}
	return cell
}

// wholeNumber matches the numbers that every spreadsheet shows as they are written. Longer ones get an exponent, and
// 10.05 is a date in some regions.
var wholeNumber = regexp.MustCompile(`^(0|-?[1-9]\d{0,10})$`)

// Amount is like Text, but leaves a whole number as it is, so that a column of them can be added up.
func Amount(value string) string {
	if wholeNumber.MatchString(value) {
		return value
	}
	return Text(value)
}
