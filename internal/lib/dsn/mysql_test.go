package dsn_test

import (
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/inboxd/inboxd/internal/lib/dsn"
)

func readMySQL(text string) (*mysql.Config, error) {
	d, err := dsn.Parse(text)
	if err != nil {
		return nil, err
	}
	return d.MySQL("")
}

// describe returns the driver's own DSN and the configuration's TLS requirement.
func describe(cfg *mysql.Config) string {
	security := ""
	switch {
	case cfg.TLS == nil:
	case cfg.AllowFallbackToPlaintext:
		security = " preferred"
	case !cfg.TLS.InsecureSkipVerify:
		security = " verifies " + cfg.TLS.ServerName
	case cfg.TLS.VerifyConnection != nil:
		security = " verifies the authority"
	default:
		security = " required"
	}
	cfg.TLSConfig = ""
	cfg.AllowFallbackToPlaintext = false
	return cfg.FormatDSN() + security
}

func TestPastedMySQL(t *testing.T) {
	t.Parallel()
	const (
		at, jdbc = "mysql://u:p@db/app", "jdbc:mysql://db/app?user=u&password=p"
		plain    = "u:p@tcp(db:3306)/app"
	)
	for text, want := range map[string]string{
		// These have always worked.
		at:                                          plain,
		at + "#comment":                             plain,
		"mariadb://u:p@ss%2F@[::1]:3307/app":        "u:p@ss/@tcp([::1]:3307)/app",
		"mysql://db/app":                            "tcp(db:3306)/app",
		"mysql://u@localhost/app?socket=/s@t":       "u@unix(/s@t)/app",
		at + "?tls=true":                            plain + " verifies db",
		at + "?tls=skip-verify":                     plain + " required",
		at + "?tls=preferred":                       plain + " preferred",
		at + "?tls=false":                           plain,
		at + "?timeout=5s&parseTime=true":           plain + "?parseTime=true&timeout=5s",
		at + "?time_zone='%2B01:00'&sql_mode='b+c'": plain + "?sql_mode=%27b+c%27&time_zone=%27%2B01%3A00%27",
		at + "?autocommit=1&wait_timeout=9":         plain + "?autocommit=1&wait_timeout=9",
		at + "?collation=utf8mb4_unicode_ci&x_y=1":  plain + "?collation=utf8mb4_unicode_ci&x_y=1",

		plain: plain,
		"DSN='u:p@tcp(db)/app?charset=utf8mb4&strict=true'": plain,
		"u:p%41@unix(/cloudsql/a:b:c)/app":                  "u:p%41@unix(/cloudsql/a:b:c)/app",
		"mysql://u:p@tcp(db:3306)/app":                      plain,
		"mysql2://u:p@db/app?pool=5&timeout=5000":           plain,
		"mysql+pymysql://u:p@db/app?charset=utf8mb4":        plain,
		"mysql+pymysql://u:p@/app?unix_socket=/cloudsql/a":  "u:p@unix(/cloudsql/a)/app",
		at + "?serverVersion=8.0.32&charset=utf8mb4":        plain,
		at + "?connection_limit=5&timezone=Z":               plain,
		at + "?useSSL=false&serverTimezone=UTC":             plain,
		"mysql:host=db;dbname=app;user=u;password=p":        plain,
		"Server=db;Database=app;Uid=u;Pwd=p;":               plain + " preferred",

		jdbc + "&useUnicode=true&cacheServerConfiguration=1":  plain + " preferred",
		jdbc + "&useSSL=false":                                plain,
		jdbc + "&useSSL=true&requireSSL=false":                plain + " required",
		jdbc + "&useSSL=true&verifyServerCertificate=true":    plain + " verifies the authority",
		jdbc + "&useSSL=false&sslMode=VERIFY_IDENTITY":        plain + " verifies db",
		"jdbc:mariadb://db/app?user=u&password=p&useSsl=true": plain + " verifies db",

		"jdbc:mariadb://u:p@db/app?useSsl=true&trustServerCertificate=true": plain + " required",

		"r2dbcs:mysql://u:p@db/app":                                   plain + " verifies db",
		at + "?ssl-mode=REQUIRED":                                     plain + " required",
		at + "?ssl-mode=REQUIRED&tls=false":                           plain + " required",
		at + "?ssl-mode=REQUIRED&tls=preferred":                       plain + " required",
		at + "?ssl-mode=REQUIRED&allowFallbackToPlaintext=true":       plain + " required",
		at + "?ssl-mode=DISABLED&tls=true":                            plain + " verifies db",
		at + "?ssl_mode=verify_ca&tls=true":                           plain + " verifies the authority",
		at + "?sslmode=require":                                       plain + " required",
		at + "?ssl=true":                                              plain + " required",
		at + "?tls=required":                                          plain + " required",
		at + "?sslaccept=strict":                                      plain + " verifies db",
		at + `?ssl={"rejectUnauthorized":true}`:                       plain + " verifies db",
		at + "?ssl_verify_cert=true&ssl_verify_identity=true":         plain + " verifies db",
		"Server=db;UserID=u;Password=p;Database=app;SslMode=Required": plain + " required",
	} {
		if cfg, err := readMySQL(text); err != nil {
			t.Errorf("%q: %v", text, err)
		} else if got := describe(cfg); got != want {
			t.Errorf("%q means %q, want %q", text, got, want)
		}
	}
}

func TestRefusedMySQL(t *testing.T) {
	t.Parallel()
	const at = "mysql://u:s3cret@db/app"
	for text, want := range map[string]string{
		"mysql://u:s3cret@/app":                         "no host; write it as mysql://user:password@host:3306/database",
		"u:s3cret@tcp()/app":                            "no host",
		"u:s3cret@/app?charset=utf8":                    "mysql://user:password@host:3306/database",
		"mysql://u:s3cret@db":                           "no database",
		"mysql://u:s3cret@a,b/app":                      "several hosts",
		"mysql:host=db;dbname=app":                      "no user",
		"mysql -h db -u u -ps3cret app":                 "command line",
		"Server=db;User Id=u;Password=s3cret":           "PostgreSQL or MySQL",
		"mysql://db/app?password=s3a&s3b=c":             "piece of the password",
		at + "?colour=1":                                "colour is unknown",
		at + "?timeout=s3":                              "timeout has an invalid value",
		at + "?tls=s3":                                  "VERIFY_CA",
		at + "?ssl-mode=s3":                             "VERIFY_CA",
		at + "?tls=true;a=b":                            "VERIFY_CA",
		at + "?ssl-ca=/s3":                              "ssl-ca must name",
		at + "?ssl-cert=/s3&ssl-key=/s3":                "ssl-cert and ssl-key must name",
		at + "?ssl_cipher=x":                            "ssl_cipher is not supported",
		"jdbc:" + at + "?trustCertificateKeyStoreUrl=x": "trustCertificateKeyStoreUrl is not supported",
	} {
		_, err := readMySQL(text)
		refused(t, text, err, want)
	}
}
