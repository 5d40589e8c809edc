package api

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"mime"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/dustin/go-humanize"
	"github.com/go-playground/validator/v10"

	"github.com/inboxd/inboxd/internal/core/validation"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/network"
	"github.com/inboxd/inboxd/internal/lib/units"
)

var (
	tokenName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._@-]{0,62}$`)
	validate  = newValidator()
)

func newValidator() *validator.Validate {
	v := validator.New(validator.WithRequiredStructEnabled())
	v.RegisterTagNameFunc(func(field reflect.StructField) string {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		return name
	})
	for tag, ok := range map[string]validator.Func{
		"name":        func(f validator.FieldLevel) bool { return inbox.IsName(f.Field().String()) },
		"token_name":  func(f validator.FieldLevel) bool { return tokenName.MatchString(f.Field().String()) },
		"token_url":   func(f validator.FieldLevel) bool { return inbox.IsWebURL(f.Field().String()) },
		"handler_url": func(f validator.FieldLevel) bool { return inbox.CheckHandlerURL(f.Field().String()) == nil },
		"network": func(f validator.FieldLevel) bool {
			_, err := network.Parse(f.Field().String())
			return err == nil
		},
		"public_url": func(f validator.FieldLevel) bool {
			return f.Field().String() == "" || inbox.CheckPublicURL(f.Field().String()) == nil
		},
		"content_type": func(f validator.FieldLevel) bool {
			text := f.Field().String()
			kind, _, err := mime.ParseMediaType(text)
			return text == "" || (err == nil && strings.Contains(kind, "/") && !strings.ContainsFunc(text, unicode.IsControl))
		},
		"glob": func(f validator.FieldLevel) bool {
			_, err := path.Match(f.Field().String(), "")
			return err == nil && !strings.Contains(f.Field().String(), "\x00")
		},
		"message_type": func(f validator.FieldLevel) bool { return !strings.Contains(f.Field().String(), "\x00") },
		"statuses": func(f validator.FieldLevel) bool {
			all := strings.Split(f.Field().String(), ",")
			return !slices.ContainsFunc(all, func(text string) bool {
				return !slices.Contains(inbox.Statuses(), inbox.Status(text))
			})
		},
		"object":    func(f validator.FieldLevel) bool { return bytes.HasPrefix(f.Field().Bytes(), []byte("{")) },
		"max_bytes": func(f validator.FieldLevel) bool { return f.Field().Int() <= maxBytes(f.Param()) },
		"duration": func(f validator.FieldLevel) bool {
			least, most := durationRange(f.Param())
			d, err := time.ParseDuration(f.Field().String())
			return err == nil && d >= least && d <= most
		},
	} {
		if err := v.RegisterValidation(tag, ok); err != nil {
			panic(err) // the tags above are well-formed
		}
	}
	return v
}

// durationRange parses the parameter of the duration tag: a minimum and a maximum, separated by a space.
func durationRange(param string) (least, most time.Duration) {
	low, high, _ := strings.Cut(param, " ")
	least, _ = time.ParseDuration(low)
	most, _ = time.ParseDuration(high)
	return least, most
}

// maxBytes parses the parameter of the max_bytes tag.
func maxBytes(param string) int64 {
	most, _ := strconv.ParseInt(param, 10, 64)
	return most
}

// validateStruct validates a struct against its tags, and reports every invalid field.
func validateStruct(value any) error {
	err := validate.Struct(value)
	wrong, ok := errors.AsType[validator.ValidationErrors](err)
	if !ok {
		return err
	}
	fields := make([]FieldError, len(wrong))
	for i, e := range wrong {
		_, field, _ := strings.Cut(e.Namespace(), ".")
		fields[i] = FieldError{Field: field, Detail: describeRule(e)}
	}
	return &apiError{kind: ProblemInvalid, fields: fields}
}

// describeRule describes a failed validation rule, for an error message.
func describeRule(e validator.FieldError) string {
	verb, unit := "must be", ""
	switch e.Kind() {
	case reflect.String:
		verb, unit = "must have", " characters"
	case reflect.Slice, reflect.Map:
		verb, unit = "must have", " items"
	}
	switch e.Tag() {
	case "required":
		return "is required"
	case "required_without":
		return "is required, unless " + strings.ToLower(e.Param()) + " is given"
	case "min":
		if unit != "" && e.Param() == "1" {
			return "must not be empty"
		}
		return verb + " at least " + e.Param() + unit
	case "max":
		return verb + " at most " + e.Param() + unit
	case "max_bytes": // the console takes a unit, and the API doesn't
		return "must be at most " + humanize.IBytes(uint64(maxBytes(e.Param()))) + " (" + e.Param() + " bytes)"
	case "oneof":
		return "must be one of " + strings.ReplaceAll(e.Param(), " ", ", ")
	case "name":
		return "must be 1 to 63 characters from a-z, 0-9, - and _, and begin with a letter or digit"
	case "token_name":
		return "must be 1 to 63 characters from a-z, A-Z, 0-9 and . _ @ -, and begin with a letter or digit"
	case "token_url":
		return "must be an http or https URL with a host, without user, password and fragment"
	case "handler_url":
		return cmp.Or(validation.PastedQueueAdvice(fmt.Sprint(e.Value())), inbox.ErrHandlerURL.Error())
	case "network":
		return "must be a network, such as 10.0.0.0/8, or an address"
	case "public_url":
		return "must be an http or https URL with a host, without user, query and fragment, or empty"
	case "content_type":
		return "must be a media type, such as application/xml, or empty"
	case "glob":
		return `must be a glob in the syntax of Go's path.Match, such as "order.*"`
	case "message_type":
		return "must not contain a NUL character"
	case "statuses":
		return "must be one or more of parked, PROCESSING, FAILED, PENDING, WAITING, DONE, DISCARDED, " +
			"DUPLICATE and UNROUTED, separated by commas"
	case "object":
		return "must be a JSON object"
	case "duration":
		least, most := durationRange(e.Param())
		return fmt.Sprintf("must be a duration from %s to %s, such as %s",
			units.Exact(least), units.Exact(most), units.Exact(min(90*time.Second, most)))
	}
	return "isn't allowed"
}
