package api_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestPermissionsMatchContract checks that the table of permissions matches openapi.yaml and the definitions of the
// roles.
func TestPermissionsMatchContract(t *testing.T) {
	t.Parallel()
	roles, scoped := api.Permissions()
	for _, o := range operations() {
		if o.id == "" || !slices.Contains(inbox.Roles(), o.role) {
			t.Errorf("%s %s: operationId %q with x-role %q, want a role of %q", o.method, o.path, o.id, o.role, inbox.Roles())
		}
		if roles[o.id] != o.role || scoped[o.id] != o.scoped {
			t.Errorf("%s: the table has the role %q, scoped %t; openapi.yaml has %q, %t", o.id, roles[o.id], scoped[o.id],
				o.role, o.scoped)
		}
		// Every role may sign in and out.
		if o.method != "GET" && !o.role.Includes(inbox.RoleOperate) && !strings.HasSuffix(o.path, "/session") {
			t.Errorf("%s: %s with the role %q changes something", o.id, o.method, o.role)
		}
		if strings.Contains(o.path, "/tokens") && o.role != inbox.RoleAdmin {
			t.Errorf("%s: the role %q may touch tokens", o.id, o.role)
		}
		delete(roles, o.id)
	}
	for operation := range roles {
		t.Errorf("%s: in the table, but not in openapi.yaml", operation)
	}
}

// TestRoles calls each operation with each role. An insufficient role is refused with an error that names the required
// role, and every other role reaches the operation.
func TestRoles(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	for _, role := range inbox.Roles() {
		as := g.as(t, inbox.OperatorToken{Name: string(role), Role: role, Scope: inbox.Everything()})
		for _, o := range operations() {
			body := ""
			if o.method == "POST" || o.method == "PATCH" {
				body = "{}"
			}
			a := as.send(t, o.method, o.path+"?"+o.query, body)
			what := fmt.Sprintf("%s with the role %s", o.id, role)
			if role.Includes(o.role) {
				if a.status == 401 || a.status == 403 || a.status >= 500 {
					t.Errorf("%s = %d %s, want it to come to the operation", what, a.status, a.text)
				}
				continue
			}
			p := problem(t, a, api.ProblemForbidden, what)
			if p.Detail == nil || !strings.Contains(*p.Detail, string(o.role)) || !strings.Contains(*p.Detail, string(role)) {
				t.Errorf("%s: the problem is %+v, want both roles", what, p)
			}
		}
	}
	if g.changed != 0 || g.ready != 0 {
		t.Errorf("what was refused changed something: %d, %d", g.changed, g.ready)
	}
}

// TestScopedTokensAreRefused checks that operations without x-scoped refuse a limited token.
func TestScopedTokensAreRefused(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	for i, scope := range []inbox.Scope{
		{Sources: []string{"shop"}, Handlers: []string{"*"}},
		{Sources: []string{"*"}, Handlers: []string{"book*"}},
	} {
		as := g.as(t, inbox.OperatorToken{Name: fmt.Sprint("some", i), Role: inbox.RoleAdmin, Scope: scope})
		for _, o := range operations() {
			if !o.scoped {
				body := ""
				if o.method == "POST" || o.method == "PATCH" {
					body = "{}"
				}
				problem(t, as.send(t, o.method, o.path+"?"+o.query, body), api.ProblemForbidden, o.id)
			}
		}
	}
}
