package dsn

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// ParsePostgreSQL reads a connection string that must be for PostgreSQL.
func ParsePostgreSQL(text string) (*pgxpool.Config, error) {
	d, err := parse(text, PostgreSQL)
	if err != nil {
		return nil, err
	}
	return d.PostgreSQL()
}

// PostgreSQL returns the configuration for pgx. Its ConnString is a URL that pgx and net/url can read.
func (d *DSN) PostgreSQL() (*pgxpool.Config, error) {
	if d.Engine != PostgreSQL {
		return nil, errors.New("the connection string is for MySQL, but this database must be PostgreSQL; " +
			"write it as " + postgresForm)
	}
	settings, err := d.postgresSettings()
	if err != nil {
		return nil, err
	}
	if err := d.checkServer(settings); err != nil {
		return nil, d.refuse(err)
	}
	cfg, err := pgxpool.ParseConfig(postgresURL(settings))
	if err != nil {
		return nil, explainPgx(err)
	}
	return cfg, nil
}

// PoolMode is the parameter that says how a pooler assigns sessions. It is among pgx's RuntimeParams, and the caller
// must remove it from them.
const PoolMode = "pool_mode"

// pgxKeys go to pgx unchanged.
var pgxKeys = strings.Fields(`connect_timeout passfile service servicefile sslcert sslkey sslrootcert sslpassword
	sslcertmode sslnegotiation sslsni krbspn krbsrvname target_session_attrs channel_binding require_auth
	min_protocol_version max_protocol_version default_query_exec_mode statement_cache_capacity
	description_cache_capacity ssl_renegotiation_limit ` + PoolMode)

var sslModes = map[level]string{
	disable: "disable", allow: "allow", prefer: "prefer", require: "require", verifyCA: "verify-ca",
	verifyFull: "verify-full",
}

// targets translates pgjdbc's targetServerType and Npgsql's Target Session Attributes.
var targets = map[string]string{
	"any": "any", "primary": "primary", "master": "primary", "preferprimary": "any",
	"standby": "standby", "secondary": "standby", "slave": "standby",
	"preferstandby": "prefer-standby", "prefersecondary": "prefer-standby", "preferslave": "prefer-standby",
	"readwrite": "read-write", "readonly": "read-only",
}

var socketFile = regexp.MustCompile(`^(/.*)/\.s\.PGSQL\.(\d+)$`)

// postgresSettings translates the parameters into libpq's.
func (d *DSN) postgresSettings() (map[string]string, error) {
	settings := make(map[string]string)
	tls := d.newSecurity()
	var address, socket string
	for _, p := range d.params {
		if slices.Contains(pgxKeys, p.key) {
			settings[p.key] = p.value
			continue
		}
		switch role := roleOf(p.key); role {
		case roleHost:
			if p.key == "hostaddr" {
				address = p.value
			} else {
				settings["host"] = p.value
			}
		case roleSocket:
			socket = p.value
		case rolePort, roleUser, rolePassword, roleDatabase, roleOptions:
			settings[string(role)] = p.value
		case roleSearchPath:
			if p.key == "search_path" || p.value != "public" { // the default, and PgBouncer refuses the parameter
				settings["search_path"] = p.value
			}
		case roleApplication:
			settings["application_name"] = p.value
		case roleTarget:
			settings["target_session_attrs"] = cmp.Or(targets[normalize(p.value)], p.value)
		case roleDriver:
			i := slices.IndexFunc(pgxKeys, func(key string) bool { return normalize(key) == normalize(p.key) })
			settings[pgxKeys[i]] = p.value
			if pgxKeys[i] == "channel_binding" {
				settings[pgxKeys[i]] = strings.ToLower(p.value)
			}
		case roleTLS:
			if err := d.addTLS(tls, p); err != nil {
				return nil, err
			}
			if p.key == "sslmode" && p.value == "" {
				settings["sslmode"] = "" // it overrides PGSSLMODE
			}
		case roleCloudSQL:
			return nil, errCloudSQL
		case roleUnknown:
			if send, err := d.forServer(p); err != nil {
				return nil, err
			} else if send {
				settings[p.key] = p.value
			}
		}
	}
	if address != "" && settings["host"] != "" && address != settings["host"] {
		return nil, errors.New("host and hostaddr can't be used together: remove one")
	}
	if host := cmp.Or(socket, address); host != "" {
		settings["host"] = host
	}
	if m := socketFile.FindStringSubmatch(settings["host"]); m != nil {
		settings["host"], settings["port"] = m[1], m[2]
	}
	if d.Schema != "" && settings["search_path"] == "" {
		settings["search_path"] = pgx.Identifier{d.Schema}.Sanitize()
	}
	return settings, tls.apply(settings)
}

