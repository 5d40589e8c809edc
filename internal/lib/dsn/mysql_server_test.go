//go:build system

package dsn_test

import (
	"database/sql"
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/testing/mysqltest"
)

// cipher connects, and returns the session's TLS cipher, or the sentence for the error.
func cipher(t *testing.T, text string) string {
	t.Helper()
	cfg, err := readMySQL(text)
	if err != nil {
		t.Fatal(err)
	}
	cfg.Logger = &mysql.NopLogger{}
	connector, err := mysql.NewConnector(cfg)
	if err != nil {
		t.Fatal(err)
	}
	db := sql.OpenDB(dberr.Connector(connector))
	defer db.Close()
	var name, value string
	if err := db.QueryRowContext(t.Context(), `SHOW STATUS LIKE 'Ssl_cipher'`).Scan(&name, &value); err != nil {
		return dberr.Advice{}.Explain(err).Error()
	}
	return fmt.Sprint("encrypted: ", value != "")
}

// TestMySQLModes connects to a server whose certificate is not for the URL's host. MySQL uses the certificates that it
// generated itself, which name no host at all.
func TestMySQLModes(t *testing.T) {
	t.Parallel()
	for _, server := range mysqltest.Servers {
		t.Run(server.Name, func(t *testing.T) {
			t.Parallel()
			db := server.New(t)
			at := strings.Replace(db.URL, "@localhost/", "@db/", 1)
			ca := db.CA
			want := make(map[string]string)
			if server.Name == "MySQL" {
				var data string
				if err := db.QueryRowContext(t.Context(), `SELECT @@datadir`).Scan(&data); err != nil {
					t.Fatal(err)
				}
				for _, statement := range []string{
					`SET GLOBAL ssl_ca = 'ca.pem', ssl_cert = 'server-cert.pem', ssl_key = 'server-key.pem'`,
					`ALTER INSTANCE RELOAD TLS`, `CREATE USER IF NOT EXISTS certified REQUIRE X509`,
					`GRANT SELECT ON *.* TO certified`,
				} {
					if _, err := db.ExecContext(t.Context(), statement); err != nil {
						t.Fatal(err)
					}
				}
				ca = filepath.Join(data, "ca.pem")
				want["ssl-mode=VERIFY_CA&ssl-ca="+db.CA] = "not trusted"
				want["user=certified&ssl-mode=REQUIRED"] = "refuses the user"
				want["user=certified&ssl-cert="+data+"client-cert.pem&ssl-key="+data+"client-key.pem"] = "encrypted: true"
			}
			ca = url.QueryEscape(ca)
			want["ssl-mode=DISABLED"] = "encrypted: false"
			want["ssl-mode=REQUIRED"] = "encrypted: true"
			want["ssl-mode=VERIFY_CA"] = "not trusted"
			want["ssl-mode=VERIFY_CA&ssl-ca="+ca] = "encrypted: true"
			want["ssl-mode=VERIFY_IDENTITY&ssl-ca="+ca] = "ssl-mode=VERIFY_CA to verify only the authority"
			want["ssl-ca="+ca] = "not for the host"
			for parameters, want := range want {
				if got := cipher(t, at+"&"+parameters); !strings.Contains(got, want) {
					t.Errorf("with %s: %s, want %s", parameters, got, want)
				}
			}
		})
	}
}
