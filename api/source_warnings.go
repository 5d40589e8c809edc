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
