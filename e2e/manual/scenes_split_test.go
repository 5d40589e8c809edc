//go:build system

package manual_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

// splitScenes belong to the guide that splits a source. The package e2e/split repeats its move under load and faults.
var splitScenes = scenes{
	"guides/split-a-source":                     copySplitFiles,
	"guides/split-a-source#add-an-installation": checkStart,
	"guides/split-a-source#move-buckets":        removeSpool,
	"guides/split-a-source#end":                 checkMove,
}

// copySplitFiles creates the databases and the certificate, and changes to a folder with the files of deploy/haproxy.
func copySplitFiles(t *testing.T, r *reader) {
	needHAProxy(t)
	installed.Program(t, "socat")
	rehearseTLS(t, r)
	for _, host := range []string{"db-a", "db-b", "db-c"} {
		r.replace("postgres://inboxd@"+host+"/inboxd", "'"+r.databases.empty(t)+"'")
	}
	r.replace("127.0.0.1:8080", r.public)
	r.replace("127.0.0.1:8081", r.admin)
	for _, port := range []string{"8090", "8091", "8100", "8101"} {
		r.replace("127.0.0.1:"+port, r.ownServer(t))
	}
	r.replace("http://127.0.0.1:9000", r.appURL)
	r.replace("/run/haproxy", rig.DevDir(t)) // t.TempDir can be too long for a socket
	if os.Geteuid() != 0 {
		r.replace("user haproxy\n    group haproxy", "# only root can change the user")
	}
	for _, name := range []string{"buckets.map", "haproxy.cfg", "inboxd.yaml"} {
		text := r.actual(readPage(t, "deploy/haproxy/"+name))
		if err := os.WriteFile(filepath.Join(r.home, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	r.run(t, "cd; unset INBOXD_LISTEN INBOXD_ADMIN_LISTEN")
}

func checkStart(t *testing.T, r *reader) { sendThroughHAProxy(t, r, "a") }

// removeSpool lets the move meet one settings file with a spool and one without.
func removeSpool(t *testing.T, r *reader) { r.run(t, "sed -i.old '/^INBOXD_SPOOL=/d' ~/inboxd-b/env") }

// checkMove also checks that the secrets are saved, and that a new source belongs to the installation a,
// because HAProxy sends its requests there.
func checkMove(t *testing.T, r *reader) {
	r.run(t, `grep -qx "SHOPIFY_PATH_TOKEN=$SHOPIFY_PATH_TOKEN" ~/inboxd-c/env`)
	sendThroughHAProxy(t, r, "c")
	r.run(t, "openssl rand -hex 16 | inboxd sources create code --provider github --secret-file -")
	r.run(t, "inboxd sources get code --profile a")
}

// sendThroughHAProxy sends an event of the page's shop, and waits until the installation has delivered it.
func sendThroughHAProxy(t *testing.T, r *reader, installation string) {
	r.await(t, "inboxd send shopify --yes --env-file ~/inboxd-a/env --to https://hooks.example.com", "200 OK")
	r.await(t, "inboxd messages list --tenant sample.myshopify.com --profile "+installation, "DONE")
}
