//go:build system

package manual_test

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// newMachine returns a shell in which $DB is the world's database. $SETUP runs setup with the file state/env, so
// that it never finds an installed package.
func newMachine(t *testing.T, w *rig.World) rig.Developer {
	t.Helper()
	addresses := rig.FreeAddresses(t, 2)
	return rig.NewDeveloper(t).With("DB="+w.URL, "SETUP=inboxd setup --env-file state/env", "PUBLIC=http://"+addresses[0],
		"INBOXD_LISTEN="+addresses[0], "INBOXD_ADMIN_LISTEN="+addresses[1])
}

func emptied(t *testing.T, w *rig.World) *rig.World {
	t.Helper()
	w.Exec(t, `DROP SCHEMA public CASCADE; CREATE SCHEMA public`)
	return w
}

// background runs a command until the test ends or kill is called, and returns its output.
func background(t *testing.T, d rig.Developer, line string) (output *rig.LockedBuffer, kill func()) {
	t.Helper()
	cmd := exec.Command("sh", "-c", "exec "+line)
	output = &rig.LockedBuffer{}
	cmd.Dir = d.Dir
	cmd.Env = d.Env
	cmd.Stdout = output
	cmd.Stderr = output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	kill = func() { _ = cmd.Process.Kill(); _ = cmd.Wait() }
	t.Cleanup(func() {
		kill()
		rig.WantNoRepair(t, output.String())
		if t.Failed() {
			t.Logf("%s:\n%s", line, rig.LastLines(output.String(), 30))
		}
	})
	return output, kill
}

// serveAsPrinted runs the line that setup has printed, without the shell's settings.
func serveAsPrinted(t *testing.T, d rig.Developer, printed string) (i *rig.Instance, log *rig.LockedBuffer) {
	t.Helper()
	line, _, _ := strings.Cut(printed[strings.Index(printed, "inboxd serve"):], "\n")
	log, _ = background(t, d.With("INBOXD_LISTEN=", "INBOXD_ADMIN_LISTEN="), line)
	urls := strings.Fields(d.Expect(t, 0, "echo $PUBLIC http://$INBOXD_ADMIN_LISTEN"))
	i = &rig.Instance{}
	i.Public = urls[0]
	i.Admin = urls[1]
	rig.Eventually(t, "the server is ready", func() bool { return i.Probe("/readyz") == http.StatusOK })
	return i, log
}

// recorder returns the URL of a server, and the paths and bodies that it gets.
func recorder(t *testing.T) (url string, requests *rig.LockedBuffer) {
	t.Helper()
	requests = &rig.LockedBuffer{}
	return rig.NewDownstream(t, func(w http.ResponseWriter, r *http.Request, body []byte) {
		_, _ = requests.Write([]byte(r.URL.Path + " " + string(body) + "\n"))
		_, _ = w.Write([]byte("ok"))
	}).URL, requests
}

func TestSetupAgain(t *testing.T) {
	t.Parallel()
	w := emptied(t, rig.NewWorld(t))
	chat, requests := recorder(t)
	d := newMachine(t, w).With("CHAT=" + chat)
	d.Expect(t, 2, `$SETUP`, "missing --database-url")
	d.Expect(t, 2, `$SETUP --database-url "$DB" --public-url x --spool x --alert-url hush --heartbeat-url hush`,
		"--public-url", "--spool", "--alert-url", "--heartbeat-url", "!hush")
	d.Expect(t, 1, `$SETUP --database-url postgres://me:hush@$INBOXD_LISTEN/none`, "!hush")
	d.Expect(t, 1, `test -e state`)

	// This run fails midway, because it can't store the profile.
	const all = `$SETUP --database-url "$DB" --public-url $PUBLIC --heartbeat-url $CHAT/hush ` +
		`--alert-url $CHAT/hush-1 --alert-format slack`
	d.With("INBOXD_CONFIG_DIR=/dev/null").Expect(t, 1, all, "configuration folder", "!hush")
	key := d.Expect(t, 0, `cat state/secret-keys`)
	printed := d.Expect(t, 0, all, "Back up", "!hush", "!"+strings.TrimSpace(key), "!"+w.URL)
	d.Expect(t, 0, `find state "$INBOXD_CONFIG_DIR" -type f ! -perm 600`, "!/")

	before := d.Expect(t, 0, `printf '# mine\nSHOP = "whsec_a#$b c"\n' >>state/env; cat state/env`,
		"INBOXD_CHECK_PUBLIC_URL=true")
	_, log := serveAsPrinted(t, d, printed)
	d.Expect(t, 0, `inboxd sources create shop --provider stripe --secret-ref env:SHOP && inboxd send shop --yes &&
		inboxd handlers change alerts --timeout 47s`)
	d.With("INBOXD_SECRET_KEYS="+rig.SecretKeys, "INBOXD_DATABASE_URL=other").Expect(t, 0,
		`$SETUP --heartbeat-url $CHAT/beat --alert-url $CHAT/hush-2`, "INBOXD_SECRET_KEYS is ignored", "!created")
	want := strings.Replace(before, "/hush", "/beat", 1) + key
	if got := d.Expect(t, 0, `cat state/env state/secret-keys`); got != want {
		t.Errorf("the settings and the key are\n%s\nwant\n%s", got, want)
	}
	d.Expect(t, 0, `inboxd handlers ping alerts && inboxd handlers get alerts --json`, "47s", "slack")
	rig.WantTexts(t, "the chat's requests", requests.String(), "/hush-2 ")
	if n := w.Count(t, `SELECT count(*) FROM token, handler WHERE revoked_at IS NULL`); n != 1 {
		t.Errorf("there are %d pairs of a token and a handler, want 1", n)
	}
	if strings.Contains(w.Dump(t)+log.String(), "hush") {
		t.Error("the database or the log shows a secret URL")
	}
}

