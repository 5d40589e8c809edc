package postgres

import (
	"errors"

	"github.com/inboxd/inboxd/internal/inbox"
)

// sealAlertURL returns the stored form of a handler's URL, given its form without a format. The URL of an alert handler
// is always encrypted, and only its host is shown.
func (db *DB) sealAlertURL(h *inbox.Handler, stored storedURL) (storedURL, error) {
	masked := inbox.MaskAlertURL(stored.text)
	if h.Format == "" || (stored.text == masked && stored.sealed != nil) {
		return stored, nil
	}
	shown, secret := db.openURL(handlerURLs, h.Name, stored, h.Credentials)
	if secret == inbox.MissingSecret {
		return storedURL{masked, stored.sealed}, nil
	}
	whole, fault := db.resolveURL(shown, secret)
	if fault != "" {
		return storedURL{}, errors.New("read the URL: " + fault)
	}
	return db.sealURLAs(handlerURLs, h.Name, whole, masked)
}
