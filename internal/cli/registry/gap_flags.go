package registry

import (
	"errors"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
)

// gapFlags are a source's settings for the gap check.
type gapFlags struct {
	APIKeyFile string            `xor:"api-key" placeholder:"F" help:"File with the API key that the gap check uses to read the provider's event list; - reads standard input. inboxd gaps get names the right that it needs."`
	APIKeyRef  string            `xor:"api-key" placeholder:"REF" help:"Store a reference instead of the API key: env:NAME or file:/path."`
	NoAPIKey   bool              `xor:"api-key" help:"Remove the API key and --api-config, which turns the gap check off."`
	APIConfig  map[string]string `mapsep:"none" placeholder:"NAME=VALUE" help:"A value that the provider's event list needs besides the API key, such as site=acme. Repeat the flag for several values. They replace the previous ones, and the key must be given again."`
	OnGap      *string           `placeholder:"HOW" enum:"report,store" help:"What the gap check does with events that never arrived: report them, or store and deliver them."`
	GapTypes   []string          `sep:"none" placeholder:"GLOB" xor:"gap-types" help:"Count missing events of this type even if the source has never had it. Repeat the flag for several types. The list replaces the previous one."`
	NoGapTypes bool              `xor:"gap-types" help:"Clear the --gap-types list."`
}

// clearLists turns the flags that remove something into empty values.
func (f *gapFlags) clearLists() {
	if f.NoGapTypes {
		f.GapTypes = []string{}
	}
	if f.NoAPIKey && f.APIConfig == nil {
		f.APIConfig = map[string]string{}
	}
}

// apiKey returns the request's api_key, or nil if no flag sets it.
func (f *gapFlags) apiKey() (*string, error) {
	switch {
	case f.NoAPIKey:
		return new(""), nil
	case f.APIKeyRef == "":
		return cli.ReadSecret(f.APIKeyFile)
	case !inbox.Secret(f.APIKeyRef).Reference():
		return nil, errors.New("--api-key-ref must begin with env: or file:; give the key itself with --api-key-file")
	}
	return &f.APIKeyRef, nil
}
