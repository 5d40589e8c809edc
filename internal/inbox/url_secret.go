package inbox

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// MaskURL replaces the secrets in the URL of a queue or a token endpoint with ***. c is the credentials that are used
// with the URL, or nil. The result also identifies a handler's destination, because it keeps a random path.
func MaskURL(text string, c *Credentials) string { return replaceURLSecrets(text, c, mask) }

// MaskHandlerURL is MaskURL for showing a handler's URL. It also hides each segment of the path that looks random.
func MaskHandlerURL(text string, c *Credentials) string {
	return replaceSegments(MaskURL(text, c), mask)
}

func mask(string) string { return masked }

// URLSecrets returns the parts of a URL that MaskHandlerURL hides, in both their encoded and decoded forms.
func URLSecrets(text string, c *Credentials) (secrets []string) {
	note := func(secret string) string {
		secrets = append(secrets, secret)
		if decoded := unescaped(secret); decoded != secret {
			secrets = append(secrets, decoded)
		}
		return masked
	}
	replaceSegments(replaceURLSecrets(text, c, note), note)
	return secrets
}

// IsMaskedURL reports whether MaskURL has hidden a part of the URL, which makes the URL unusable.
func IsMaskedURL(text string) bool { return strings.Contains(text, masked) }

// UnmaskURL copies the secrets from the unmasked URL whole into changed, which is an edited copy of its masked form. c
// is the credentials that are used with the result. UnmaskURL returns false if the scheme or hosts differ, or if a
// secret has moved or would become visible.
func UnmaskURL(changed, whole string, c *Credentials) (string, bool) {
	now := urlParts.FindStringSubmatch(changed)
	was := urlParts.FindStringSubmatch(whole)
	shown := urlParts.FindStringSubmatch(MaskHandlerURL(whole, c))
	if now == nil || was == nil || shown == nil || !slices.Equal(now[1:4], shown[1:4]) {
		return "", false
	}
	result := was[1] + "://"
	if was[2] != "" {
		result += was[2] + "@"
	}
	if now[4] == shown[4] {
		now[4] = was[4]
	}
	result += was[3] + unmaskSegments(now[4], was[4])
	parameters := strings.Split(now[5], "&")
	wasParameters := strings.Split(was[5], "&")
	shownParameters := strings.Split(shown[5], "&")
	for i, parameter := range parameters {
		if at := slices.Index(shownParameters, parameter); at >= 0 && IsMaskedURL(parameter) {
			parameters[i], shownParameters[at] = wasParameters[at], "" // a parameter name can be repeated
		}
	}
	if now[5] != "" {
		result += "?" + strings.Join(parameters, "&")
	}
	return result, !IsMaskedURL(result)
}

// unmaskSegments copies each random segment of the path whole to the same position of changed, if that is masked.
func unmaskSegments(changed, whole string) string {
	segments := strings.Split(changed, "/")
	for i, was := range strings.Split(whole, "/") {
		if i < len(segments) && segments[i] == replaceSegment(was, mask) {
			segments[i] = was
		}
	}
	return strings.Join(segments, "/")
}

// replaceSegments replaces the random segments in the path of a web URL.
func replaceSegments(text string, replace func(secret string) string) string {
	at := urlParts.FindStringSubmatchIndex(text)
	if at == nil || !isWebScheme(text[:at[3]]) {
		return text
	}
	segments := strings.Split(text[at[8]:at[9]], "/")
	for i, segment := range segments {
		segments[i] = replaceSegment(segment, replace)
	}
	return text[:at[8]] + strings.Join(segments, "/") + text[at[9]:]
}

// replaceSegment keeps {type}, because Handler.TypeInURL needs it in the masked URL too.
func replaceSegment(segment string, replace func(secret string) string) string {
	parts := strings.Split(segment, "{type}")
	for i, part := range parts {
		if decoded := unescaped(part); looksRandom(decoded) || longToken.MatchString(decoded) {
			parts[i] = replace(part)
		}
	}
	return strings.Join(parts, "{type}")
}

// longToken matches the generated tokens that looksRandom takes for words by chance, such as some of our path tokens.
var longToken = regexp.MustCompile(`[A-Z0-9]{20}|[a-z0-9]{24}`)

func isWebScheme(scheme string) bool {
	return strings.EqualFold(scheme, "http") || strings.EqualFold(scheme, "https")
}

// urlParts splits any text of the form scheme://[user@]hosts[/path][?query]. net/url supports only one host.
var urlParts = regexp.MustCompile(`(?s)^([^:/]+)://(?:([^/?]*)@)?([^/?]*)([^?]*)(?:\?(.*))?$`)

