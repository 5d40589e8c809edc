package api

import (
	"cmp"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// defaultVariant returns the variant to store for a new source, or "" if stored sources without one get the same.
func (s *server) defaultVariant(provider string) string {
	return s.cfg.Catalog.DefaultVariant(provider)
}

// setDefaultVariant sets the provider's default variant on a source that has no variant.
func (s *server) setDefaultVariant(source *inbox.Source) {
	if source.Variant == "" {
		source.Variant = s.defaultVariant(source.Provider)
	}
}

// variantOf returns the variant that a stored source uses, or the zero value if the catalog doesn't have it.
func (s *server) variantOf(source *inbox.Source) providers.Variant {
	p, ok := s.cfg.Catalog.Provider(source.Provider)
	if !ok {
		return providers.Variant{}
	}
	v, _ := p.Variant(cmp.Or(source.Variant, p.Unnamed))
	return v
}

// changeVariant sets the variant of a changed source. chosen is true if the request specified a variant. When the
// provider changes, the previous provider's default variant is dropped, because the operator may never have chosen it.
func (s *server) changeVariant(source, before *inbox.Source, chosen bool) {
	switch {
	case source.Provider != before.Provider:
		if !chosen && s.hasStoredDefault(before) {
			source.Variant = ""
		}
		s.setDefaultVariant(source)
	case source.Variant != "" || before.Variant == "":
	case s.isFormerDefault(before): // "" used to mean this variant; the current default would change message ids
		source.Variant = before.Variant
	default:
		s.setDefaultVariant(source)
	}
}

// isFormerDefault reports whether a source may have got its variant by naming none, now or when the default was
// another one, in a sheet whose default has changed.
func (s *server) isFormerDefault(source *inbox.Source) bool {
	return s.hasStoredDefault(source) || (s.defaultVariant(source.Provider) != "" && s.hasUnnamedVariant(source))
}

// hasVariantByDefault reports whether a source may have got its variant by naming none, in any sheet.
func (s *server) hasVariantByDefault(source *inbox.Source) bool {
	return source.Variant == "" || s.hasUnnamedVariant(source) || s.hasStoredDefault(source)
}

// hasUnnamedVariant reports whether a source uses the same variant as stored sources that have no variant.
func (s *server) hasUnnamedVariant(source *inbox.Source) bool {
	name := s.variantOf(source).Name
	return name != "" && name == s.variantOf(&inbox.Source{Provider: source.Provider}).Name
}

// hasStoredDefault reports whether a source's variant is one that setDefaultVariant stores or used to store: the
// default, or a variant that the default replaces, directly or through others.
func (s *server) hasStoredDefault(source *inbox.Source) bool {
	current := s.defaultVariant(source.Provider)
	if current == "" || (source.Variant != current && s.hasUnnamedVariant(source)) {
		return false
	}
	name := source.Variant
	for name != "" && name != current {
		name = s.variantOf(&inbox.Source{Provider: source.Provider, Variant: name}).ReplacedBy
	}
	return name == current
}
