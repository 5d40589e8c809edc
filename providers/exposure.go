package providers

import "github.com/inboxd/inboxd/internal/inbox"

// Exposure says why a stranger who knows only a source's URL, or one of its stored messages, could feed it.
type Exposure int

// The exposures.
const (
	NotExposed Exposure = iota
	Unsigned            // the source accepts some or all requests without a signature
	Forgeable           // the sheet sets path_token: others can get a valid signature, such as the vendor's customers
)

// Exposure returns that of a source with an open URL. It needs no secret.
func (c *Catalog) Exposure(src *inbox.Source) Exposure {
	// A source's settings can't set path_token, but they can choose the signature of a generic sheet.
	_, variant, _ := c.variant(src.Provider, src.Variant)
	configured, _, err := c.configured(src)
	switch {
	case err != nil, src.Provider == inbox.ProviderQueue:
		return NotExposed
	case configured.signature.scheme == "none":
		return Unsigned
	case variant.pathToken != nil && *variant.pathToken:
		return Forgeable
	case configured.signature.unsigned != nil:
		return Unsigned
	}
	return NotExposed
}
