// Package dsn reads connection strings of PostgreSQL and MySQL as frameworks and hosting providers print them, and
// turns them into the drivers' configurations.
//
// The drivers can't be given such a string directly: pgx reads anything that has an equals sign as key=value pairs and
// then dials its default host, and both drivers send unknown parameters to the server. An error of this package
// repeats no value from the string.
package dsn

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Engine is a kind of database server. MariaDB counts as MySQL.
type Engine int

// The engines.
const (
	PostgreSQL Engine = iota + 1
	MySQL
)

const (
	postgresForm = "postgres://user:password@host:5432/database"
	mysqlForm    = "mysql://user:password@host:3306/database"
)

// dialect identifies the syntax rules that a connection string follows.
type dialect int

const (
	// native is libpq's URL or key=value list, or a mysql:// or mariadb:// URL. These may rely on the driver's defaults.
	native dialect = iota
	// framework is a URL with a framework's scheme, a DSN of Go's MySQL driver, or one of PDO.
	framework
	// properties is JDBC, R2DBC or ADO.NET. Its unknown parameters tune that driver, and are not meant for the server.
	properties
)

// DSN is a connection string that has been split into its parts.
type DSN struct {
	Engine Engine
	// Schema is Prisma's parameter schema, unless that is public. PostgreSQL puts it into the search path.
	Schema string

	dialect dialect
	scheme  string // in lower case; "" if the string is not a URL
	params  []param
}

// param is a part of a connection string. Host, port, user, password and dbname of a URL are params, too.
type param struct {
	key, value string
	raw        string // the value before percent-decoding
	private    bool   // the key may be part of a password, so errors omit it
}

// String hides the contents from logs.
func (DSN) String() string { return "***" }

// Parse reads a connection string of either engine. It reads no file and opens no connection.
func Parse(text string) (*DSN, error) { return parse(text, 0) }

// ParseStored is like Parse for a string that was accepted earlier. It allows passwords that look like placeholders.
func ParseStored(text string) (*DSN, error) { return split(text, 0) }

// parse uses the expected engine, if it is set, for a string that doesn't name an engine.
func parse(text string, expected Engine) (*DSN, error) {
	d, err := split(text, expected)
	if err != nil {
		return nil, err
	}
	for _, p := range d.params {
		switch role := roleOf(p.key); {
		case role == rolePassword && passwordPlaceholder.MatchString(p.raw):
			return nil, errors.New("the password is still a placeholder: replace it, and any brackets around it, with the " +
				"real password")
		case (role == roleUser || role == roleDatabase) && placeholder.MatchString(p.raw):
			return nil, fmt.Errorf("the %s is still a placeholder: replace it, and the brackets around it", role)
		}
	}
	return d, nil
}

func split(text string, expected Engine) (*DSN, error) {
	d := &DSN{Engine: expected}
	if err := d.read(unwrap(text)); err != nil {
		return nil, d.refuse(err)
	}
	for _, p := range d.params {
		if roleOf(p.key) == roleSchema && p.value != "public" {
			d.Schema = p.value
		}
	}
	return d, nil
}

var (
	passwordPlaceholder = regexp.MustCompile(`(?i)^(\$?[\[<{]+[a-z_ -]*(password|passwd|pwd|redacted)[a-z_ -]*[\]>}]+` +
		`|\*{6,}|•+|show-password|REVEAL_PASSWORD)$`)
	placeholder = regexp.MustCompile(`(?i)^(\$\{\w+\}|[\[<{](your[a-z_ -]*|user(name)?|database|dbname)[\]>}])$`)
)

// refuse adds the correct format to an error.
func (d *DSN) refuse(reason error) error {
	form := postgresForm + " or " + mysqlForm
	switch d.Engine {
	case PostgreSQL:
		form = postgresForm
	case MySQL:
		form = mysqlForm
	}
	return fmt.Errorf("%w; write it as %s", reason, form)
}

var errUnknownForm = errors.New("the connection string is not in a known format")

