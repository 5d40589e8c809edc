package connect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/providers"
)

// maxLookupKeys is the API's limit for a source.
const maxLookupKeys = 16

// withNewKeys adds the lookup keys that next suggests and v doesn't. It removes none, because the stored messages are
// indexed again after a change, and only the old keys may fit them.
func withNewKeys(keys []string, v, next providers.Variant) []string {
	keys = slices.Clone(keys)
	for _, key := range next.LookupKeys {
		if !slices.Contains(v.LookupKeys, key) && !slices.Contains(keys, key) && len(keys) < maxLookupKeys {
			keys = append(keys, key)
		}
	}
	return keys
}

// variantFlags returns the flags that change a source with these lookup keys from v to next.
func variantFlags(keys []string, v, next providers.Variant) string {
	if all := withNewKeys(keys, v, next); len(all) > len(keys) {
		return "--variant " + next.Name + " " + lookupFlags(all)
	}
	return "--variant " + next.Name
}

// outdatedKeys returns the lookup keys that v suggests and next doesn't, because its messages have another form.
func outdatedKeys(v, next providers.Variant) []string {
	return slices.DeleteFunc(slices.Clone(v.LookupKeys), func(key string) bool {
		return slices.Contains(next.LookupKeys, key)
	})
}

// LookupKeyWarnings has a warning if a source changes from v to next, and keeps lookup keys that were meant for v.
func LookupKeyWarnings(before, after *inbox.Source, v, next providers.Variant) []string {
	keys := after.LookupKeys
	outdated := outdatedKeys(v, next)
	kept := slices.Equal(before.LookupKeys, keys) ||
		slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(outdated, key) })
	all := withNewKeys(keys, v, next)
	if len(keys) == 0 || len(outdated) == 0 || !kept || len(all) == len(keys) {
		return nil
	}
	return []string{"The new variant needs other lookup keys, so inboxd lookup may not find new messages. To add them, " +
		"run: inboxd sources change " + after.Name + " " + lookupFlags(all)}
}

// LostKeysWarnings has a warning if a change adds a lookup key, and drops one that the variant v suggests. The operator
// may never have seen that one, because connect has chosen it.
func LostKeysWarnings(before, after *inbox.Source, v providers.Variant) []string {
	isNew := func(key string) bool { return !slices.Contains(before.LookupKeys, key) }
	isKept := func(key string) bool { return slices.Contains(after.LookupKeys, key) }
	isSuggested := func(key string) bool { return slices.Contains(v.LookupKeys, key) }
	dropped := slices.DeleteFunc(slices.Clone(before.LookupKeys), isKept)
	if !slices.ContainsFunc(after.LookupKeys, isNew) || !slices.ContainsFunc(dropped, isSuggested) {
		return nil
	}

	warning := fmt.Sprintf("The new lookup keys replace %d of the former ones, so inboxd lookup no longer finds "+
		"messages by those. ", len(dropped))
	all := slices.Concat(after.LookupKeys, dropped)
	if len(all) > maxLookupKeys {
		return []string{warning + fmt.Sprintf("A source can have %d. These were dropped: ", maxLookupKeys) +
			strings.Join(dropped, " ")}
	}
	return []string{warning + "To keep them too, run: inboxd sources change " + after.Name + " " + lookupFlags(all)}
}
