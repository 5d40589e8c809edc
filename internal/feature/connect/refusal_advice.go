package connect

import (
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// RefusalAdvice is inbox.Advice, fitted to the source's sheet. commands is empty unless the usual remedy for the
// reason is wrong or incomplete for that sheet. The catalog and the source may be nil.
func RefusalAdvice(catalog *providers.Catalog, source *inbox.Source, reason string) (advice string, commands []string) {
	switch {
	case catalog == nil || source == nil:
	case reason == inbox.SourceDisabled && source.Enabled:
		advice = "the source was disabled, and is enabled now: verify these requests again"
	case reason == "requirement_failed":
		advice = ConfigMistake(catalog, source)
	case reason == "signature_mismatch", reason == "unknown_key":
		if plan, err := Choose(catalog, *source); err == nil {
			advice, commands = plan.signatureAdvice(source, reason)
		}
	}
	if advice == "" {
		return inbox.Advice(reason), nil
	}
	return advice, commands
}

// signatureAdvice returns "" if the source's secret is the likely cause.
func (p *Plan) signatureAdvice(source *inbox.Source, reason string) (advice string, commands []string) {
	const orProxy = " isn't the one that the provider signs with, or a proxy has changed the request"
	var (
		usesPublicKey = p.scheme.Kind == providers.SchemePrivateKey || p.scheme.Kind == providers.SchemeToken
		fetchesKeys   = !p.NeedsSecret() && usesPublicKey
		config        = strings.Join(p.setup.SignedConfig, " or ")
		show, notes   = "inboxd sources get " + source.Name, "inboxd providers show " + source.Provider
	)
	switch {
	case reason == "unknown_key":
		if fetchesKeys && len(source.Secrets) == 0 { // a key that was entered by hand may be out of date
			return "the request names a key that isn't one of the provider's: check the source's provider and variant, " +
				"and who has sent it", []string{notes}
		}
	case fetchesKeys && config != "":
		return "the source's config " + config + orProxy, []string{show, notes}
	case fetchesKeys && len(source.Secrets) == 0:
		return "the signature doesn't match the provider's public key: a proxy has changed the request, or somebody " +
			"else has sent it", []string{notes}
	case config != "":
		return "the source's secret or its config " + config + orProxy,
			[]string{show, inbox.AddSecretCommand(source.Name)}
	case p.scheme.Parameter != "":
		return "the URL's parameter " + p.scheme.Parameter + " isn't the source's secret: check the URL that the " +
			"provider calls, and that your app appends nothing to it", nil
	}
	return "", nil
}