func replaceURLSecrets(text string, c *Credentials, replace func(secret string) string) string {
	at := urlParts.FindStringSubmatchIndex(text)
	if at == nil {
		return text
	}
	part := func(n int) string { return text[max(at[2*n], 0):max(at[2*n+1], 0)] }
	scheme := strings.ToLower(part(1))
	user := part(2)
	host := part(3)
	path := part(4)
	query := part(5)
	isWeb := isWebScheme(scheme)
	// NATS clients treat a user without a password as a token.
	isToken := strings.HasPrefix(scheme, "nats") && (c == nil || (c.Basic == nil && c.Sealed == ""))
	result := part(1) + "://"
	if at[4] >= 0 {
		if isWeb || isToken {
			user = replace(user)
		}
		result += user + "@"
	}
	if isWeb {
		if m := secretPaths.FindStringSubmatch(strings.ToLower(host) + path); m != nil && len(m[1]) < len(path) {
			path = strings.TrimSuffix(path, m[1]) + replace(m[1])
		}
		query = replaceParameters(query, replace)
	}
	result += host + path
	if at[10] >= 0 {
		result += "?" + query
	}
	return result
}

// secretPaths matches the incoming webhook URLs of services that put the secret in the path.
var secretPaths = regexp.MustCompile(`^(?:hooks\.slack\.com/\w+|hooks\.zapier\.com/hooks/\w+|` +
	`discord(?:app)?\.com/api(?:/v\d+)?/webhooks|[\w.-]+\.webhook\.office\.com/\w+|api\.telegram\.org)/(.+)$`)

var secretParameter = regexp.MustCompile(`(?i)token|secret|pass(w|phrase|$)|pwd|signature|(^|[^a-z])sig$|key$|` +
	`^code$|auth($|[^o]|ori[sz])|credential|jwt|hmac`)

func replaceParameters(query string, replace func(secret string) string) string {
	parameters := strings.Split(query, "&")
	for i, parameter := range parameters {
		name, value, _ := strings.Cut(parameter, "=")
		decoded := unescaped(value)
		switch {
		case strings.Trim(value, "=") == "": // a name without a value, or base64 with padding
			if looksRandom(unescaped(name)) {
				parameters[i] = replace(parameter)
			}
		case secretParameter.MatchString(unescaped(name)), looksRandom(decoded), hasSecretParameter(decoded):
			parameters[i] = name + "=" + replace(value)
		}
	}
	return strings.Join(parameters, "&")
}

// hasSecretParameter reports whether a value is itself a URL with a parameter whose name suggests a secret.
func hasSecretParameter(value string) bool {
	_, query, _ := strings.Cut(value, "?")
	return slices.ContainsFunc(strings.Split(query, "&"), func(parameter string) bool {
		name, _, _ := strings.Cut(parameter, "=")
		return secretParameter.MatchString(name)
	})
}

// unescaped decodes a query component. It returns a malformed component unchanged.
func unescaped(text string) string {
	if decoded, err := url.QueryUnescape(text); err == nil {
		return decoded
	}
	return text
}

var (
	alphanumerics = regexp.MustCompile(`[A-Za-z0-9]+`)
	wordOrNumber  = regexp.MustCompile(`[A-Z]?[a-z]+|[A-Z]+|[0-9]+`)
	compactTime   = regexp.MustCompile(`^[0-9]{2,8}T[0-9]{2,6}Z?$`)
	uuidText      = regexp.MustCompile(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	// noWord matches text that is too long to be a number or a word, or that can't be pronounced.
	noWord = regexp.MustCompile(`(?i)[0-9]{15}|[a-z]{24}|[b-df-hj-np-tv-xz]{6}`)
)

// looksRandom reports whether a value may be a key. That is the case if it contains a UUID, or at least 12 characters
// that are not part of words, numbers, versions or dates.
func looksRandom(value string) bool {
	random := 0
	for _, part := range alphanumerics.FindAllString(value, -1) {
		if !isReadable(part) {
			random += len(part)
		}
	}
	return random >= 12 || uuidText.MatchString(value)
}

// isReadable reports whether an alphanumeric string consists of words and at most two numbers or abbreviations, as in
// OrderCreatedV2.
func isReadable(part string) bool {
	others := 0
	for _, run := range wordOrNumber.FindAllString(part, -1) {
		if noWord.MatchString(run) {
			return false
		}
		if len(run) < 3 || !strings.ContainsAny(run, "aeiouyAEIOUY") {
			others++
		}
	}
	return others <= 2 || compactTime.MatchString(part)
}
