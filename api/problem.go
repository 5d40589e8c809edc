package api

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/dberr"
)

// apiError is an error whose details are returned to the caller.
type apiError struct {
	kind   ProblemType
	detail string
	fields []FieldError
	signIn string // the OpenID provider's host, if there is one

	confirmable bool   // the request was refused only because it asked for strict handling
	override    string // the parameter or field that overrides the refusal

	hint         string
	plan         *JobPlan // of a refused job
	otherClasses []string // of the failures that it selects besides late events
}

func (e *apiError) Error() string { return e.detail }

// hasFieldPrefix reports whether the error concerns a field with the given prefix. It returns false if e is nil.
func (e *apiError) hasFieldPrefix(begin string) bool {
	return e != nil &&
		slices.ContainsFunc(e.fields, func(f FieldError) bool { return strings.HasPrefix(f.Field, begin) })
}

var errNoSuchPath = &apiError{kind: ProblemNotFound, detail: "There is no such path. See /docs for the list of paths."}

func notFound(what, id string) error {
	return &apiError{kind: ProblemNotFound, detail: fmt.Sprintf("There is no %s %q.", what, id)}
}

// orNotFound converts ErrNotFound into a 404 problem that names the missing object. It returns other errors unchanged,
// and also one that has its own problem.
func orNotFound(err error, what, id string) error {
	if _, explained := errors.AsType[*apiError](err); !explained && errors.Is(err, inbox.ErrNotFound) {
		return notFound(what, id)
	}
	return err
}

func orNameTaken(err error, what, name string) error {
	if errors.Is(err, inbox.ErrNameTaken) {
		return &apiError{kind: ProblemNameTaken, detail: fmt.Sprintf("Another %s has the name %q.", what, name)}
	}
	return err
}

// invalid returns a 422 problem for one field.
func invalid(field, detail string) error {
	return &apiError{kind: ProblemInvalid, fields: []FieldError{{Field: field, Detail: detail}}}
}

// problems maps each problem type to its status and title.
var problems = map[ProblemType]struct {
	status int
	title  string
}{
	ProblemBadRequest:           {http.StatusBadRequest, "The request is malformed"},
	ProblemUnauthorized:         {http.StatusUnauthorized, "A valid token is needed"},
	ProblemForbidden:            {http.StatusForbidden, "The token may not do this"},
	ProblemTooManyTries:         {http.StatusTooManyRequests, "Too many failed authentication attempts"},
	ProblemNotFound:             {http.StatusNotFound, "Not found"},
	ProblemMethodNotAllowed:     {http.StatusMethodNotAllowed, "The method isn't allowed here"},
	ProblemConflict:             {http.StatusConflict, "The current state doesn't allow this"},
	ProblemNameTaken:            {http.StatusConflict, "The name is taken"},
	ProblemTooLarge:             {http.StatusRequestEntityTooLarge, "The body is too large"},
	ProblemUnsupportedMediaType: {http.StatusUnsupportedMediaType, "The body isn't JSON"},
	ProblemInvalid:              {http.StatusUnprocessableEntity, "A value isn't allowed"},
	ProblemUnavailable:          {http.StatusServiceUnavailable, "The database is unavailable"},
	ProblemTooManyStreams:       {http.StatusServiceUnavailable, "Too many streams are open"},
	ProblemInternal:             {http.StatusInternalServerError, "Internal server error"},
}

func (s *server) fail(w http.ResponseWriter, r *http.Request, err error) {
	writeError(w, r, s.cfg.Logger, err)
}

// writeError converts an error into a response; no other function does. It logs server errors and omits their details
// from the response, except for the cause of a database error. It adds nothing to a response that has begun.
func writeError(w http.ResponseWriter, r *http.Request, log zerolog.Logger, err error) {
	e := toAPIError(err)
	if r.Context().Err() == nil && (e.kind == ProblemInternal || e.kind == ProblemUnavailable) {
		log.Error().Err(err).Str("method", r.Method).Str("path", r.URL.Path).Msg("request failed")
	}
	if hasBegun(w) {
		return
	}

	if e.kind == ProblemUnavailable || e.kind == ProblemTooManyStreams {
		w.Header().Set("Retry-After", "1")
	}
	p := problems[e.kind]
	body := Problem{Type: e.kind, Title: p.title, Status: p.status, Errors: limitErrors(e.fields), SignIn: some(e.signIn)}
	body.Hint = cmp.Or(some(e.hint), errorHint(r, e))
	body.Plan = e.plan
	body.OtherErrorClasses = e.otherClasses
	body.Override = some(e.override)
	if e.confirmable {
		body.Confirmable = new(true)
	}
	if e.detail != "" {
		body.Detail = &e.detail
	}
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(p.status)
	_ = json.NewEncoder(w).Encode(body) // the caller may have disconnected
}

