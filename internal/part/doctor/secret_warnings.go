package doctor

import (
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// suspiciousSecrets reports a source's secrets that are easy to guess or that the provider probably doesn't sign with.
// It doesn't change the source's state, because a test setup with a placeholder does work.
func (v *verdict) suspiciousSecrets(s *inbox.Source, advisor Advisor) {
	if advisor == nil {
		return
	}
	for _, w := range advisor.SecretWarnings(s) {
		what, command := "secret", "inboxd sources secrets rotate "+s.Name+" --secret-file - --overlap 0s"
		if strings.HasPrefix(w.Field, "access.") {
			what, command = "password", "inboxd sources change "+s.Name+" --username USER --password-file - --overlap 0s"
		} else if len(s.Secrets) > 1 { // a rotation would end the secrets of other senders too
			command = "inboxd sources change " + s.Name + " --secret-file NEW --secret-file OTHER"
		}
		v.advise(severityWarning, "source_secret_doubtful", "A "+what+" of the source "+s.Name+" "+w.Detail,
			"Anyone who guesses it can send messages. If the provider uses a different "+what+", its requests are refused.",
		).addCommand(command)
	}
}
