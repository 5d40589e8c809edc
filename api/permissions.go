package api

import (
	"context"
	"fmt"
	"net/http"

	"github.com/inboxd/inboxd/internal/inbox"
)

// permission describes what an operation requires of a token.
type permission struct {
	role inbox.Role
	// scoped is true if the operation limits itself to the token's sources and handlers. Other operations require a
	// token for all sources and handlers.
	scoped bool
	// readOnly is true if the operation isn't a GET but is still allowed on a read-only instance.
	readOnly bool
	// pull means that workers call the operation. A token with the role pull may call it, and calls are not logged.
	pull bool
}

// permissions lists the permission of each operation. It must match x-role and x-scoped in openapi.yaml. An operation
// that is missing here is always refused.
var permissions = map[string]permission{
	"ListSources":  {role: inbox.RoleRead, scoped: true},
	"GetSource":    {role: inbox.RoleRead, scoped: true},
	"CreateSource": {role: inbox.RoleAdmin, scoped: true},
	"ChangeSource": {role: inbox.RoleAdmin, scoped: true},
	"DeleteSource": {role: inbox.RoleAdmin, scoped: true},
	"TestSource":   {role: inbox.RoleOperate, scoped: true},

	"GetIndexing":   {role: inbox.RoleRead, scoped: true},
	"StartIndexing": {role: inbox.RoleOperate, scoped: true},

	"ListProviders": {role: inbox.RoleRead, scoped: true},
	"GetProvider":   {role: inbox.RoleRead, scoped: true},

	"ListUnregistered": {role: inbox.RoleRead},

	"GetSourceProvider":  {role: inbox.RoleRead, scoped: true},
	"ListSourceSecrets":  {role: inbox.RoleRead, scoped: true},
	"AddSourceSecret":    {role: inbox.RoleAdmin, scoped: true},
	"RotateSourceSecret": {role: inbox.RoleAdmin, scoped: true},
	"RetireSourceSecret": {role: inbox.RoleAdmin, scoped: true},

	"ListGaps":       {role: inbox.RoleRead, scoped: true},
	"GetGaps":        {role: inbox.RoleRead, scoped: true},
	"ListGapEvents":  {role: inbox.RoleRead, scoped: true},
	"GetGapCheck":    {role: inbox.RoleRead, scoped: true},
	"CreateGapCheck": {role: inbox.RoleOperate, scoped: true},
	"CancelGapCheck": {role: inbox.RoleOperate, scoped: true},
	"DismissGaps":    {role: inbox.RoleOperate, scoped: true},

	"ListTasks":   {role: inbox.RoleRead, scoped: true},
	"RetryTask":   {role: inbox.RoleOperate, scoped: true},
	"DiscardTask": {role: inbox.RoleOperate, scoped: true},

	"ListHandlers":  {role: inbox.RoleRead, scoped: true},
	"GetHandler":    {role: inbox.RoleRead, scoped: true},
	"CreateHandler": {role: inbox.RoleAdmin, scoped: true},
	"ChangeHandler": {role: inbox.RoleAdmin, scoped: true},
	"DeleteHandler": {role: inbox.RoleAdmin, scoped: true},
	"PauseHandler":  {role: inbox.RoleOperate, scoped: true},
	"ResumeHandler": {role: inbox.RoleOperate, scoped: true},
	"PingHandler":   {role: inbox.RoleOperate, scoped: true},

	"PullDeliveries": {role: inbox.RoleAdmin, scoped: true, pull: true},
	"ReportResults":  {role: inbox.RoleAdmin, scoped: true, pull: true},
	"ExtendLeases":   {role: inbox.RoleAdmin, scoped: true, pull: true},

	"ListListeners":  {role: inbox.RoleRead, scoped: true},
	"CreateListener": {role: inbox.RoleOperate, scoped: true},
	"DeleteListener": {role: inbox.RoleOperate, scoped: true},
	"PullMessages":   {role: inbox.RoleOperate, scoped: true},

	"ListBlockedKeys": {role: inbox.RoleRead, scoped: true},

	"ListWaitingTenants": {role: inbox.RoleRead, scoped: true},
	"DismissOrder":       {role: inbox.RoleOperate, scoped: true},
	"ReleaseTenant":      {role: inbox.RoleOperate, scoped: true},

	"TrySubscription": {role: inbox.RoleOperate, scoped: true, readOnly: true},

	"ListHandlerSecrets":  {role: inbox.RoleRead, scoped: true},
	"RotateHandlerSecret": {role: inbox.RoleAdmin, scoped: true},
	"RetireHandlerSecret": {role: inbox.RoleAdmin, scoped: true},

	"ConnectProvider":     {role: inbox.RoleAdmin, scoped: true},
	"ApplyConfiguration":  {role: inbox.RoleAdmin, scoped: true},
	"ExportConfiguration": {role: inbox.RoleRead, scoped: true},

	"ListMessages":   {role: inbox.RoleRead, scoped: true},
	"ExportMessages": {role: inbox.RoleRead, scoped: true},
	"GetMessage":     {role: inbox.RoleRead, scoped: true},
	"GetMessageHead": {role: inbox.RoleRead, scoped: true},
	"GetMessageBody": {role: inbox.RoleRead, scoped: true},
	"GetTimeline":    {role: inbox.RoleRead, scoped: true},
	"LookUp":         {role: inbox.RoleRead, scoped: true},
	"ReplayMessage":  {role: inbox.RoleOperate, scoped: true},
	"SignAsProvider": {role: inbox.RoleAdmin, scoped: true, readOnly: true},

	"ListParkedCauses": {role: inbox.RoleRead, scoped: true},

	"ListDeliveries":     {role: inbox.RoleRead, scoped: true},
	"GetDelivery":        {role: inbox.RoleRead, scoped: true},
	"ListAttempts":       {role: inbox.RoleRead, scoped: true},
	"ListOutcomes":       {role: inbox.RoleRead, scoped: true},
	"GetDeliveryRequest": {role: inbox.RoleOperate, scoped: true},
	"GetSentBody":        {role: inbox.RoleRead, scoped: true},
	"RetryDelivery":      {role: inbox.RoleOperate, scoped: true},
	"DiscardDelivery":    {role: inbox.RoleOperate, scoped: true},
	"FinishDelivery":     {role: inbox.RoleOperate, scoped: true},

	"ListJobs":  {role: inbox.RoleRead, scoped: true},
	"GetJob":    {role: inbox.RoleRead, scoped: true},
	"CreateJob": {role: inbox.RoleOperate, scoped: true},
	"CancelJob": {role: inbox.RoleOperate, scoped: true},

	"EraseMessage":  {role: inbox.RoleAdmin},
	"ListErasures":  {role: inbox.RoleAdmin},
	"GetErasure":    {role: inbox.RoleAdmin},
	"CreateErasure": {role: inbox.RoleAdmin},
	"CancelErasure": {role: inbox.RoleAdmin},

	"ListQuarantine":    {role: inbox.RoleRead, scoped: true},
	"GetQuarantined":    {role: inbox.RoleRead, scoped: true},
	"VerifyQuarantine":  {role: inbox.RoleOperate, scoped: true},
	"DeleteQuarantined": {role: inbox.RoleOperate, scoped: true},

	"ListRefusalReasons": {role: inbox.RoleRead, scoped: true},

	"Tail":       {role: inbox.RoleRead, scoped: true},
	"GetStats":   {role: inbox.RoleRead, scoped: true},
	"GetHistory": {role: inbox.RoleRead, scoped: true},
	"GetSystem":  {role: inbox.RoleRead},

	"ListFindings":  {role: inbox.RoleRead, scoped: true},
	"ListIncidents": {role: inbox.RoleRead, scoped: true},

	"ListSafeguards": {role: inbox.RoleRead, scoped: true},
	"AcceptFinding":  {role: inbox.RoleAdmin, scoped: true},

	"ListTokens":  {role: inbox.RoleAdmin},
	"CreateToken": {role: inbox.RoleAdmin},
	"RevokeToken": {role: inbox.RoleAdmin},

	"GetSession":    {role: inbox.RoleRead, scoped: true},
	"CreateSession": {role: inbox.RoleRead, scoped: true, readOnly: true},
	"EndSession":    {role: inbox.RoleRead, scoped: true, readOnly: true},

	"ListAudit": {role: inbox.RoleAdmin, scoped: true},
}

