package dsn

import (
	"errors"
	"regexp"
	"slices"
	"strings"
)

var (
	// keywordPair is a pair of libpq's list ("Keyword/Value Connection Strings" in PostgreSQL's manual).
	keywordPair = regexp.MustCompile(
		`(?s)^([A-Za-z_][\w.$-]*)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|((?:[^\s'\\]|\\.)(?:[^\s\\]|\\.)*\\?)|\\?$)\s*`)
	swallowsTLS = regexp.MustCompile(`^\w+=\s+ssl\w+=`)
	escaped     = regexp.MustCompile(`(?s)\\(.?)`)
)

// readKeywords reads pairs that are separated by white space.
func (d *DSN) readKeywords(text string) error {
	for afterPassword := false; text != ""; {
		m := keywordPair.FindStringSubmatch(text)
		switch {
		case m == nil && len(d.params) == 0:
			return errUnknownForm
		case m == nil:
			return errors.New("part of the connection string is not key=value: put a value that has spaces in single quotes")
		case swallowsTLS.MatchString(text):
			return errors.New("a key without a value takes the TLS parameter after it for its value: remove that key")
		}
		text = text[len(m[0]):]
		value := escaped.ReplaceAllString(m[2]+m[3], "$1")
		if m[1] != "user" || value != "" { // pgx skips an empty user
			d.add(param{key: m[1], value: value, raw: value, private: afterPassword})
		}
		afterPassword = afterPassword || roleOf(m[1]) == rolePassword
	}
	return nil
}

// semicolonPair is a pair of ADO.NET, ODBC or PDO. A value may be in quotes or braces, with the closing character
// doubled inside it.
var semicolonPair = regexp.MustCompile(`(?s)^([A-Za-z][\w -]*?)\s*=\s*` +
	`("(?:[^"]|"")*"|'(?:[^']|'')*'|\{(?:[^}]|\}\})*\}|[^;]*?)\s*(?:;[;\s]*|$)`)

var secondKeyword = regexp.MustCompile(`=.*\s\w+\s*=`)

// hasSemicolons reports whether the text's pairs are separated by semicolons. A value in libpq's list may have
// semicolons, too.
func hasSemicolons(text string) bool {
	parts := strings.Split(text, ";")
	if !firstKey.MatchString(parts[0]) || secondKeyword.MatchString(parts[0]) {
		return false
	}
	list := &DSN{}
	if strings.HasPrefix(text, "password") && list.readKeywords(text) == nil && len(list.params) > 1 &&
		!strings.HasSuffix(list.params[0].value, ";") {
		return false
	}
	return slices.ContainsFunc(parts[1:], func(part string) bool {
		key := firstKey.FindStringSubmatch(strings.TrimSpace(part))
		return key != nil && roleOf(key[1]).locates()
	})
}

// readSemicolons reads pairs that are separated by semicolons.
func (d *DSN) readSemicolons(text string) error {
	for afterPassword := false; text != ""; {
		m := semicolonPair.FindStringSubmatch(text)
		if m == nil {
			return errors.New("part of the connection string is not key=value: put a value that has a semicolon in " +
				"double quotes")
		}
		text = text[len(m[0]):]
		key, value := m[1], m[2]
		if n := len(value); n >= 2 && slices.Contains([]string{`""`, `''`, `{}`}, value[:1]+value[n-1:]) {
			closing := value[n-1:]
			value = strings.ReplaceAll(value[1:n-1], closing+closing, closing)
		}
		if roleOf(key) == roleHost && strings.Count(value, ":") == 1 && !strings.HasPrefix(value, "/") {
			var port string
			value, port, _ = strings.Cut(value, ":")
			d.addPart("port", port, literal)
		}
		d.add(param{key: key, value: value, raw: m[2], private: afterPassword})
		afterPassword = afterPassword || roleOf(key) == rolePassword
	}
	return nil
}

// guessEngine finds the engine of an ADO.NET or ODBC string, which has no scheme. Npgsql and MySqlConnector accept
// mostly the same keys, so the keys decide only if nothing else does.
func (d *DSN) guessEngine() error {
	var byKeys Engine
	for _, p := range d.params {
		key := normalize(p.key)
		value := strings.ToLower(p.value)
		named := key == "driver" || (roleOf(key) == roleHost && strings.HasSuffix(value, ".database.azure.com"))
		switch {
		case named && strings.Contains(value, "postgres"),
			key == "port" && slices.Contains([]string{"5432", "6432", "6543"}, value):
			d.Engine = PostgreSQL
			return nil
		case named && (strings.Contains(value, "mysql") || strings.Contains(value, "mariadb")),
			key == "port" && value == "3306":
			d.Engine = MySQL
			return nil
		case key == "uid", key == "allowuservariables", key == "allowpublickeyretrieval", key == "charset",
			key == "sslmode" && slices.Contains([]string{"none", "preferred", "required"}, value):
			byKeys = MySQL
		case byKeys == 0 && (key == "host" || key == "searchpath" || (key == "sslmode" && value == "require")):
			byKeys = PostgreSQL
		}
	}
	if d.Engine == 0 {
		d.Engine = byKeys
	}
	if d.Engine == 0 {
		return errors.New("the connection string does not say whether the server is PostgreSQL or MySQL")
	}
	return nil
}
