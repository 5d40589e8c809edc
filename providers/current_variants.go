package providers

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
)

// A variant that another one replaces still works, but users see it only if their source has it.

// Current returns a copy of p without the variants that others replace.
func (p *Provider) Current() *Provider {
	return p.keeping(func(v Variant) bool { return v.ReplacedBy == "" })
}

// CurrentWith is like Current, but keeps the variant of a stored source, which may be "". Its ReplacedBy is then the
// last of its successors.
func (p *Provider) CurrentWith(variant string) *Provider {
	own := cmp.Or(variant, p.Unnamed, p.Default)
	shown := p.keeping(func(v Variant) bool { return v.ReplacedBy == "" || v.Name == own })
	for i, v := range shown.Variants {
		for v.ReplacedBy != "" {
			shown.Variants[i].ReplacedBy = v.ReplacedBy
			v, _ = p.Variant(v.ReplacedBy)
		}
	}
	return shown
}

func (p *Provider) keeping(keep func(Variant) bool) *Provider {
	shown := *p
	// A user's sheet may have a default that is replaced. New sources get it, so it is always shown.
	isHidden := func(v Variant) bool { return !keep(v) && v.Name != p.Default }
	shown.Variants = slices.DeleteFunc(slices.Clone(p.Variants), isHidden)
	if !slices.Contains(shown.VariantNames(), p.Unnamed) {
		shown.Unnamed = ""
	}
	return &shown
}

// currentNames returns the sorted names of the variants that no other one replaces.
func (s *sheet) currentNames() []string {
	isReplaced := func(name string) bool { return s.variants[name].replacedBy != "" }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.variants)), isReplaced)
}

// alteredKeys returns the keys that shape messages, and that differ between a variant and the last of its successors.
func (s *sheet) alteredKeys(old *spec) (keys []string) {
	if old.replacedBy == "" {
		return nil
	}
	next := *old
	for next.replacedBy != "" {
		next = s.variants[next.replacedBy]
	}

	from := old.messageIdentity()
	to := next.messageIdentity()
	for _, key := range []struct {
		name     string
		from, to any
	}{
		{"items", old.items.split, next.items.split},
		{"message_id", from.messageID, to.messageID},
		{"message_type", from.messageType, to.messageType},
		{"ordering_key", from.orderingKey, to.orderingKey},
		{"parent_key", from.parentKey, to.parentKey},
		{"biz_key", from.bizKey.from, to.bizKey.from},
		{"event_time", from.eventTime, to.eventTime},
		{"object", old.objects, next.objects},
		{"duplicate", from.duplicate, to.duplicate},
		{"answer", old.answer, next.answer},
		{"body_limit", old.bodyLimit, next.bodyLimit},
	} {
		if !reflect.DeepEqual(key.from, key.to) {
			keys = append(keys, key.name)
		}
	}
	return keys
}