func TestSetupMakesNoSecondKey(t *testing.T) {
	t.Parallel()
	const setup, refusal = `$SETUP --database-url "$DB"`, "already has an encryption key"
	w := rig.NewWorld(t)
	first := newMachine(t, w)
	second := newMachine(t, w)
	first.Expect(t, 0, setup)
	second.Expect(t, 1, setup, refusal)
	second.Expect(t, 0, "ls state", "!secret-keys", "!env")
	second.With("FIRST="+first.Dir).Expect(t, 0, `cp "$FIRST/state/secret-keys" state && `+setup)

	w, _ = rig.ShopAndBooks(t) // an installation that wasn't made by setup
	third := newMachine(t, w)
	third.Expect(t, 1, setup, refusal)
	third.Expect(t, 0, "inboxd secrets key >state/secret-keys && "+setup, "can't decrypt")
	newMachine(t, w).With("INBOXD_SECRET_KEYS="+rig.SecretKeys).Expect(t, 0, setup+" && ls state",
		"!can't decrypt", "!secret-keys")
}

func TestSetupWithABucket(t *testing.T) {
	t.Parallel()
	store := s3mem.New()
	server := httptest.NewServer(gofakes3.New(store).Server())
	defer server.Close()
	d := newMachine(t, rig.NewWorld(t)).With("AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=hush", "AWS_SESSION_TOKEN=")
	move := "$SETUP --spool 's3://spool/main?region=eu-central-1&endpoint=" + server.URL + "'"
	d.Expect(t, 0, `$SETUP --database-url "$DB"`)
	d.Expect(t, 1, move, "--spool")
	if err := store.CreateBucket("spool"); err != nil {
		t.Fatal(err)
	}
	d.Expect(t, 1, "mkdir state/spool/held && touch state/spool/held/1 && "+move, "still has requests")
	d.Expect(t, 0, "cat state/env", "!s3:", "!AWS")
	d.Expect(t, 0, "rm state/spool/held/1 && "+move, "!hush")
	d.Expect(t, 0, "cat state/env", "s3:", "AWS_SECRET_ACCESS_KEY=hush")
}

// The commands that setup prints work as they are, and the spool is where setup says.
func TestSetupInAPathWithSpaces(t *testing.T) {
	t.Parallel()
	d := newMachine(t, rig.NewWorld(t))
	d.Expect(t, 0, `inboxd setup --env-file 'my state + more/env' --database-url "$DB" >printed`)
	background(t, d, `sh -c "exec $(grep 'inboxd serve --env-file' printed)"`)
	rig.Eventually(t, "the server has written to its spool", func() bool {
		_, err := os.Stat(d.Dir + "/my state + more/spool/sources")
		return err == nil
	})
	d.Expect(t, 0, `inboxd spool status --env-file 'my state + more/env' | grep 'copy of the sources.*Z'`)
}

