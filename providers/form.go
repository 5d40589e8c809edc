package providers

import (
	"bytes"
	"mime"
	"mime/multipart"
	"net/url"
	"slices"
	"strings"
)

// field returns a field of the form that occurs once.
func (c *requestState) field(name string) (string, bool) {
	values := c.formValues()[name]
	if len(values) == 0 && c.formBroken {
		return c.unusable(flawUnreadable, c.decodedBody())
	}
	return c.only(values)
}

// formValues returns the fields of the request's form, or nil if the body isn't a form. It ignores setBody.
func (c *requestState) formValues() url.Values {
	if c.formParsed {
		return c.form
	}
	c.formParsed = true
	body := c.decodedBody()
	kind, params, _ := mime.ParseMediaType(c.req.Header.Get("Content-Type"))
	if kind == "multipart/form-data" {
		form, err := multipart.NewReader(bytes.NewReader(body), params["boundary"]).ReadForm(int64(len(body)))
		if err == nil {
			c.form = form.Value
		}
		c.formBroken = err != nil
		return c.form
	}
	// Reject a partly invalid form as a whole, because parsers differ in which fields they keep.
	if !c.fieldsSigned {
		body = trimBOM(body)
	}
	form, err := url.ParseQuery(string(body))
	if err == nil {
		c.form = form
	}
	c.formBroken = err != nil && kind == "application/x-www-form-urlencoded"
	return c.form
}

// sortedForm returns the fields sorted by name, each name followed by its value. A repeated field contributes each
// distinct value once, in sorted order (twilio-node, webhooks).
func (c *requestState) sortedForm() string {
	form := c.formValues()
	names := make([]string, 0, len(form))
	for name := range form {
		names = append(names, name)
	}
	slices.Sort(names)
	var text strings.Builder
	for _, name := range names {
		for _, value := range slices.Compact(slices.Sorted(slices.Values(form[name]))) {
			text.WriteString(name)
			text.WriteString(value)
		}
	}
	return text.String()
}

// joinedForm returns the fields not listed in without, sorted by name, as a=1&b=2. It returns false if a different
// form could produce the same text: if a field is repeated, or appears inside another field.
func (c *requestState) joinedForm(without, freeText []string) (string, bool) {
	var fields []string
	for name, values := range c.formValues() {
		if len(values) != 1 || strings.ContainsAny(name, "=&") {
			return "", false
		}
		if !slices.Contains(without, name) {
			fields = append(fields, name)
		}
	}
	slices.Sort(fields)
	isJoined := func(name string) bool { return c.form.Has(name) && !slices.Contains(without, name) }
	joined := make([]string, len(fields))
	for i, name := range fields {
		value := c.form[name][0]
		if containsField(value, isJoined) || hidesField(value, fields[i:], freeText) {
			return "", false
		}
		joined[i] = name + "=" + value
	}
	return strings.Join(joined, "&"), len(fields) > 0
}

// listedForm is like joinedForm for the fields whose comma-separated names are in the field list. It adds the secret
// as a field of its own. A missing field counts as empty, because senders omit empty fields. It returns false if a
// different form could produce the same text.
func (c *requestState) listedForm(list, secret string, freeText []string) (string, bool) {
	form := c.formValues()
	names, ok := only(form[list])
	if !ok || strings.Contains(names, ",,,") { // the empty name is repeated, and would take 16 times its length
		return "", false
	}
	fields := make([]string, 0, strings.Count(names, ",")+2)
	fields = append(slices.AppendSeq(fields, strings.SplitSeq(names, ",")), secret)
	slices.Sort(fields)
	var joined strings.Builder
	for i, name := range fields {
		if strings.ContainsAny(name, "=&") || (i > 0 && fields[i-1] == name) || len(form[name]) > 1 {
			return "", false
		}
		value := ""
		switch {
		case name == secret:
			value = string(c.secret)
		case len(form[name]) == 1:
			value = form[name][0]
		}
		if containsField(value, form.Has) || (name != secret && hidesField(value, fields[i:], freeText)) {
			return "", false
		}
		joined.Grow(len(name) + len(value) + 2)
		if i > 0 {
			joined.WriteByte('&')
		}
		joined.WriteString(name)
		joined.WriteByte('=')
		joined.WriteString(value)
	}
	return joined.String(), true
}

// hidesField reports whether value, which belongs to names[0], contains &name= with a name that sorts between names[0]
// and names[1]. A form with such a field has the same signed text, so an attacker may have merged two fields.
func hidesField(value string, names, freeText []string) bool {
	return !slices.Contains(freeText, names[0]) &&
		containsField(value, func(name string) bool { return name > names[0] && (len(names) == 1 || name < names[1]) })
}

// containsField reports whether value contains &name= with a name that matches.
func containsField(value string, matches func(name string) bool) bool {
	_, rest, _ := strings.Cut(value, "&")
	for part := range strings.SplitSeq(rest, "&") {
		if name, _, ok := strings.Cut(part, "="); ok && matches(name) {
			return true
		}
	}
	return false
}

// formTexts returns the values of the fields not listed in without, sorted by field name and joined with "|". It
// returns false if a different form could produce the same text: if a field is repeated or contains "|". Like Paytm's
// libraries, it treats "null" as empty.
func (c *requestState) formTexts(without []string) (string, bool) {
	form := c.formValues()
	var names []string
	for name, values := range form {
		if len(values) != 1 || strings.Contains(values[0], "|") {
			return "", false
		}
		if !slices.Contains(without, name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	texts := make([]string, len(names))
	for i, name := range names {
		texts[i] = form[name][0]
		if strings.EqualFold(texts[i], "null") {
			texts[i] = ""
		}
	}
	return strings.Join(texts, "|"), len(names) > 0
}