// authorize is middleware that refuses a request if its token lacks the operation's permission.
func (s *server) authorize(next StrictHandlerFunc, operation string) StrictHandlerFunc {
	needed, known := permissions[operation]
	return func(ctx context.Context, w http.ResponseWriter, r *http.Request, request any) (any, error) {
		token, ok := ctx.Value(tokenKey{}).(*inbox.OperatorToken)
		switch {
		case !ok || !known:
			return nil, forbidden(operation + " has no role assigned, so it is always refused.")
		case token.Role == inbox.RolePull:
			if err := authorizePull(token, needed, request); err != nil {
				return nil, err
			}
			return next(ctx, w, r, request) // a read-only instance has no Puller
		case !token.Role.Includes(needed.role):
			return nil, forbidden(fmt.Sprintf("%s needs a token with the role %s, but this token has the role %s.", operation,
				needed.role, token.Role))
		case !needed.scoped && !token.Scope.Everything():
			return nil, forbidden(operation + " needs a token for all sources and handlers, but this token is limited to " +
				"some of them.")
		case s.cfg.ReadOnly && r.Method != http.MethodGet && !needed.readOnly:
			return nil, &apiError{
				kind:   ProblemConflict,
				detail: "This instance is read-only: send changes to an instance that runs without --read-only.",
			}
		}
		ctx, err := s.applyScope(ctx, r, request)
		if err != nil {
			return nil, err
		}
		return next(ctx, w, r, request)
	}
}

func forbidden(detail string) error { return &apiError{kind: ProblemForbidden, detail: detail} }
