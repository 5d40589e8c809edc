package api

import (
	"github.com/inboxd/inboxd/internal/inbox"
)

// keepsAlertURL reports whether an entry for an alert handler refers to the stored URL. Only the host is compared,
// because the file may have been written when less of the URL was masked.
func keepsAlertURL(wanted, stored *inbox.Handler) bool {
	return wanted.Traits().SecretURL && stored.SecretURL != "" && inbox.IsMaskedURL(wanted.URL) &&
		inbox.MaskAlertURL(wanted.URL) == inbox.MaskAlertURL(stored.URL)
}

// noteAlertURL warns of an alert handler's URL in a file, unless noteLiterals has recognized its secret.
func (a *applier) noteAlertURL(path string, in *NewHandler) {
	isWritten := !a.expanded[path+".url"] && !variable.MatchString(in.URL)
	if or(in.Format, "") != "" && isWritten && !inbox.IsMaskedURL(inbox.MaskHandlerURL(in.URL, nil)) {
		a.note(path+".url", "contains a secret. Once it is stored, you can write %s.", inbox.MaskAlertURL(in.URL))
	}
}
