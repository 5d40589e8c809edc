package connect

import (
	"context"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/audience"
	"github.com/inboxd/inboxd/providers"
)

// keepAtApp is the remedy for requests whose answer is a decision.
const keepAtApp = "The provider never sees the app's answer, so leave those requests at the app's own URL."

// DecisionWarning is about the requests whose answer the provider acts on. It is "" if the provider has none.
func (p *Plan) DecisionWarning() string {
	if p.Variant.Decisions == "" {
		return ""
	}
	return p.Variant.Decisions + " " + keepAtApp
}

// Warnings says what may not work for an unchanged app, which no choice can prevent. url is the source's.
func (p *Plan) Warnings(ctx context.Context, source, handler, url string) (warnings []string) {
	if decision := p.DecisionWarning(); decision != "" {
		warnings = append(warnings, decision)
	}
	inURL := func(word string) bool { return strings.Contains(strings.ToLower(url), word) }
	if at := slices.IndexFunc(p.Variant.URLWithout, inURL); at >= 0 {
		warnings = append(warnings, "The provider may refuse this URL, because it contains "+p.Variant.URLWithout[at]+
			". Delete the source "+source+" and its handler, and connect again with another name.")
	}
	if p.scheme.CheckFails() {
		warnings = append(warnings, p.scheme.String()+" "+checkInboxd(ctx, handler))
	}
	warnings = append(warnings, p.appWarnings(ctx, source, handler)...)
	for _, c := range p.Source {
		if c.warning != "" {
			warnings = append(warnings, c.warning+audience.Choose(ctx, "", " For the difference, see: "+c.explainedBy))
		}
	}
	return warnings
}

// appWarnings returns the warnings that hold for each app that was written for the provider, not only for the first.
func (p *Plan) appWarnings(ctx context.Context, source, handler string) (warnings []string) {
	if p.scheme.Kind == providers.SchemeSharedSecret && p.scheme.SignsURL {
		warnings = append(warnings, signedURLWarning(ctx, handler))
	}
	return append(warnings, withNames(ctx, p.Variant.Advice, source, handler)...)
}

// withNames puts the names into a sheet's texts. The console gets them without the command that follows $run.
func withNames(ctx context.Context, texts []string, source, handler string) (named []string) {
	names := strings.NewReplacer("$source", source, "$handler", handler)
	for _, text := range texts {
		text, command, hasCommand := strings.Cut(text, " $run ")
		if hasCommand {
			text += audience.Choose(ctx, "", " Run: "+command)
		}
		named = append(named, names.Replace(text))
	}
	return named
}

func signedURLWarning(ctx context.Context, handler string) string {
	return "inboxd signs for the handler's URL. If your app checks the signature with a URL from its settings, " +
		audience.Choose(ctx, `enter that as the handler's "Signed URL".`,
			"run: inboxd handlers change "+handler+" --signed-url THAT-URL")
}

// EveryTypeWarning is for a handler that is added to an existing source. Its URL may be the route of a single topic,
// which would take any event with a valid signature.
func EveryTypeWarning(ctx context.Context, handler string) string {
	advice := audience.Choose(ctx, "name them in its subscription at once",
		"run at once: inboxd handlers change "+handler+" --type TYPE")
	return "The handler " + handler + " gets every type of event. If its URL is meant for some types only, " + advice +
		". Events keep their order only within one handler."
}

// checkInboxd is the remedy for an app whose check of the provider's signature fails.
func checkInboxd(ctx context.Context, handler string) string {
	return "Let the app check inboxd's signature instead. " + audience.Choose(ctx,
		"To get a secret for it, replace the handler's signing secret.", "This prints a secret for it: "+newSecret(handler))
}

func newSecret(handler string) string { return "inboxd handlers secrets rotate " + handler }
