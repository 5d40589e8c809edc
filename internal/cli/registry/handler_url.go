package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/alert"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

// toFileFlag gives a handler's URL without showing it in the shell's history or the list of processes.
type toFileFlag struct {
	ToFile string `placeholder:"F" help:"File with the handler's URL, instead of --to; - reads standard input. Use it for a URL that is a secret. With --format pagerduty, the file can contain just the integration key."`
}

// checkToFile rejects the flags that conflict with --to-file. hasURL reports whether --to is set.
func (f toFileFlag) checkToFile(hasURL bool, flags *handlerFlags) error {
	switch {
	case f.ToFile != "" && hasURL:
		return errors.New("give either --to or --to-file")
	case f.ToFile == "-" && flags.CredentialsFile == "-":
		return errors.New("--to-file and --credentials-file can't both read standard input")
	}
	return nil
}

// readURL returns the URL in the file. format is the handler's format or nil, and current is its URL so far, or "".
func (f toFileFlag) readURL(format *string, current string) (string, error) {
	secret, err := cli.ReadSecret(f.ToFile)
	if err != nil {
		return "", fmt.Errorf("--to-file: %w", err)
	}
	text := saved.URL(strings.TrimSpace(*secret))
	if format == nil || inbox.Format(*format) != inbox.FormatPagerDuty {
		if inbox.CheckHandlerURL(text) != nil {
			return "", fmt.Errorf("%s must contain only the handler's URL", f.ToFile)
		}
		return text, nil
	}
	if inbox.IsWebURL(text) {
		return text, nil
	}
	if !alert.IsRoutingKey(text) {
		return "", fmt.Errorf("%s must contain only a URL or an integration key of 32 letters and digits", f.ToFile)
	}
	origin := alert.PagerDutyOrigin
	if u, err := url.Parse(current); err == nil && u.Host != "" { // a new key stays in the account's region
		origin = u.Scheme + "://" + u.Host
	}
	return alert.PagerDutyURL(origin, text), nil
}

// readToFile sets the new URL from --to-file, whose content depends on the handler's format.
func (cmd *handlersChange) readToFile(ctx context.Context) error {
	if cmd.ToFile == "" {
		return nil
	}
	api, err := cmd.Connect()
	if err != nil {
		return err
	}
	h, err := client.Read[client.HandlerView](api.GetHandler(ctx, cmd.Name))
	if err != nil {
		return err
	}
	if h.Format == nil || inbox.Format(*h.Format) != inbox.FormatPagerDuty {
		h.URL = "" // its host must not get a routing key
	}
	to, err := cmd.readURL(cmp.Or(cmd.Format, h.Format), h.URL)
	cmd.HandlerTo = &to
	return err
}
