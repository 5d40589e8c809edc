package dsn

import (
	"errors"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// engines maps the words in URL schemes to engines.
var engines = map[string]Engine{
	"postgres": PostgreSQL, "postgresql": PostgreSQL, "pgsql": PostgreSQL, "psql": PostgreSQL, "pg": PostgreSQL,
	"postgis": PostgreSQL, "pgx": PostgreSQL, "pgx5": PostgreSQL,
	"mysql": MySQL, "mariadb": MySQL, "mysql2": MySQL, "mysqli": MySQL, "trilogy": MySQL,
}

var schemePrefix = regexp.MustCompile(`(?s)^([A-Za-z][\w+:.-]*)://(.*)$`)

// cutScheme splits a URL after a scheme such as postgresql+psycopg2, pdo-mysql or r2dbc:pool:mariadb. The engine is 0
// if the text is not a database URL.
func cutScheme(text string) (engine Engine, scheme, rest string) {
	m := schemePrefix.FindStringSubmatch(text)
	if m == nil {
		return 0, "", ""
	}
	scheme = strings.ToLower(m[1])
	words := strings.FieldsFunc(scheme, func(r rune) bool { return strings.ContainsRune("+:-_", r) })
	if !slices.Contains([]string{"jdbc", "r2dbc", "r2dbcs", "pdo", "vertx"}, words[0]) {
		return engines[words[0]], scheme, m[2]
	}
	for _, word := range words {
		if engines[word] != 0 {
			return engines[word], scheme, m[2]
		}
	}
	return 0, "", ""
}

// readURL reads the part after the scheme.
//
// A password may contain @ / ? # without percent-encoding, so any @ could be the one before the host. The engine's own
// interpretation is used if it is valid. Otherwise the host follows the first @ after which the rest is valid.
func (d *DSN) readURL(engine Engine, scheme, text string) error {
	d.Engine = engine
	d.scheme = scheme
	d.dialect = framework
	switch {
	case scheme == "postgres", scheme == "postgresql", scheme == "mysql", scheme == "mariadb":
		d.dialect = native
	case strings.HasPrefix(scheme, "jdbc"), strings.HasPrefix(scheme, "r2dbc"):
		d.dialect = properties
	}
	if strings.ContainsAny(text, "\r\n") {
		return errors.New("the connection string has more than one line")
	}
	type reading struct {
		at     int // of the @ before the host; -1 if there is no user
		strict bool
	}
	readings := []reading{{-1, true}, {usualAt(engine, text), false}}
	for i := range len(text) {
		if text[i] == '@' {
			readings = append(readings, reading{i, true})
		}
	}
	var err error
	for _, r := range readings {
		d.params = nil
		if r.at >= 0 {
			d.readUser(text[:r.at], decode)
		}
		if err = d.readLocation(text[r.at+1:], r.strict); err == nil {
			return nil
		}
	}
	return err
}

// usualAt returns the index of the @ that ends the user's part for libpq, or for net/url if the engine is MySQL.
func usualAt(engine Engine, text string) int {
	if engine == PostgreSQL {
		authority, _, _ := strings.Cut(text, "/")
		return strings.IndexByte(authority, '@')
	}
	return strings.LastIndexByte(text[:strings.IndexAny(text+"/", "/?#")], '@')
}

func (d *DSN) readUser(text string, decode func(string) string) {
	user, password, _ := strings.Cut(text, ":")
	d.addPart("user", user, decode)
	d.addPart("password", password, decode)
}

func (d *DSN) addPart(key, raw string, decode func(string) string) {
	if raw != "" {
		d.add(param{key: key, value: decode(raw), raw: raw})
	}
}

// decode undoes percent-encoding. A text with an invalid % sequence was not encoded, and is returned unchanged.
func decode(raw string) string {
	raw = strings.Trim(raw, " ")
	if text, err := url.PathUnescape(raw); err == nil {
		return text
	}
	return raw
}

func literal(raw string) string { return raw }

var (
	errStrayAt = errors.New("it is unclear where the password ends: percent-encode @ as %40, / as %2F and ? as %3F")

	network   = regexp.MustCompile(`^(?:tcp[46]?\(([^()]*)\)|unix\((/[^()]*)\))`)
	hostPort  = regexp.MustCompile(`^(?:\[([^\]]*:[^\]]*)\]|([^:]*))(?::(.*))?$`)
	lostQuery = regexp.MustCompile(`[&;][\w-]+=`)
)

// readLocation reads hosts, database and parameters.
func (d *DSN) readLocation(text string, strict bool) error {
	end := strings.IndexAny(text+"/", "/?")
	if d.Engine == MySQL {
		end = strings.IndexAny(text+"/", "/?#")
	}
	hosts := text[:end]
	if m := network.FindStringSubmatch(text); m != nil && d.Engine == MySQL {
		hosts = m[1]
		end = len(m[0])
		d.addPart("socket", m[2], literal)
	}
	if err := d.readHosts(hosts); err != nil {
		return err
	}
	path, query, _ := strings.Cut(text[end:], "?")
	if d.Engine == MySQL && d.dialect == native && !strings.Contains(query, "password=") {
		rest, fragment, _ := strings.Cut(text[end:], "#")
		if strayAt(fragment, strict) {
			return errStrayAt
		}
		path, query, _ = strings.Cut(rest, "?")
	}
	// An incomplete address, as in user:pa@/ss@host or user:/pass@host, is more likely part of a password.
	hasPassword := slices.ContainsFunc(d.params, func(p param) bool { return p.key == "password" })
	half := strings.HasSuffix(hosts, ":") || (hosts == "" && hasPassword && !strings.Contains(query, "host="))
	name, ok := strings.CutPrefix(path, "/")
	switch {
	case !ok && path != "":
		return errUnknownForm
	case strayAt(name, strict || half):
		return errStrayAt
	case lostQuery.MatchString(name):
		return errors.New("the parameters must begin with ? and be separated by &")
	case d.Engine == PostgreSQL && strings.Contains(strings.Trim(name, " "), " "):
		return errors.New("the connection string has a space after the host: remove what follows the URL, or encode the " +
			"space as %20")
	}
	d.addPart("dbname", name, decode)
	return d.readQuery(query, strict)
}

// strayAt reports whether an @ suggests that the text is the end of a password. Unless strict is set, the @ must be
// followed by a port or a path.
func strayAt(text string, strict bool) bool {
	_, after, found := strings.Cut(text, "@")
	return found && (strict || strings.ContainsAny(after, "/:"))
}

func (d *DSN) readHosts(text string) error {
	var hosts, ports []string
	for address := range strings.SplitSeq(text, ",") {
		m := hostPort.FindStringSubmatch(address)
		hosts = append(hosts, m[1]+m[2])
		ports = append(ports, m[3])
	}
	host := strings.Join(hosts, ",")
	port := strings.Join(ports, ",")
	d.addPart("host", host, decode)
	d.addPart("port", port, decode)
	if strings.HasPrefix(decode(host), "/") && strings.Contains(host, "@") {
		return errStrayAt
	}
	return checkAddress(decode(host), decode(port))
}

var keyName = regexp.MustCompile(`^[A-Za-z_][\w.$ -]*$`)

func (d *DSN) readQuery(query string, strict bool) error {
	afterPassword := false
	for pair := range strings.SplitSeq(strings.ReplaceAll(query, "&amp;", "&"), "&") {
		if pair == "" {
			continue
		}
		key, raw, hasValue := strings.Cut(pair, "=")
		key = decode(key)
		role := roleOf(key)
		if !keyName.MatchString(key) || (!hasValue && role == roleUnknown) {
			return errors.New("a parameter is not name=value: percent-encode & in a password as %26")
		}
		if role == roleUnknown && !strings.Contains(key, ".") && strayAt(raw, strict) {
			return errStrayAt
		}
		value := raw
		switch {
		case !hasValue:
			value = "true"
		case role != rolePassword && (d.Engine == MySQL || d.dialect != native): // libpq's + is not a space
			value = strings.ReplaceAll(raw, "+", " ")
		}
		p := param{key: key, value: decode(value), raw: raw, private: afterPassword || strings.Contains(raw, "@")}
		if d.Engine == PostgreSQL && d.dialect == native && key == "ssl" && p.value == "true" {
			p.key, p.value = "sslmode", "require" // libpq uses the last of the two
		}
		d.add(p)
		afterPassword = afterPassword || role == rolePassword
	}
	return nil
}

// goAddress matches a DSN of go-sql-driver/mysql, user:password@tcp(host:port)/database. Its first group is the user's
// part with the @.
var goAddress = regexp.MustCompile(`^([^=:]*(?::.*)?@)?(?:tcp[46]?|unix)\([^()]*\)(?:[/?]|$)`)

// readGo reads such a DSN. Its password is not percent-encoded.
func (d *DSN) readGo(text string) error {
	d.Engine = MySQL
	d.dialect = framework
	user := goAddress.FindStringSubmatch(text)[1]
	d.readUser(strings.TrimSuffix(user, "@"), literal)
	if strings.ContainsAny(text, "\r\n") {
		return errors.New("the connection string has more than one line")
	}
	return d.readLocation(text[len(user):], false)
}
