package dsn

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// role is a parameter's meaning, independent of the driver's name for it.
type role string

const (
	roleUnknown     role = ""
	roleHost        role = "host"
	rolePort        role = "port"
	roleSocket      role = "socket"
	roleUser        role = "user"
	rolePassword    role = "password"
	roleDatabase    role = "database"
	roleSchema      role = "schema"
	roleSearchPath  role = "search path"
	roleApplication role = "application"
	roleTarget      role = "target"
	roleOptions     role = "options"
	roleTLS         role = "TLS"
	roleCloudSQL    role = "Cloud SQL"
	roleDriver      role = "driver"  // read by pgx, if it is spelled as libpq does
	roleIgnored     role = "ignored" // tunes another program's driver or pool
)

// roles has the names of each role, normalized.
var roles = func() map[string]role {
	byName := make(map[string]role)
	for role, names := range map[role]string{
		roleHost:        "host hostname hostaddr server datasource address",
		rolePort:        "port",
		roleSocket:      "socket unixsocket socketpath unixsock localsocket unixsocketpath",
		roleUser:        "user username userid uid",
		rolePassword:    "password pwd passwd",
		roleDatabase:    "dbname database db initialcatalog",
		roleSchema:      "schema",
		roleSearchPath:  "searchpath currentschema",
		roleApplication: "applicationname",
		roleTarget:      "targetsessionattrs targetsessionattributes targetservertype",
		roleOptions:     "options",
		roleCloudSQL:    "cloudsqlinstance socketfactory",
		roleDriver:      "service servicefile passfile channelbinding requireauth krbspn krbsrvname",
		roleTLS: `sslmode ssl tls usessl requiressl sslrequired encrypt sslaccept sslfactory ssldisabled
			verifyservercertificate sslverifycert sslverifyservercert sslverifyidentity sslcheckhostname
			disablesslhostnameverification trustservercertificate
			sslca sslrootcert rootcertificate cacertificatefile serversslcert sslcert sslcertificate sslkey
			tlsversion tlsversions enabledtlsprotocols enabledsslprotocolsuites sslminprotocolversion gssencmode`,
		roleIgnored: `pgbouncer connectionlimit pooltimeout sockettimeout statementcachesize supa workaround
			serverversion charset characterset encoding pool reconnect strict checkouttimeout reapingfrequency
			preparedstatements advisorylocks poolsize maxoverflow poolrecycle connmaxage preparedstatementcachesize
			connecttimeout connectiontimeout logintimeout readtimeout writetimeout timeout commandtimeout
			keepalives keepalivesidle keepalivesinterval keepalivescount tcpkeepalive fallbackapplicationname
			loadbalancehosts uselibpqcompat sslcompression binaryparameters preparethreshold rewritebatchedinserts
			stringtype useunicode characterencoding servertimezone connectiontimezone allowpublickeyretrieval
			autoreconnect rewritebatchedstatements zerodatetimebehavior uselegacydatetimecode allowmultiqueries
			createdatabaseifnotexist cacheprepstmts useserverprepstmts multiplestatements binaryprefix localinfile
			statuscolor env name`,
	} {
		for name := range strings.FieldsSeq(names) {
			byName[name] = role
		}
	}
	return byName
}()

var separators = strings.NewReplacer("_", "", "-", "", " ", "")

// normalize makes ssl-mode, ssl_mode, sslMode and "SSL Mode" equal.
func normalize(word string) string { return separators.Replace(strings.ToLower(word)) }

func roleOf(key string) role { return roles[normalize(key)] }

// locates reports whether the role specifies where to connect, or as which user.
func (r role) locates() bool {
	return slices.Contains([]role{roleHost, rolePort, roleSocket, roleUser, rolePassword, roleDatabase}, r)
}

// aboutTLS matches the name of a parameter that must never be dropped or left to the server.
var aboutTLS = regexp.MustCompile(`(?i)ssl|tls|cert|^encrypt|^gssenc|keystore|truststore|^secure`)

// serverSettings are the settings of a session that have neither an underscore nor a dot in their names.
var serverSettings = map[Engine][]string{
	PostgreSQL: {"timezone", "datestyle", "intervalstyle", "role", "jit", "geqo", "xmlbinary", "xmloption", "seed"},
	MySQL:      {"autocommit", "profiling", "timestamp", "identity"},
}

// maybeSetting reports whether the server could have a setting by that name.
func (d *DSN) maybeSetting(key string) bool {
	return (strings.ContainsAny(key, "_.") && !strings.Contains(key, "-")) ||
		slices.Contains(serverSettings[d.Engine], strings.ToLower(key))
}

// forServer reports whether an unknown parameter is sent to the server as a setting. Otherwise it is dropped, or
// refused with an error.
func (d *DSN) forServer(p param) (bool, error) {
	custom := strings.Contains(p.key, ".") && d.dialect == native && !strings.HasPrefix(p.key, "ssl.")
	switch {
	case aboutTLS.MatchString(p.key) && !custom:
		return false, d.unsupportedTLS(p)
	case d.dialect == properties, strings.HasPrefix(p.key, "x-"): // golang-migrate's own begin with x-
		return false, nil
	case d.maybeSetting(p.key):
		return true, nil
	case d.Engine == PostgreSQL && d.dialect == native:
		return true, nil // a pooler may accept what PostgreSQL doesn't know
	}
	return false, fmt.Errorf("%s is unknown: remove it", p.name())
}

var (
	errNoHost   = errors.New("the connection string names no host")
	errNoUser   = errors.New("the connection string names no user")
	errCloudSQL = errors.New("the connection string needs a Java socket factory, such as Cloud SQL's: run the Cloud " +
		"SQL Auth Proxy, and use its address as the host, or add host=/cloudsql/PROJECT:REGION:INSTANCE for its socket")
)
