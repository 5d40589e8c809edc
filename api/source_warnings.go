package api

import (
	"github.com/inboxd/inboxd/internal/inbox"
)

// lossWarnings names the settings with which a source refuses authentic requests.
func (s *server) lossWarnings(source *inbox.Source) (warnings []string) {
	if !source.TakesRequests() || (source.Enabled && source.RateLimit == 0) {
		return nil
	}
	retries := ""
	if p, ok := s.cfg.Catalog.Provider(source.Provider); ok && p.Facts.NoRetries {
		retries = " The provider may not send them again."
	}
	if !source.Enabled {
		warnings = append(warnings, "The source is disabled, so its requests get 404."+retries+" The quarantine keeps "+
			"authentic ones only within its limits: by default the newest 1,000 requests or 16 MiB, for 7 days. To "+
			"deliver them, enable the source and verify them again in the quarantine; that needs an instance with an "+
			"encryption key. To only stop deliveries, pause the handler instead.")
	}
	if source.RateLimit > 0 && retries != "" {
		warnings = append(warnings, "Requests above the rate limit get 503, and are kept nowhere."+retries+
			" Limit the handler's rate instead.")
	}
	return warnings
}

// openURLWarnings says what a change does to the URLs that the app has already given to the provider.
func openURLWarnings(before, after *inbox.Source) []string {
	switch old := before.PathToken(); {
	case before.KeepPath && !after.KeepPath:
		return []string{"A URL with a further path now gets 404, also that of an open payment. " +
			"Stored messages keep their paths."}
	case !before.KeepPath && after.KeepPath && after.PathToken() == "":
		return []string{"All that follows " + inbox.SourcePath(after.Name) + " is now stored and passed on. If the " +
			"provider still sends a path token that you have removed, refuse further paths, and restore the token first."}
	case before.KeepPath && old != after.PathToken() && old != inbox.MissingSecret:
		return []string{"Open payments and parcels keep their URLs with the old path token. " +
			"They get 404 when the overlap ends."}
	}
	return nil
}
