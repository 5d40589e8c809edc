package openid

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Person is a user whom the provider has signed in.
type Person struct {
	Subject string // unique and never reassigned by this provider
	Name    string // for display; never an unverified email address
	// Summary describes the configured claim's value for an operator, or why the claim was ignored.
	Summary string
	// UserinfoErr is the error from the userinfo endpoint, if the ID token was enough to sign in. Name may then be
	// less readable.
	UserinfoErr error

	groups    []string
	addresses bool // the groups are email addresses, which are case-insensitive
}

// In reports whether the configured claim contains the group.
func (p Person) In(group string) bool {
	return slices.ContainsFunc(p.groups, func(value string) bool {
		return value == group || (p.addresses && strings.Contains(value, "@") && lower(value) == lower(group))
	})
}

// lower converts only ASCII letters. Unicode's rules would turn the Kelvin sign into k, and so confuse two mailboxes.
func lower(text string) string {
	return strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r + 'a' - 'A'
		}
		return r
	}, text)
}

// claims are the claims of one ID token or one userinfo response. The two are never merged, because email_verified
// applies only to the address in the same set.
type claims map[string]any

func (c claims) text(name string) string {
	text, _ := c[name].(string)
	return text
}

// flag returns a claim as lower-case text, such as "true" or "false". Some providers send booleans as strings.
func (c claims) flag(name string) string { return strings.ToLower(fmt.Sprint(c[name])) }

// find returns a claim's value, or nil. A dot selects a member of an object, but may also be part of a name, as in
// Auth0's URLs.
func (c claims) find(path string) any {
	if value := c[path]; value != nil {
		return value
	}
	for i := range len(path) {
		if inner, ok := c[path[:i]].(map[string]any); ok && path[i] == '.' {
			if value := claims(inner).find(path[i+1:]); value != nil {
				return value
			}
		}
	}
	return nil
}

const googleIssuer = "https://accounts.google.com"

// whyUnverified explains why the email claim can't be trusted. It returns "" if the address is verified.
func (c claims) whyUnverified(issuer string) string {
	switch {
	case c["email_verified"] == nil && c["xms_edov"] == nil:
		return "the provider sent neither email_verified nor xms_edov"
	case c["email_verified"] != nil && c.flag("email_verified") != "true":
		return fmt.Sprintf("email_verified is %.20s", c.flag("email_verified"))
	case c["xms_edov"] != nil && c.flag("xms_edov") != "true": // an optional claim of Entra ID
		return fmt.Sprintf("xms_edov is %.20s", c.flag("xms_edov"))
	case issuer == googleIssuer && c.text("hd") == "" && !strings.HasSuffix(lower(c.text("email")), "@gmail.com"):
		// Google, "Verify the Google ID token on your server side": such an address was verified once, but may have a
		// new owner.
		return "hd is missing, so this is a private Google account"
	}
	return ""
}

// statements are a provider's claims about one person: the ID token's, and then userinfo's if it was queried.
type statements struct {
	issuer string
	sets   []claims
}

// first returns the value of a claim from the first set that has it, or nil.
func (s statements) first(path string) any {
	for _, c := range s.sets {
		if value := c.find(path); value != nil {
			return value
		}
	}
	return nil
}

// address returns the person's verified email address. If there is none, whyNot explains why an address was ignored.
func (s statements) address() (address, whyNot string) {
	for _, c := range s.sets {
		email := c.text("email")
		if email == "" {
			continue
		}
		why := c.whyUnverified(s.issuer)
		if why == "" {
			return email, ""
		}
		whyNot = fmt.Sprintf("the address %.100q was ignored: %s", email, why)
		if c["email_verified"] != nil || c["xms_edov"] != nil {
			break // userinfo doesn't overrule the ID token
		}
	}
	return "", whyNot
}

// name returns a display name. It prefers claims that users can't choose freely.
func (s statements) name(subject string) string {
	if address, _ := s.address(); address != "" {
		return address
	}
	for _, claim := range []string{"preferred_username", "upn"} {
		name, _ := s.first(claim).(string)
		// With self-registration, the username may be the unverified address, or imitate another address.
		doubted := slices.ContainsFunc(s.sets, func(c claims) bool {
			return (c.flag("email_verified") == "false" && strings.Contains(name, "@")) ||
				(c.flag("xms_edov") == "false" && lower(name) == lower(c.text("email")))
		})
		if name != "" && !doubted {
			return name
		}
	}
	return subject
}

// groups returns the strings in a claim, and a summary of them for an operator.
func (s statements) groups(claim string) (groups []string, summary string) {
	value := s.first(claim)
	if claim == "email" && value != nil {
		address, whyNot := s.address()
		if whyNot != "" {
			return nil, whyNot
		}
		value = address
	}
	values, ok := value.([]any)
	if !ok {
		values = []any{value}
	}
	var quoted []string
	for _, value := range values {
		if text, ok := value.(string); ok && text != "" {
			groups = append(groups, text)
			quoted = append(quoted, fmt.Sprintf("%.60q", text))
		}
	}
	switch {
	case len(groups) > 0:
		summary = "contains " + abridge(quoted, 10)
	case value == nil:
		summary = s.whyMissing(claim)
	case len(values) == 0 || value == "":
		summary = "is empty"
	default:
		text, _ := json.Marshal(value) // it was decoded from JSON
		summary = fmt.Sprintf("contains %.200s, which is neither a string nor a list of strings", text)
	}
	return groups, fmt.Sprintf("the claim %q %s", claim, summary)
}

func (s statements) whyMissing(claim string) string {
	// Entra ID, "ID token claims reference": beyond 200 groups, the token only refers to Microsoft Graph.
	if claim == "groups" && (s.first("_claim_names.groups") != nil || s.first("hasgroups") != nil) {
		return "is missing because the person has too many groups for a token (group overage); " +
			"let the provider send only the groups that are assigned to the application, or use app roles"
	}
	var names []string
	for _, c := range s.sets {
		names = slices.AppendSeq(names, maps.Keys(c))
	}
	slices.Sort(names)
	return "is missing; the provider sent " + abridge(slices.Compact(names), 40)
}

func abridge(list []string, most int) string {
	if len(list) <= most {
		return strings.Join(list, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(list[:most], ", "), len(list)-most)
}