// apply writes libpq's TLS settings.
func (s *security) apply(settings map[string]string) error {
	if s.onlyTLS13 {
		return errors.New("TLS 1.3 can't be made the minimum here: set ssl_min_protocol_version on the server")
	}
	if s.prisma && settings["sslcert"] != "" && settings["sslkey"] == "" {
		s.ca = settings["sslcert"]
		delete(settings, "sslcert")
	}
	for key, file := range map[string]string{"sslrootcert": s.ca, "sslcert": s.cert, "sslkey": s.key} {
		if file != "" {
			settings[key] = file
			s.implied = max(s.implied, require)
		}
	}
	if mode := sslModes[s.level()]; mode != "" {
		settings["sslmode"] = mode
	}
	return nil
}

// lostHost matches a key or value that has absorbed the host, like the password in "password= host=db".
var lostHost = regexp.MustCompile(`(?i)(host|server)\w*\s*=|://`)

// checkServer ensures that pgx uses its default host only if the string requests that in libpq's syntax.
func (d *DSN) checkServer(settings map[string]string) error {
	if err := checkAddress(settings["host"], settings["port"]); err != nil {
		return err
	}
	switch {
	case settings["service"] != "":
		return nil
	case d.dialect != native && settings["host"] == "":
		return errNoHost
	case d.dialect != native && settings["user"] == "":
		return errNoUser
	case settings["host"] != "", os.Getenv("PGHOST") != "", os.Getenv("PGSERVICE") != "":
		return nil
	}
	located := d.scheme != "" || os.Getenv("PGDATABASE") != ""
	for _, p := range d.params {
		role := roleOf(p.key)
		unknown := role == roleUnknown && !slices.Contains(pgxKeys, p.key)
		if (unknown && (!d.maybeSetting(p.key) || lostHost.MatchString(p.key+"="))) ||
			(d.scheme == "" && role.locates() && lostHost.MatchString(p.value)) {
			return errNoHost
		}
		located = located || !unknown
	}
	if !located {
		return errNoHost
	}
	return nil
}

func postgresURL(settings map[string]string) string {
	escape := func(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		if key != "database" || settings[key] == "" {
			pairs = append(pairs, escape(key)+"="+escape(settings[key]))
		}
	}
	return "postgres:///" + escape(settings["database"]) + "?" + strings.Join(pairs, "&")
}

// explainPgx replaces a pgx error, which would reveal the connection string. The cause is only in the error's text.
func explainPgx(err error) error {
	text := ""
	if parse, ok := errors.AsType[*pgconn.ParseConfigError](err); ok {
		parse.ConnString = ""
		text = parse.Error()
	}
	for _, known := range [][2]string{
		{" CA ", "sslrootcert must name a readable file with PEM certificates"},
		{"sslmode is invalid", "sslmode or PGSSLMODE has an unknown value"},
		{"configure TLS", "sslcert and sslkey must name readable PEM files with a certificate and its key, and " +
			"sslpassword must decrypt that key; the server's authority goes into sslrootcert"},
		{"read service", "the service is not in the service file, or that file can't be read"},
		{"port numbers", "the connection string must have one port, or one for each host"},
	} {
		if strings.Contains(text, known[0]) {
			return errors.New(known[1])
		}
	}
	if key := pgxKey.FindString(text); key != "" {
		return fmt.Errorf("the parameter %s has an invalid value", key)
	}
	return errors.New("a parameter or a PG… environment variable has an invalid value")
}

var pgxKey = regexp.MustCompile(`\b(pool_[a-z_]+|` + strings.Join(pgxKeys, "|") + `)\b`)
