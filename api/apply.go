package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// ApplyStore is the database within the transaction of an apply. A method that fails leaves the transaction usable.
type ApplyStore interface {
	Store
	// Owners returns the owner that last applied each source and handler.
	Owners(ctx context.Context) (map[inbox.Object]string, error)
	// SetOwner records that the owner's file lists the objects, and SetDropped that it no longer lists the handlers.
	SetOwner(ctx context.Context, by inbox.Actor, owner string, objects []inbox.Object) error
	SetDropped(ctx context.Context, by inbox.Actor, owner string, handlers []string) error
	// UnfinishedDeliveries counts the deliveries that would be discarded if the handler were deleted.
	UnfinishedDeliveries(ctx context.Context, handler int64) (int64, error)
	// AuthenticRequests counts the quarantined requests that could never be delivered if the source were deleted.
	AuthenticRequests(ctx context.Context, source int64) (int64, error)
}

// ApplyConfiguration implements the operation.
func (s *server) ApplyConfiguration(
	ctx context.Context, request ApplyConfigurationRequestObject,
) (ApplyConfigurationResponseObject, error) {
	applied, err := s.apply(ctx, request.Body)
	if err == nil && !or(request.Body.DryRun, false) {
		s.reload(ctx)
	}
	return ApplyConfiguration200JSONResponse(applied), err
}

// Apply performs the operation ApplyConfiguration for the instance itself, with the rights of an admin's token for
// everything. The audit log shows the actor's name.
func Apply(ctx context.Context, c Config, actor string, in *ApplyRequest) (Applied, *Problem) {
	token := &inbox.OperatorToken{Name: actor, Role: inbox.RoleAdmin, Scope: inbox.Everything()}
	s := &server{cfg: c, applies: make(chan struct{}, 1), dryRuns: make(chan struct{}, 1)}
	var applied Applied
	err := validateStruct(in)
	if err == nil {
		applied, err = s.apply(context.WithValue(ctx, tokenKey{}, token), in)
	}
	if err == nil {
		return applied, nil
	}
	e := toAPIError(err)
	if e.kind == ProblemInternal {
		e.detail = err.Error() // the caller is the instance's own log
	}
	p := problems[e.kind]
	return applied, &Problem{Type: e.kind, Title: p.title, Status: p.status, Detail: some(e.detail), Errors: e.fields}
}

// errRollBack ends a transaction that must not be committed although nothing is wrong.
var errRollBack = errors.New("roll back")

// apply runs the API's own operations in one transaction, so that each of their checks applies. A dry run runs
// them on a store that keeps nothing.
func (s *server) apply(ctx context.Context, in *ApplyRequest) (Applied, error) {
	if in.Sources == nil && in.Handlers == nil {
		return Applied{}, invalid("sources", "is required if handlers is omitted. To list no entries, send []")
	}
	if or(in.DiscardUnfinished, false) && !or(in.Prune, false) {
		return Applied{}, invalid("discard_unfinished", "is allowed only with prune")
	}
	probes := &brokerProbes{ping: s.cfg.Ping, results: make(map[brokerProbe]inbox.Result)}
	var audited []string
	for {
		var a *applier
		err := s.transact(ctx, or(in.DryRun, false), func(store ApplyStore) error {
			a = newApplier(s.cfg, store, in, probes)
			a.mayCompare = scope(ctx).Everything()
			if err := a.run(ctx); err != nil {
				return err
			}
			if or(in.DryRun, false) || len(probes.wanted) > 0 {
				return errRollBack
			}
			return nil
		})
		if a != nil && !slices.Equal(a.compared, audited) { // a refusal can show the result of a comparison too
			by := actor(ctx)
			by.Reason = or(in.Reason, "")
			by.Note = "compared secrets and changed nothing"
			if err := s.cfg.Store.AuditDryRun(ctx, by, in.Owner, a.compared); err != nil {
				return Applied{}, err
			}
			audited = a.compared
		}
		if err != nil && !errors.Is(err, errRollBack) {
			return Applied{}, err
		}
		if !probes.send(ctx) {
			return a.result, nil
		}
	}
}