func toAPIError(err error) *apiError {
	if e, ok := errors.AsType[*apiError](err); ok {
		return e
	}
	if errors.Is(err, inbox.ErrUnavailable) { // check first: a broken database connection can wrap io.EOF too
		if cause, ok := errors.AsType[*dberr.Error](err); ok && cause.Rejected() {
			return &apiError{kind: ProblemInternal, detail: "the database rejected a statement: " + cause.Error()}
		} else if ok {
			return &apiError{kind: ProblemUnavailable, detail: cause.Error()}
		}
		return &apiError{kind: ProblemUnavailable}
	}
	if e, ok := errors.AsType[*InvalidParamFormatError](err); ok {
		return &apiError{
			kind: ProblemBadRequest, fields: []FieldError{{Field: e.ParamName, Detail: parameterFormat(e.ParamName)}},
		}
	}
	if e, ok := errors.AsType[*RequiredParamError](err); ok {
		return &apiError{kind: ProblemBadRequest, fields: []FieldError{{Field: e.ParamName, Detail: "is required"}}}
	}
	if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		if e.Field == "" {
			return &apiError{kind: ProblemBadRequest, detail: "The body must be a JSON object."}
		}
		return &apiError{kind: ProblemBadRequest, fields: []FieldError{{
			Field: bracketIndexes(e.Field), Detail: fmt.Sprintf("must be %s, not %s", jsonKind(e.Type), e.Value),
		}}}
	}
	if e, ok := errors.AsType[*json.SyntaxError](err); ok {
		return &apiError{kind: ProblemBadRequest, detail: fmt.Sprintf("The body isn't JSON: %v, at byte %d.", e, e.Offset)}
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return &apiError{kind: ProblemBadRequest, detail: "The body is missing or truncated. Send a JSON object."}
	}
	if e, ok := errors.AsType[*http.MaxBytesError](err); ok {
		limit := humanize.IBytes(uint64(e.Limit))
		return &apiError{kind: ProblemTooLarge, detail: "A request can have at most " + limit + "."}
	}
	if e, ok := errors.AsType[*inbox.ConflictError](err); ok {
		return &apiError{kind: ProblemConflict, detail: e.Detail, override: e.Override}
	}
	switch {
	case errors.Is(err, inbox.ErrNoSealingKey):
		return &apiError{kind: ProblemInvalid, detail: "This instance has no encryption key, so it can't store secrets. " +
			"Create a key with `inboxd secrets key`, set it as INBOXD_SECRET_KEYS on every instance, and restart " +
			"the instances."}
	case errors.Is(err, inbox.ErrNotFound):
		return &apiError{kind: ProblemNotFound}
	case errors.Is(err, inbox.ErrNameTaken):
		return &apiError{kind: ProblemNameTaken}
	case errors.Is(err, inbox.ErrConflict):
		return &apiError{kind: ProblemConflict}
	case errors.Is(err, inbox.ErrRefused):
		return &apiError{
			kind:   ProblemInvalid,
			detail: "The database rejected a value that contains a NUL character or is too long.",
		}
	}
	return &apiError{kind: ProblemInternal}
}

// parameterFormat describes the expected format of a query parameter, for an error message.
func parameterFormat(name string) string {
	switch name {
	case "limit", "response_status", "last_response_status", "top", "minutes":
		return "must be a single whole number"
	case "from", "to", "since", "delivered_from", "delivered_to":
		return "must be a single RFC 3339 time, such as 2026-01-31T15:04:05Z"
	}
	return "must be given once, with a value of its type"
}

// jsonKind describes a Go type in JSON terms, for an error message.
func jsonKind(t reflect.Type) string {
	if t == reflect.TypeFor[Time]() {
		return "an RFC 3339 time, such as 2026-01-31T15:04:05Z"
	}
	switch t.Kind() {
	case reflect.String:
		return "a string"
	case reflect.Bool:
		return "true or false"
	case reflect.Slice, reflect.Array:
		return "an array"
	case reflect.Struct, reflect.Map:
		return "an object"
	case reflect.Float64:
		return "a number"
	}
	return "a whole number within range"
}

func conflict(format string, args ...any) error {
	return &apiError{kind: ProblemConflict, detail: fmt.Sprintf(format, args...)}
}
