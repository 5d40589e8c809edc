//go:build behavior

package behavior

import (
	"encoding/base64"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

// This part of the script covers setup and connect. It has a second installation, whose server and commands get their
// database, key and token from the files of setup.

const (
	setupLine    = "setup --env-file env"
	billingLogin = "ada:k7Qw2mZx9Lp4Vb8Rt5Ny"
)

// setUpMachine is like setUp. It returns the installation, or nil if the version lacks setup.
func setUpMachine(first *run) *run {
	r := new(*first)
	r.folder, r.variables, r.environment = r.TempDir(), maps.Clone(r.variables), "INBOXD_CONFIG_DIR=config"
	r.setAddress("FOLDER", r.folder)
	r.setAddress("DATABASE", r.emptyDatabase())
	if r.command("setup --help").Run() != nil {
		return nil
	}
	r.file("env", "INBOXD_ADMIN_LISTEN=$ADMIN\n")
	r.exit(setupLine) // without a database
	r.exit(setupLine + " --database-url $DATABASE --public-url http://$PUBLIC --alert-url http://$HANDLERS/incidents")
	recordSetupFiles(r)
	r.variables["TOKEN"] = strings.TrimSpace(r.exit("tokens create script --role admin --database-url $DATABASE").text)

	r.serve("--env-file env")
	r.file("stripe-secret", stripeSecret)
	r.file("login", billingLogin)
	r.cli("connect stripe --name shop --to http://$HANDLERS/payments --secret-file stripe-secret --json")
	r.cli("connect chargebee --to http://$HANDLERS/billing --secret-file login --json")
	r.stop()
	return r
}

// recordSetupFiles records the settings, and the modes of the files that hold secrets.
func recordSetupFiles(r *run) {
	step := r.step("setup's files")
	settings, err := os.ReadFile(filepath.Join(r.folder, "env"))
	r.must(err)
	for line := range strings.Lines(string(r.general(settings))) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		r.facts.add(step+" setting "+name, value)
	}
	for _, pattern := range []string{"env", "secret-keys", "spool", "config/profiles/*"} {
		files, err := filepath.Glob(filepath.Join(r.folder, pattern))
		r.must(err)
		var modes []any
		for _, file := range files {
			info, err := os.Stat(file)
			r.must(err)
			modes = append(modes, info.Mode().String())
		}
		r.facts.add(step+" mode of "+pattern, modes)
	}
}

// operateMachine is like operate.
func operateMachine(r *run) {
	r.exit(setupLine + " --heartbeat-url http://$HANDLERS/heartbeat")
	r.exit(setupLine + " --alert-url ftp://$HANDLERS")
	recordSetupFiles(r)

	r.serve("--env-file env")
	postStripe(r, "to a connected source", stripeSecret, "evt_1", "charge.captured", 500)
	r.http("webhook with a password", http.MethodPost, "http://$PUBLIC/in/chargebee",
		`{"id": "ev_1", "event_type": "customer_changed", "occurred_at": 1760000000, "content": {"customer": {"id": "c"}}}`,
		"Content-Type", "application/json",
		"Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(billingLogin)))
	for _, name := range []string{"payments", "billing"} {
		r.await(name+" gets its event", func() bool { return len(r.handlers.at(name)) > 0 })
		r.received(name, r.handlers.at(name))
	}
	for _, line := range []string{
		"handlers get alerts", "handlers get shop", "handlers get chargebee", "sources get chargebee",
		"connect github --to http://$HANDLERS/code", // without a secret
		"connect github --to http://$HANDLERS/code", // the name is taken
		"connect nobody --to http://$HANDLERS/code", "connect shopify",
	} {
		r.cli(line + " --json")
	}
	r.api("POST /connect",
		`{"source": {"name": "store", "provider": "woocommerce"}, "url": "http://$HANDLERS/store", "dry_run": true}`)
	r.stop()
	r.exit("spool status --env-file env")
	r.exit("check --env-file env")
}
