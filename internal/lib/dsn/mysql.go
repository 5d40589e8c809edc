package dsn

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/go-sql-driver/mysql"
)

// mysqlKeys go to go-sql-driver/mysql unchanged. Its charset and strict are not among them: the caller chooses the
// character set, and the driver panics on strict.
var mysqlKeys = strings.Fields(`allowAllFiles allowCleartextPasswords allowFallbackToPlaintext allowNativePasswords
	allowOldPasswords checkConnLiveness clientFoundRows collation columnsWithAlias compress connectionAttributes
	interpolateParams loc maxAllowedPacket multiStatements parseTime readTimeout rejectReadOnly serverPubKey timeout
	timeTruncate tinyInt1IsBool tls writeTimeout`)

// MySQL returns the configuration for go-sql-driver/mysql. The database is used if the string names none.
func (d *DSN) MySQL(database string) (*mysql.Config, error) {
	if d.Engine != MySQL {
		return nil, errors.New("the connection string is not for MySQL; write it as " + mysqlForm)
	}
	parts := make(map[role]string)
	query := make(url.Values)
	tls := d.newSecurity()
	for _, p := range d.params {
		switch role := roleOf(p.key); {
		case d.forMySQLDriver(p):
			if _, err := mysql.ParseDSN("/?" + p.key + "=" + url.QueryEscape(p.value)); err == nil {
				query.Set(p.key, p.value)
			} else if p.key != "tls" {
				return nil, d.refuse(fmt.Errorf("%s has an invalid value", p.name()))
			} else if err := d.addTLS(tls, p); err != nil {
				return nil, d.refuse(err)
			}
		case role.locates():
			parts[role] = p.value
		case role == roleTLS:
			if err := d.addTLS(tls, p); err != nil {
				return nil, d.refuse(err)
			}
		case role == roleCloudSQL:
			return nil, errCloudSQL
		case role == roleUnknown && p.key != "timezone": // timezone is Node's; the server's is time_zone
			if send, err := d.forServer(p); err != nil {
				return nil, d.refuse(err)
			} else if send {
				query.Set(p.key, p.value)
			}
		}
	}
	cfg, err := mysql.ParseDSN("/?" + query.Encode())
	if err != nil {
		return nil, d.refuse(errors.New("the parameters can't be used together"))
	}
	host, err := d.locate(cfg, parts, database)
	if err != nil {
		return nil, d.refuse(err)
	}
	return cfg, d.secure(cfg, tls, host)
}

func (d *DSN) forMySQLDriver(p param) bool {
	if _, err := strconv.Atoi(p.value); err == nil && strings.HasSuffix(strings.ToLower(p.key), "timeout") {
		return false // another driver's timeout, in an unknown unit
	}
	return slices.Contains(mysqlKeys, p.key) && (d.dialect != properties || p.key == "allowCleartextPasswords")
}

// locate sets the address, the user and the database. It returns the name that the server's certificate must have.
func (d *DSN) locate(cfg *mysql.Config, parts map[role]string, database string) (host string, err error) {
	host, socket := parts[roleHost], parts[roleSocket]
	if strings.HasPrefix(host, "/") {
		host, socket = "", host
	}
	cfg.User = parts[roleUser]
	cfg.Passwd = parts[rolePassword]
	cfg.DBName = cmp.Or(parts[roleDatabase], database)
	cfg.Net = "tcp"
	cfg.Addr = net.JoinHostPort(host, cmp.Or(parts[rolePort], "3306"))
	if socket != "" {
		cfg.Net = "unix"
		cfg.Addr = socket
	}
	switch {
	case strings.Contains(host, ","):
		return "", errors.New("the connection string names several hosts: use one name that resolves to the primary")
	case host == "" && socket == "":
		return "", errNoHost
	case cfg.DBName == "":
		return "", errors.New("the connection string names no database")
	case cfg.User == "" && d.dialect != native:
		return "", errNoUser
	}
	return host, checkAddress(host, parts[rolePort])
}

// secure sets up TLS. The driver's own parameter tls has been applied to cfg.
func (d *DSN) secure(cfg *mysql.Config, s *security, host string) (err error) {
	if s.cert != "" && s.key == "" && s.ca == "" { // Prisma uses sslcert for the authority
		s.ca = s.cert
		s.cert = ""
	}
	if d.dialect == properties && s.level() == unset {
		s.implied = prefer // the default of these drivers
	}
	if cfg.TLS != nil && !cfg.TLS.InsecureSkipVerify {
		cfg.TLS.ServerName = cmp.Or(host, "localhost") // the driver took it from its default address
	}
	if *s == (security{}) {
		return nil
	}
	asked := s.level()
	switch {
	case s.ca != "", cfg.TLS != nil && !cfg.TLS.InsecureSkipVerify:
		s.implied = verifyFull
	case s.cert != "", cfg.TLS != nil && !cfg.AllowFallbackToPlaintext:
		s.implied = max(s.implied, require)
	case cfg.TLS != nil:
		s.implied = max(s.implied, prefer)
	}
	l := s.level()
	if s.ca != "" {
		l = max(l, verifyCA)
	}
	if l <= disable {
		return nil
	}
	cfg.AllowFallbackToPlaintext = l < require || (asked < require && cfg.AllowFallbackToPlaintext)
	cfg.TLS, err = s.config(l, cmp.Or(host, "localhost"))
	return err
}
