//go:build system

package access_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestChangeThatDisclosesAPasswordGetsWarning(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	app := rig.NewDownstream(t, nil).URL
	secret := " --secret-file " + rig.TempFile(t, "k7Qm2Xv9Lr4Tz8Wc")
	apply := func(sources, handler string) string {
		return "apply " + rig.YAMLFile(t, "inboxd.yaml", fmt.Sprintf(
			"sources: [%s]\nhandlers: [{name: applied, url: %q, as_provider: true, %s}]", sources, app, handler))
	}
	const (
		fresh       = `{name: fresh, provider: okta, secrets: [k7Qm2Xv9Lr4Tz8Wc]}`
		toPassword  = "sources change subs --variant authorization"
		toSignature = "sources change subs --variant signature"
		differences = 6 // the exit status of apply --dry-run
	)
	warning := regexp.MustCompile(`the handler (\S+) the password or token of the source (\w+)`)
	want := func(i *rig.Instance, status int, line, pairs string) {
		t.Helper()
		stdout, stderr := i.Say(t, status, strings.Fields(line)...)
		var got []string
		for _, match := range warning.FindAllStringSubmatch(stdout+stderr, -1) {
			got = append(got, match[2]+">"+match[1])
		}
		if strings.Join(got, " ") != pairs {
			t.Errorf("%s warns of %q, want %q", line, got, pairs)
		}
	}
	for _, step := range [][2]string{
		{"sources create billing --mock --provider chargebee", ""},
		{"sources create subs --provider revenuecat --variant signature" + secret, ""},
		{"handlers create new --as-provider --source billing --to " + app, "billing>new"},
		{"handlers create all --as-provider --source * --to " + app, ""},
		{"handlers create plain --source billing --to " + app, ""},
		{"handlers change plain --as-provider", "billing>plain"},
		{"handlers create app --as-provider --source subs --to " + app, ""},
		{"handlers change app --source subs,billing", "billing>app"},
		{"handlers change app --as-provider --concurrency 2", ""},

		// The handler gets the password only after an admin has asked for it, but that outlasts a change of the variant.
		{toPassword + secret, ""},
		{"handlers change app --as-provider", "subs>app"},
		{toSignature + secret, ""},
		{toPassword + secret, "subs>app"},
		{"sources change subs --rate-limit 5", ""},
		{toSignature + secret, ""},

		{"connect chargebee --dry-run --to " + app, "chargebee>chargebee"},
		{"connect chargebee --to " + app, "chargebee>chargebee"},
		{"connect stripe --to " + app, ""},
		{apply("", "sources: [billing]"), "billing>applied"},
		{apply("", "sources: [billing], concurrency: 2"), ""},
	} {
		want(i, 0, step[0], step[1])
	}
	want(i, differences, apply(fresh, "sources: [billing, fresh]")+" --dry-run", "fresh>applied")
	want(i, 0, apply(fresh, "sources: [billing, fresh]"), "fresh>applied")
	want(i, 0, apply(`{name: subs, provider: revenuecat, variant: authorization, secrets: [p4Lm8Zr2Xq7Vt5Ks]}`,
		"sources: [billing]"), "subs>app")

	// A team isn't shown the handlers of others.
	team := *i
	team.Token = rig.CreateToken(t, i,
		map[string]any{"name": "team", "role": "admin", "sources": []string{"subs"}, "handlers": []string{"team-*"}})
	want(&team, 0, toSignature+secret, "")
	want(&team, 0, toPassword+secret, "")
}