// read finds the format of the text and splits it.
func (d *DSN) read(text string) error {
	if strings.ContainsRune(text, 0) {
		return errors.New("the connection string has a NUL byte")
	}
	if engine, scheme, rest := cutScheme(text); engine != 0 {
		return d.readURL(engine, scheme, rest)
	}
	if m := pdoPrefix.FindStringSubmatch(text); m != nil {
		d.Engine = engines[strings.ToLower(m[1])]
		d.dialect = framework
		if strings.Contains(m[2], ";") {
			return d.readSemicolons(m[2])
		}
		return d.readKeywords(m[2])
	}
	switch {
	case clientCommand.MatchString(text):
		return errors.New("the connection string is a command line with options")
	case goAddress.MatchString(text):
		return d.readGo(text)
	case hasSemicolons(text):
		d.dialect = properties
		if err := d.readSemicolons(text); err != nil {
			return err
		}
		return d.guessEngine()
	}
	if err := d.readKeywords(text); err != nil {
		return err
	}
	d.Engine = PostgreSQL
	return nil
}

var (
	pdoPrefix = regexp.MustCompile(
		`(?is)^(?:dbi:)?(pgsql|pg|mysql|mariadb):\s*((?:host|port|dbname|database|unix_socket|charset|user)=.*)$`)
	clientCommand = regexp.MustCompile(`^(\w+=\S+\s+)?(psql|mysql|mariadb|mysqlsh)\s`)

	quoted     = regexp.MustCompile("(?s)^[\"'`“‘](.*)[\"'`”’][,;]?$")
	assignment = regexp.MustCompile(`(?s)^(?:export\s+|set\s+|\$env:|-\s+)?"?([\w.-]+)"?\s*(?:=|:\s)\s*(.*)$`)
	client     = regexp.MustCompile(
		`(?s)^(?:\$\s+)?(?:psql|pgcli|mysqlsh|mycli)\s+(?:-d\s+|--dbname[= ]|--uri[= ])?([^-].*)$`)
	firstKey = regexp.MustCompile(`^([A-Za-z][\w -]*?)\s*=`)
)

// unwrap removes what surrounds a connection string in a file or on a web page: white space, a byte order mark,
// quotes, the name of a variable, and psql.
func unwrap(text string) string {
	text = unquote(text)
	if m := assignment.FindStringSubmatch(text); m != nil && roleOf(m[1]) == roleUnknown && recognized(unquote(m[2])) {
		text = unquote(m[2])
	}
	if m := client.FindStringSubmatch(text); m != nil && recognized(unquote(m[1])) {
		text = unquote(m[1])
	}
	return text
}

func unquote(text string) string {
	const blank = " \t\r\n\v\f\ufeff\u200b"
	text = strings.TrimLeft(text, blank)
	trimmed := strings.TrimRight(text, blank)
	if m := quoted.FindStringSubmatch(trimmed); m != nil && !strings.Contains(m[1], `": `) {
		return strings.Trim(m[1], blank)
	}
	if strings.HasSuffix(trimmed, `\`) { // in a key=value list it escapes the space
		return text
	}
	return trimmed
}

// recognized reports whether the text begins like a connection string.
func recognized(text string) bool {
	engine, _, _ := cutScheme(text)
	key := firstKey.FindStringSubmatch(text)
	return engine != 0 || pdoPrefix.MatchString(text) || goAddress.MatchString(text) || client.MatchString(text) ||
		(key != nil && roleOf(key[1]).locates())
}

// add appends a parameter. Like both drivers, it drops an earlier parameter with the same key.
func (d *DSN) add(p param) {
	d.params = slices.DeleteFunc(d.params, func(earlier param) bool { return earlier.key == p.key })
	d.params = append(d.params, p)
}

// name returns the parameter's name for error messages.
func (p param) name() string {
	if p.private && roleOf(p.key) == roleUnknown {
		return "a parameter that may be a piece of the password"
	}
	return "the parameter " + p.key
}

var hostName = regexp.MustCompile(
	`^([\pL\pN._-]*|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(%[\w.-]+)?|/.*|[A-Z]:\\.*)$`)

// checkAddress checks lists of hosts and ports. A host may be empty, or the path of a socket.
func checkAddress(hosts, ports string) error {
	for host := range strings.SplitSeq(hosts, ",") {
		if !hostName.MatchString(host) {
			return errors.New("the host is not a name, an IP address or the path of a socket")
		}
	}
	for port := range strings.SplitSeq(ports, ",") {
		if n, err := strconv.ParseUint(port, 10, 16); port != "" && (err != nil || n == 0) {
			return errors.New("the port is not a number from 1 to 65535")
		}
	}
	return nil
}