func TestAdviceNamesTheFileOfSetup(t *testing.T) {
	t.Parallel()
	d := newMachine(t, rig.NewWorld(t))
	d.Expect(t, 0, `inboxd setup --env-file 'my state/env' --database-url "$DB"`)
	const flag, file = "--env-file '/", "/my state/env'"
	d.Expect(t, 2, "unset INBOXD_DATABASE_URL; inboxd serve", "missing --database-url", flag, file)
	d.Expect(t, 2, "inboxd serve --nonsense", "!"+file)
	advice := d.Expect(t, 1, "inboxd doctor", "inboxd serve "+flag, file)

	log, kill := background(t, d.With("INBOXD_SECRET_KEYS="), `inboxd serve --database-url "$DB"`)
	rig.Eventually(t, "doctor finds the instance without a key", func() bool {
		return strings.Contains(d.Expect(t, 1, "inboxd doctor"), "has no key")
	})
	d.Expect(t, 1, "inboxd doctor", "inboxd serve "+flag, file, "!inboxd secrets key")
	kill()
	rig.WantTexts(t, "the log", log.String(), flag, file)
	if strings.Contains(log.String(), "inboxd secrets key") {
		t.Errorf("the log advises a new key:\n%s", log.String())
	}
	d.Expect(t, 1, "inboxd doctor --token any --api http://$INBOXD_ADMIN_LISTEN", file)
	d.Expect(t, 1, "inboxd doctor --token any --api $PUBLIC", "inboxd serve", "!"+file)

	d.Expect(t, 0, `echo 'sources: [{name: shop, provider: Stripe, mock: true}]' >inboxd.yaml`)
	serveAsPrinted(t, d.With("INBOXD_APPLY=inboxd.yaml"), advice) // storing the mock's secret needs the key
	d.Expect(t, 0, "inboxd sources get shop", "stripe")
}

func TestSetupAsks(t *testing.T) {
	t.Setenv("INBOXD_CONFIG_DIR", t.TempDir())
	w := rig.NewWorld(t)
	file := t.TempDir() + "/env"
	url, _ := recorder(t)
	answers := strings.Join([]string{w.URL, url + "/public", "", url + "/alerts", url + "/beat", ""}, "\n")
	if status, out := rig.RunInTerminal(t, answers, "setup", "--env-file", file); status != 0 {
		t.Fatalf("setup ends with %d:\n%s", status, out)
	}
	rig.WantTexts(t, "the settings", string(rig.ReadFile(t, file)),
		"PUBLIC_URL="+url+"/public\n", "SPOOL=file://", "HEARTBEAT_URL="+url+"/beat\n")
	if w.Count(t, `SELECT count(*) FROM handler WHERE incidents AND url = $1`, url+"/alerts") != 1 {
		t.Error("there is no handler for alerts")
	}
	if status, out := rig.RunInTerminal(t, "", "setup", "--env-file", file); status != 0 || strings.Contains(out, "skip") {
		t.Errorf("a second run fails or asks again:\n%s", out)
	}
}