// transact runs one transaction of an apply. Applies would wait for each other in the database anyway. Here they wait
// without taking all of the API's connections. Dry runs have their own turn, so they never delay an apply.
func (s *server) transact(ctx context.Context, dryRun bool, work func(ApplyStore) error) error {
	turn, run := s.applies, s.cfg.Transact
	if dryRun {
		turn, run = s.dryRuns, s.cfg.DryRun
	}
	select {
	case turn <- struct{}{}:
		defer func() { <-turn }()
		return run(ctx, work)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// brokerProbes keeps the probes of checkTarget, which take seconds, out of the transaction. A transaction that needs a
// probe without a result is rolled back, and repeated after the probe was sent.
type brokerProbes struct {
	ping    func(context.Context, *inbox.Handler) inbox.Result
	results map[brokerProbe]inbox.Result
	wanted  []*inbox.Handler
}

// brokerProbe has what the result of a probe depends on.
type brokerProbe struct {
	handler, url  string
	secretURL, ca inbox.Secret
}

func probeOf(h *inbox.Handler) brokerProbe {
	return brokerProbe{h.Name, h.URL, h.SecretURL, h.Credentials.SecretsByField()["tls.ca"]}
}

func (p *brokerProbes) lookUp(_ context.Context, h *inbox.Handler) inbox.Result {
	result, ok := p.results[probeOf(h)]
	if !ok {
		p.wanted = append(p.wanted, h)
		result = inbox.Result{Uncounted: true}
	}
	return result
}

// send reports whether any probe was wanted.
func (p *brokerProbes) send(ctx context.Context) bool {
	wanted := p.wanted
	p.wanted = nil
	for _, h := range wanted {
		p.results[probeOf(h)] = p.ping(ctx, h)
	}
	return len(wanted) > 0
}

// applier is one apply within its transaction.
type applier struct {
	api   *server // works in the transaction
	store ApplyStore
	entry *entryStore // the store of api
	in    *ApplyRequest

	expanded map[string]bool // in.Expanded as a set

	mayCompare bool     // a dry run may compare secrets in plain text with the stored ones
	compared   []string // the sources and handlers for which it did

	formers
	splitting                   []*inbox.Source // those that split requests, after their entries were applied
	namesVariant, namesBodyForm map[string]bool // by the name of the entry

	warnings []string // about the current entry's change

	declared map[inbox.Object]string // the path of each valid name in the request, such as "sources[2]"
	result   Applied
	refusals []*apiError // each has the full paths of its fields
}

func newApplier(c Config, store ApplyStore, in *ApplyRequest, probes *brokerProbes) *applier {
	entry := &entryStore{Store: store}
	c.Store = entry
	c.Changed = nil
	c.SourceHealth = nil
	c.HandlerHealth = nil
	empty := &inbox.Snapshot{} // the snapshot is only used for warnings in responses, which an apply drops
	c.AsProvider = &asprovider.Builder{Sheets: c.AsProvider.Sheets, Snapshot: func() *inbox.Snapshot { return empty }}
	if c.Ping != nil {
		c.Ping = probes.lookUp
	}
	a := &applier{
		store: store, entry: entry, in: in, declared: make(map[inbox.Object]string),
		namesVariant: make(map[string]bool), namesBodyForm: make(map[string]bool),
		result: Applied{Changes: []AppliedChange{}, MissingSecrets: []MissingSecrets{}, Notes: []FieldError{}},
	}
	a.expanded = make(map[string]bool)
	for _, path := range or(in, ApplyRequest{}).Expanded { // connect has no request of an apply
		a.expanded[path] = true
	}
	a.api = &server{cfg: c, warnings: &a.warnings, takesMissing: true, file: in}
	return a
}

// run continues after an entry is refused, so that the error lists every mistake, up to maxRefusals.
func (a *applier) run(ctx context.Context) error {
	owners, err := a.store.Owners(ctx)
	if err != nil {
		return err
	}
	if err := a.indexFormerSources(ctx, owners); err != nil {
		return err
	}
	if err := applyEach(ctx, a, inbox.KindSource, a.in.Sources, a.applySource); err != nil {
		return err
	}
	if err := a.indexSources(ctx); err != nil {
		return err
	}
	if !scope(ctx).Everything() { // the reach must have the new sources
		reach, err := a.store.Reach(ctx, scope(ctx))
		if err != nil {
			return err
		}
		ctx = context.WithValue(ctx, reachKey{}, reach)
	}
	if err := a.indexFormerHandlers(ctx, owners); err != nil {
		return err
	}
	if err := applyEach(ctx, a, inbox.KindHandler, a.in.Handlers, a.applyHandler); err != nil {
		return err
	}
	if len(a.refusals) == 0 {
		if err := a.settleOwnership(ctx, owners); err != nil {
			return err
		}
	}
	err = errors.Join(a.checkKafkaGroups(ctx), a.checkSharedQueues(ctx), a.checkBareItems(ctx), a.checkLoops(ctx))
	if err != nil {
		return err
	}
	return a.refusal()
}

// applyEach decodes and applies the entries of one kind. apply gets the entry's path for its notes.
func applyEach[T any](
	ctx context.Context, a *applier, kind string, entries []json.RawMessage,
	apply func(ctx context.Context, path string, in *T) error,
) error {
	for i, text := range entries {
		path := fmt.Sprintf("%ss[%d]", kind, i)
		var in T
		err := cmp.Or(a.declare(kind, path, text), decodeStrictly(text, &in))
		if err == nil {
			for _, warning := range messagetype.Warnings(trimTypes(&in)) {
				a.note(path, "%s", warning)
			}
			a.warnings = nil
			err = apply(ctx, path, &in)
			for _, warning := range a.warnings {
				a.note(path, "%s", warning)
			}
		}
		if err := a.refuse(path, err); err != nil {
			return err
		}
		if len(a.refusals) >= maxRefusals {
			return a.refusal()
		}
	}
	return nil
}

// maxRefusals is the number of refused entries at which an apply stops. A response has no room for more.
const maxRefusals = maxFieldErrors

// declare records the name of an entry, even if other fields are wrong.
func (a *applier) declare(kind, path string, text json.RawMessage) error {
	fields, _ := fromJSON(text).(map[string]any)
	name, _ := fields["name"].(string)
	object := inbox.Object{Kind: kind, Name: name}
	if first, ok := a.declared[object]; ok {
		repeated := FieldError{Field: "name", Detail: "is also the name of " + first, SameAs: &first}
		return &apiError{kind: ProblemInvalid, fields: []FieldError{repeated}}
	}
	if inbox.IsName(name) {
		a.declared[object] = path
	}
	return nil
}

// decodeStrictly decodes a part of a request with the checks that a whole request gets.
func decodeStrictly(text json.RawMessage, to any) error {
	t := reflect.TypeOf(to).Elem()
	if err := cmp.Or(checkFields(text, t), json.Unmarshal(text, to)); err != nil {
		return err
	}
	return validateStruct(to)
}

// refuse records a mistake in the entry at path. It returns an error that is not the request's fault.
func (a *applier) refuse(path string, err error) error {
	if err == nil {
		return nil
	}
	e := toAPIError(err)
	if problems[e.kind].status >= 500 {
		return err
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && e.fields != nil &&
		wrong.Type.Kind() == reflect.String && wrong.Value == "number" {
		e.fields[0].Detail += ". Put text in quotes, and write a duration with its unit, as in 10s"
	}
	refusal := &apiError{kind: e.kind, override: e.override}
	for _, f := range e.fields {
		f.Field = path + "." + f.Field
		refusal.fields = append(refusal.fields, f)
	}
	if e.fields == nil {
		refusal.fields = []FieldError{{Field: path, Detail: cmp.Or(e.detail, problems[e.kind].title)}}
	}
	a.refusals = append(a.refusals, refusal)
	return nil
}

// refusal returns all mistakes as one error, or nil. It is a 403 if the token is the only obstacle. It is a 409 if the
// entries are right, and only the state of what they prune is in the way.
func (a *applier) refusal() error {
	if len(a.refusals) == 0 {
		return nil
	}
	all := &apiError{kind: ProblemInvalid, detail: "Nothing was changed."}
	if len(a.refusals) >= maxRefusals {
		all.detail += fmt.Sprintf(" An apply checks no further entries after it has refused %d.", maxRefusals)
	}

	var forbidden, undeletable int
	for _, e := range a.refusals {
		all.fields = append(all.fields, e.fields...)
		all.override = cmp.Or(all.override, e.override)
		switch {
		case e.kind == ProblemForbidden:
			forbidden++
		case e.kind == ProblemConflict && e.hasFieldPrefix(pruneField):
			undeletable++
		}
	}
	switch len(a.refusals) {
	case forbidden:
		all.kind = ProblemForbidden
	case undeletable:
		all.kind = ProblemConflict
	}
	return all
}

func (a *applier) note(path, format string, args ...any) {
	a.result.Notes = append(a.result.Notes, FieldError{Field: path, Detail: fmt.Sprintf(format, args...)})
}

// noteKept reports a stored value that stays because an entry omits it, unless a new entry would get the same.
func (a *applier) noteKept(path string, object inbox.Object, setting string, has, fresh any) {
	if !slices.Equal(toJSON(has), toJSON(fresh)) {
		a.note(path, "The %s still has %s: %s, but a new one would get %s. Write the value that you want in its entry.",
			object, setting, toJSON(has), toJSON(fresh))
	}
}

// noteFault reports why the secrets of a source or handler can't be used, if they can't.
func (a *applier) noteFault(path string, object inbox.Object, missing []string, fault string) {
	if len(missing) > 0 {
		a.result.MissingSecrets = append(a.result.MissingSecrets, MissingSecrets{
			Kind: ObjectKind(object.Kind), Name: object.Name, Fields: missing,
			Command: inbox.EnterSecretsCommand(object.Kind, object.Name, missing),
		})
	} else if fault != "" {
		a.note(path, "The %s can't use its secrets: %s", object, fault)
	}
}

// record adds what happened to an entry to the result. before is nil if it was created.
func (a *applier) record(object inbox.Object, before, after entry, secret string) {
	change := AppliedChange{
		Kind: ObjectKind(object.Kind), Name: object.Name, Action: AppliedUpdate, Fields: diffEntries(before, after),
	}
	if before == nil {
		change.Action = AppliedCreate
	}
	if !or(a.in.DryRun, false) {
		change.Secret = some(secret)
	}
	a.result.Changes = append(a.result.Changes, change)
}

// diffEntries lists the fields that differ. Members of objects are compared one by one.
func diffEntries(before, after entry) []FieldChange {
	was := flatten(before)
	is := flatten(after)
	from := make(map[string]string)
	to := make(map[string]string)
	for _, f := range was {
		from[f.name] = string(f.value)
	}
	for _, f := range is {
		to[f.name] = string(f.value)
	}
	changes := []FieldChange{}
	listed := map[string]bool{"name": true}
	for _, f := range slices.Concat(is, was) {
		if from[f.name] != to[f.name] && !listed[f.name] {
			listed[f.name] = true
			changes = append(changes, FieldChange{Field: f.name, Before: some(from[f.name]), After: some(to[f.name])})
		}
	}
	return changes
}

// flatten replaces each object with its members, named by their paths.
func flatten(e entry) (flat entry) {
	for _, f := range e {
		var members map[string]json.RawMessage
		if json.Unmarshal(f.value, &members) != nil {
			flat = append(flat, f)
			continue
		}
		var inner entry
		for name, value := range members {
			inner = append(inner, entryField{f.name + "." + name, value})
		}
		slices.SortFunc(inner, func(a, b entryField) int { return strings.Compare(a.name, b.name) })
		flat = append(flat, flatten(inner)...)
	}
	return flat
}

// maskForDiff is maskSecret that also marks missing secrets, and new ones. known is nil if nothing existed before.
func maskForDiff(known []inbox.Secret) func(inbox.Secret) string {
	slices.Sort(known)
	return func(s inbox.Secret) string {
		_, isKnown := slices.BinarySearch(known, s)
		switch text := maskSecret(s); {
		case isMissing(s):
			return text + " (missing)"
		case text == storedSecret && known != nil && !isKnown:
			return text + " (new)"
		default:
			return text
		}
	}
}

// markURL marks a masked URL of an entry whose secrets are missing, or are the only part that has changed.
func markURL(e, before entry, field string, was, is inbox.Secret) {
	i := slices.IndexFunc(e, func(f entryField) bool { return f.name == field })
	url, _ := fromJSON(e[i].value).(string)
	switch {
	case isMissing(is):
		e[i].value = toJSON(url + " (missing)")
	case was != is && slices.Equal(e[i].value, before.value(field)):
		e[i].value = toJSON(url + " (new)")
	}
}

// changeOf fills the body of a PATCH request that turns the stored settings into the wanted ones, and reports whether
// they differ. The body also has the settings that the entry repeats, so that the operation checks them together.
func changeOf(stored, wanted entry, in, body any) (differs bool, err error) {
	given := fieldsOf(in)
	changeable := fieldsOf(body)
	var fields entry
	for _, f := range wanted {
		changed := !slices.Equal(f.value, stored.value(f.name))
		differs = differs || changed
		switch {
		case !changeable[f.name].IsValid() && changed:
			return true, invalid(f.name, "can't be changed. Use another name, or delete the existing entry first")
		case !changeable[f.name].IsValid():
		case changed, given[f.name].IsValid() && !given[f.name].IsZero():
			fields = append(fields, f)
		}
	}
	return differs, json.Unmarshal(toJSON(fields), body)
}
