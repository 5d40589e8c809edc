package signin

import "github.com/inboxd/inboxd/inbox"

// Warnings explains how a token that is limited only by source, or only by handler, still reaches other teams.
func Warnings(t *inbox.OperatorToken) []string {
	switch {
	case t.Scope.Everything():
	case t.Scope.AllHandlers() && t.Role.Includes(inbox.RoleOperate):
		return []string{"This token can replay the messages of its sources into any handler, including those of other " +
			"teams. To prevent that, revoke it and create one that is also limited by handler (--handler)."}
	case t.Scope.AllSources() && t.Role.Includes(inbox.RoleAdmin):
		return []string{"This token can read the password or token of every source, including those of other teams, " +
			"through a handler with as_provider. To prevent that, revoke it and create one that is also limited by " +
			"source (--source)."}
	}
	return nil
}
