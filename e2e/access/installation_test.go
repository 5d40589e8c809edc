//go:build system

package access_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestCommandsActOnTheNamedInstallation has production's variables in the environment, and names staging.
func TestCommandsActOnTheNamedInstallation(t *testing.T) {
	t.Parallel()
	productionWorld, production := rig.ShopAndBooks(t)
	stagingWorld, staging := rig.ShopAndBooks(t)
	production.Expect(t, 0, "sources create trial --provider stripe --mock")
	staging.Expect(t, 0, "sources create trial --provider stripe --mock")
	envFile := rig.YAMLFile(t, "env", "INBOXD_DATABASE_URL='"+stagingWorld.URL+"'\n")
	d := rig.NewDeveloper(t).With("INBOXD_SECRET_KEYS="+rig.SecretKeys, "STAGING_FILE="+envFile,
		"STAGING_API="+staging.Admin, "STAGING_TOKEN="+staging.Token, "STAGING_DATABASE="+stagingWorld.URL)
	d.Expect(t, 0, "echo "+production.Token+" | inboxd login "+production.Admin+" --profile production")
	d.Expect(t, 0, "echo "+staging.Token+" | inboxd login "+staging.Admin+" --profile staging")

	var (
		api      = "INBOXD_API=" + production.Admin
		token    = "INBOXD_TOKEN=" + production.Token
		database = "INBOXD_DATABASE_URL=" + productionWorld.URL
		profile  = "INBOXD_PROFILE=staging"
		all      = []string{api, token, database, "INBOXD_PROFILE=production"}
		signedIn = []string{"INBOXD_API=" + staging.Admin, "INBOXD_TOKEN=" + staging.Token}
	)
	const (
		change  = "sources change shop --rate-limit $N"
		create  = "tokens create t$N"
		changes = `SELECT (SELECT count(*) FROM audit) + (SELECT count(*) FROM inbox_message)`
	)
	for name, c := range map[string]struct {
		variables []string
		line      string
		refusal   []string // what the error names; nil if the command acts on staging
	}{
		"a typed profile":              {all, change + " --profile staging", nil},
		"a typed profile, and a token": {[]string{token}, change + " --profile staging", nil},
		"a typed profile for tokens":   {all, create + " --profile staging", nil},
		"a typed profile for send":     {all, "send trial --profile staging", nil},
		"a typed URL":                  {[]string{"INBOXD_PROFILE=production"}, change + " --api $STAGING_API", nil},
		"a typed URL and token":        {all, change + " --api $STAGING_API --token $STAGING_TOKEN", nil},
		"a typed database":             {all, create + ` --database-url "$STAGING_DATABASE"`, nil},
		"a file's database in other words": {
			[]string{"INBOXD_DATABASE_URL=" + strings.Replace(stagingWorld.URL, "postgres://", "postgresql://", 1)},
			create + " --env-file $STAGING_FILE", nil,
		},
		"a typed settings file":          {[]string{"INBOXD_PROFILE=production"}, create + " --env-file $STAGING_FILE", nil},
		"variables that agree":           {append(signedIn, profile), change, nil},
		"a database that has that token": {append(signedIn, "INBOXD_DATABASE_URL="+stagingWorld.URL), create, nil},
		"a database, and a stale token": {
			[]string{signedIn[0], "INBOXD_TOKEN=stale", "INBOXD_DATABASE_URL=" + stagingWorld.URL}, create, nil,
		},

		"an unknown profile":          {all, change + " --profile nosuch", []string{`"nosuch"`}},
		"an unknown profile variable": {[]string{api, token, "INBOXD_PROFILE=nosuch"}, change, []string{`"nosuch"`}},
		"a profile and a URL":         {[]string{api, token, profile}, change, []string{"INBOXD_PROFILE", "INBOXD_API"}},
		"a profile and a token":       {[]string{token, profile}, change, []string{"INBOXD_PROFILE", "INBOXD_TOKEN"}},
		"two URLs": {
			[]string{api, token, "INBOXD_URL=" + staging.Admin}, change, []string{"INBOXD_API", "INBOXD_URL"},
		},
		"a profile and a database for tokens": {
			[]string{database, profile}, create, []string{"INBOXD_PROFILE", "INBOXD_DATABASE_URL"},
		},
		"a profile and a database for send": {
			[]string{database, profile}, "send trial", []string{"INBOXD_PROFILE", "INBOXD_DATABASE_URL"},
		},
		"a profile and a database for migrate": {
			[]string{database, profile}, "migrate up", []string{"INBOXD_PROFILE", "INBOXD_DATABASE_URL"},
		},
		"a URL and a database": {append(signedIn, database), create, []string{"INBOXD_API", "INBOXD_DATABASE_URL"}},
		"a settings file and a database": {
			[]string{database}, create + " --env-file $STAGING_FILE", []string{envFile, "INBOXD_DATABASE_URL"},
		},
		"a typed profile and URL": {
			nil, change + " --profile staging --api " + production.Admin + " --token " + production.Token,
			[]string{"--profile", "--api"},
		},
		"a typed profile and database": {
			nil, create + " --profile staging --database-url '" + productionWorld.URL + "'",
			[]string{"--profile", "--database-url"},
		},
		"a typed profile, and a URL to post to": {
			[]string{database}, "send trial --profile staging --to " + production.Public, []string{"--database-url"},
		},
		"a typed URL without a token for send": {
			[]string{database}, "send trial --api $STAGING_API/other", []string{"--token"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			inProduction := productionWorld.Count(t, changes)
			inStaging := stagingWorld.Count(t, changes)
			status := 0
			if c.refusal != nil {
				status = rig.ExitUsage
			}
			d.With(c.variables...).Expect(t, status, "N=$$; inboxd "+c.line, append(c.refusal, "!"+production.Token)...)

			if productionWorld.Count(t, changes) != inProduction {
				t.Error("the command changed production")
			}
			if changed := stagingWorld.Count(t, changes) != inStaging; changed != (status == 0) {
				t.Errorf("the command changed staging = %t, want %t", changed, status == 0)
			}
		})
	}
}