func TestEnvFile(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	d := newMachine(t, w)
	text := "\ufeffINBOXD_DATABASE_URL='" + w.URL + "'\r\nINBOXD_SECRET_KEYS=" + rig.SecretKeys +
		"\r\nINBOXD_SPOOL=file://" + d.Dir + "\r\nINBOXD_ARCHIVE=file://" + d.Dir
	if err := os.WriteFile(d.Dir+"/env", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, command := range []string{"migrate status", "tokens list", "secrets rekey", "spool status", "archive list"} {
		d.Expect(t, 0, "inboxd "+command+" --env-file env")
	}
	d.Expect(t, 0, "INBOXD_ENV_FILE=env inboxd check")
	const other = "INBOXD_DATABASE_URL=postgres://$INBOXD_LISTEN/none inboxd check --env-file env"
	d.Expect(t, 2, other, "INBOXD_DATABASE_URL names one database in the environment")
	d.Expect(t, 0, "INBOXD_SPOOL=file:///other inboxd check --env-file env", "INBOXD_SPOOL is set in the environment")
	d.Expect(t, 0, other+` --database-url "$DB"`)
	d.Expect(t, 2, "inboxd serve --env-file missing", "no such file")
	d.Expect(t, 2, "echo hush >env; inboxd serve --env-file env", "env: line 1", "!hush")
}

func TestSetupForStaging(t *testing.T) {
	t.Parallel()
	production := emptied(t, rig.NewWorld(t))
	staging := emptied(t, rig.NewWorld(t))
	d := newMachine(t, production).With("STAGING=" + staging.URL)
	serveAsPrinted(t, d, d.Expect(t, 0, `$SETUP --database-url "$DB"`, "Console   http://127.0.0.1:", "!Copy"))
	rig.Eventually(t, "production owns its spool", func() bool {
		return strings.Contains(d.Expect(t, 0, "grep -r lineage state/spool || true"), "lineage")
	})
	before := d.Expect(t, 0, "cat state/env")
	d.Expect(t, 1, `$SETUP --database-url "$STAGING"`, "another database", "--env-file FOLDER/env")
	d.Expect(t, 0, `$SETUP --database-url "$STAGING" --spool "file://$PWD/other"`, "kept in "+d.Dir+"/state/env.1")
	d.Expect(t, 0, `$SETUP --spool "file://$PWD/third"`, "env.2")
	if kept := d.Expect(t, 0, "cat state/env.1"); kept != before {
		t.Errorf("the copy has\n%s\nwant\n%s", kept, before)
	}
	d.Expect(t, 0, `find state -type f -name 'env*' ! -perm 600`, "!/")
}

func TestSetupChecksFirst(t *testing.T) {
	t.Parallel()
	for name, statement := range map[string]string{
		"job": `CREATE TABLE job (id bigint)`,
		"goose_db_version": `CREATE TABLE goose_db_version
			(id serial, version_id bigint, is_applied boolean, tstamp date);
			INSERT INTO goose_db_version (version_id, is_applied) VALUES (0, true), (3, true)`,
	} {
		w := emptied(t, rig.NewWorld(t))
		w.Exec(t, statement)
		d := newMachine(t, w)
		d.Expect(t, 1, `$SETUP --database-url "$DB"`, "already has "+name, "CREATE SCHEMA inboxd")
		d.Expect(t, 1, "test -e state")
		if n := w.Count(t, `SELECT count(*) FROM pg_tables WHERE schemaname = 'public'`); n != 1 {
			t.Errorf("beside %s, there are %d tables", name, n-1)
		}
	}

	w := rig.NewWorld(t)
	role := "few_" + strings.ToLower(rand.Text())
	w.Exec(t, `CREATE ROLE `+role+` LOGIN PASSWORD 'few' CONNECTION LIMIT 20; GRANT `+
		w.Pool.Config().ConnConfig.User+` TO `+role)
	setup := `$SETUP --database-url "$(echo "$DB" | sed 's|//[^@]*@|//` + role + `:few@|')"`
	newMachine(t, w).With("INBOXD_SECRET_KEYS="+rig.SecretKeys, "INBOXD_CONNECTIONS=2").Expect(t, 0, setup,
		"!needs up to")
	newMachine(t, w).With("INBOXD_SECRET_KEYS="+rig.SecretKeys).Expect(t, 0, setup,
		"needs up to 28 connections", "of the role allows 20", "INBOXD_CONNECTIONS=2")
}

func TestMistakesInTheSettings(t *testing.T) {
	t.Parallel()
	d := newMachine(t, rig.NewWorld(t))
	d.Expect(t, 0, `$SETUP --database-url "$DB" && cp state/env good`)
	d.Expect(t, 1, `echo 'INBOXD_SPOOL=file://${HOME}/spool' >>state/env; inboxd serve --env-file state/env`,
		"not a valid URL; variables such as ${HOME} aren't expanded")
	lines := strings.Count(d.Expect(t, 0, "cat good"), "\n")
	d.Expect(t, 0, `cp good state/env; cat >>state/env <<END
INBOXD_SPOOL=file://$PWD/\${STAGE}/spool # big disk
INBOXD_SPOOL_URL=s3://bucket
INBOXD_LOG_LEVEL=
INBOXD_CONNECTIONS=
INBOXD_MIGRATE=
INBOXD_ROLES=
INBOXD_TRUSTED_PROXIES=
INBOXD_TOKEN=
END`)
	spool := []string{
		fmt.Sprintf(`state/env, line %d: --spool (INBOXD_SPOOL) contains " #"`, lines+1), "variables aren't expanded",
		`is the folder "` + d.Dir + `/${STAGE}/spool "`,
	}
	unknown := fmt.Sprintf("line %d: INBOXD_SPOOL_URL is not a setting", lines+2)
	_, log := serveAsPrinted(t, d, d.Expect(t, 0, "$SETUP", append(spool, unknown)...))
	rig.WantTexts(t, "the log", log.String(), append(spool, unknown)...)
	d.Expect(t, 1, "inboxd doctor --production",
		append(spool, unknown, "!INBOXD_TOKEN is", "--accept spool_temporary")...)
}

func TestSetupExplainsItsTerms(t *testing.T) {
	t.Parallel()
	newMachine(t, rig.NewWorld(t)).Expect(t, 0, `$SETUP --database-url "$DB"`,
		"the spool keeps webhooks while the database is down", "your commands now use it")
}
