package inbox

import "strings"

// Format names the service in whose format a handler receives notices. "" means that the handler receives messages as
// they are. A handler with a format is an alert handler.
type Format string

// The formats.
const (
	FormatSlack     Format = "slack"
	FormatTeams     Format = "teams"
	FormatDiscord   Format = "discord"
	FormatPagerDuty Format = "pagerduty"
)

// formatRates are the attempts per second that keep each service's limit, with room for a ping.
var formatRates = map[Format]float64{
	FormatSlack:     1,        // one per second, with short bursts allowed
	FormatTeams:     1.0 / 15, // 25 posts in 300 seconds; a workflow answers 202 even if its post is then throttled
	FormatDiscord:   0.4,      // no fixed limit; Discord's responses say when to wait
	FormatPagerDuty: 0.9,      // about 120 events per minute, and a source's recovery needs two
}

// Rate returns the handler's limit of attempts per second, or 0 if there is none. It is RateLimit, unless the service
// of the handler's format allows less.
func (h *Handler) Rate() float64 {
	if h.Format == "" {
		return h.RateLimit
	}
	if most := formatRates[h.Format]; most > 0 && (h.RateLimit == 0 || most < h.RateLimit) {
		return most
	}
	return h.RateLimit
}

// MaskAlertURL hides everything after the host. Any part of an alert handler's URL may be its secret, also if the URL
// is that of a proxy or of a compatible service.
func MaskAlertURL(text string) string {
	parts := urlParts.FindStringSubmatch(text)
	if parts == nil {
		return masked
	}
	host, _, _ := strings.Cut(parts[3], "#")
	return parts[1] + "://" + host + "/" + masked
}
