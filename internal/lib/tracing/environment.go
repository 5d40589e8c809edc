package tracing

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	sdk "go.opentelemetry.io/otel/sdk/trace"
	"golang.org/x/net/http/httpguts"
)

// environment is what inboxd needs to know of the OTEL_ variables. The SDK reads some of them itself, but it replaces
// a wrong value with its default. So they are all checked here first.
//
// The variables are specified in https://opentelemetry.io/docs/specs/otel/configuration/sdk-environment-variables/ and
// https://opentelemetry.io/docs/specs/otel/protocol/exporter/.
type environment struct {
	enabled   bool
	protocol  string
	endpoint  *url.URL // for HTTP, with the whole path
	headers   [][2]string
	gzip      bool
	tls       tls.Config
	timeout   time.Duration // of one export; 0 for none
	sampler   string
	ratio     float64 // the share of new traces that are sampled
	queueSize int
	secrets   []string // the texts that must not be logged
	warnings  []string

	mistakes []error
}

// readEnvironment reads the variables and reports all mistakes. Its errors don't contain endpoints or headers, which
// can hold secrets.
func readEnvironment() (*environment, error) {
	e := &environment{}
	if e.choice("OTEL_SDK_DISABLED", "false", "true") == "true" {
		return e, nil
	}
	for _, name := range []string{"OTEL_CONFIG_FILE", "OTEL_EXPERIMENTAL_CONFIG_FILE"} {
		if variable(name) != "" {
			e.warnings = append(e.warnings, name+" is ignored: inboxd reads only the other OTEL_ variables")
		}
	}
	e.enabled = e.choice("OTEL_TRACES_EXPORTER", "otlp", "none") == "otlp" &&
		variable("OTEL_TRACES_EXPORTER")+variable(exporterVariable("ENDPOINT")) != ""
	if e.enabled {
		e.readEndpoint()
		e.readHeaders()
		e.readCertificates()
		e.readSampler()
		e.readLimits()
		e.checkPropagators()
		e.pairs("OTEL_RESOURCE_ATTRIBUTES")
	}
	return e, errors.Join(e.mistakes...)
}

func variable(name string) string { return strings.TrimSpace(os.Getenv(name)) }

const (
	commonPrefix = "OTEL_EXPORTER_OTLP_"
	tracesPrefix = "OTEL_EXPORTER_OTLP_TRACES_"
)

// exporterVariable returns the name of the variable that applies to one of the exporter's settings.
func exporterVariable(setting string) string {
	if variable(tracesPrefix+setting) != "" {
		return tracesPrefix + setting
	}
	return commonPrefix + setting
}

func (e *environment) wrong(name, format string, args ...any) {
	e.mistakes = append(e.mistakes, fmt.Errorf("%s %w", name, fmt.Errorf(format, args...)))
}

// choice returns the variable's value in lower case. The first of the supported values is the default.
func (e *environment) choice(name string, supported ...string) string {
	value := cmp.Or(strings.ToLower(variable(name)), supported[0])
	if !slices.Contains(supported, value) {
		e.wrong(name, "is %q, which inboxd doesn't support; use one of: %s", variable(name), strings.Join(supported, ", "))
	}
	return value
}

// number returns the variable's value, or 0 if it is not set. It doesn't trim the value, because the SDK doesn't.
func (e *environment) number(name string, least, most int) int {
	text := os.Getenv(name)
	n, err := strconv.Atoi(text)
	if text != "" && (err != nil || n < least || n > most) {
		e.wrong(name, "is %q; it must be a whole number from %d to %d, without a unit", text, least, most)
		return 0
	}
	return n
}

// pairs returns the decoded entries of a list such as a=1,b=2.
func (e *environment) pairs(name string) (pairs [][2]string) {
	if variable(name) == "" {
		return nil
	}
	for i, entry := range strings.Split(variable(name), ",") {
		key, value, found := strings.Cut(entry, "=")
		value, err := url.PathUnescape(strings.TrimSpace(value))
		key = strings.TrimSpace(key)
		if !found || key == "" || err != nil {
			e.wrong(name, "must be a list such as a=1,b=2 with percent-encoded values, but entry %d is not", i+1)
			continue
		}
		pairs = append(pairs, [2]string{key, value})
	}
	return pairs
}

func (e *environment) readEndpoint() {
	e.protocol = e.choice(exporterVariable("PROTOCOL"), "http/protobuf", "http/json", grpcName)
	e.gzip = e.choice(exporterVariable("COMPRESSION"), "none", "gzip") == "gzip"
	name := exporterVariable("ENDPOINT")
	usual := "http://localhost:4318"
	if e.protocol == grpcName {
		usual = "http://localhost:4317"
	}
	u, err := url.Parse(cmp.Or(variable(name), usual))
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Hostname() == "" || !validPort(u.Port()) {
		e.wrong(name, "must be an http or https URL with a host, such as %s", usual)
		return
	}
	if u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		e.wrong(name, "must have no user, query or fragment; put credentials into %sHEADERS", commonPrefix)
	}
	const tracesPath = "/v1/traces"
	// Some vendors put a token into the path.
	if own := strings.Trim(strings.TrimSuffix(u.EscapedPath(), tracesPath), "/"); own != "" {
		e.secrets = append(e.secrets, own)
	}
	e.endpoint = u
	if name == commonPrefix+"ENDPOINT" && e.protocol != grpcName {
		e.endpoint = u.JoinPath(tracesPath)
	}
}

func validPort(port string) bool {
	_, err := strconv.ParseUint(port, 10, 16)
	return port == "" || err == nil
}

func (e *environment) readHeaders() {
	name := exporterVariable("HEADERS")
	e.headers = e.pairs(name)
	for _, pair := range e.headers {
		if !httpguts.ValidHeaderFieldName(pair[0]) || !httpguts.ValidHeaderFieldValue(pair[1]) {
			e.wrong(name, "has a name or value that is not allowed in an HTTP header")
		}
		// A server may quote a token without its scheme, such as Bearer.
		if words := strings.Fields(pair[1]); len(words) > 0 {
			e.secrets = append(e.secrets, words[len(words)-1])
		}
	}
}

func (e *environment) readCertificates() {
	used := ""
	for _, prefix := range []string{commonPrefix, tracesPrefix} {
		if name := prefix + "CERTIFICATE"; variable(name) != "" {
			used = name
			e.tls.RootCAs = x509.NewCertPool()
			if text, err := os.ReadFile(variable(name)); err != nil {
				e.wrong(name, "must name a readable file: %w", errors.Unwrap(err))
			} else if !e.tls.RootCAs.AppendCertsFromPEM(text) {
				e.wrong(name, "names a file without a PEM certificate")
			}
		}
		certificate, key := prefix+"CLIENT_CERTIFICATE", prefix+"CLIENT_KEY"
		if variable(certificate)+variable(key) != "" {
			used = certificate
			pair, err := tls.LoadX509KeyPair(variable(certificate), variable(key))
			e.tls.Certificates = []tls.Certificate{pair}
			if unreadable, ok := errors.AsType[*os.PathError](err); ok {
				err = unreadable.Err // the variable may contain the key itself instead of a path
			}
			if err != nil {
				e.wrong(certificate, "and %s must name the PEM files of a certificate and its key: %w", key, err)
			}
		}
	}
	if used != "" && e.endpoint != nil && e.endpoint.Scheme != "https" {
		e.wrong(used, "needs an endpoint that starts with https://")
	}
}

func (e *environment) readSampler() {
	const argument = "OTEL_TRACES_SAMPLER_ARG"
	e.sampler = e.choice("OTEL_TRACES_SAMPLER", "parentbased_always_on", "parentbased_always_off",
		"parentbased_traceidratio", "always_on", "always_off", "traceidratio")
	if !strings.HasSuffix(e.sampler, "always_off") {
		e.ratio = 1
	}
	text := variable(argument)
	if text == "" {
		return
	}
	if !strings.HasSuffix(e.sampler, "traceidratio") {
		e.warnings = append(e.warnings, argument+" is ignored: set OTEL_TRACES_SAMPLER=parentbased_traceidratio to use it")
		return
	}
	var err error
	if e.ratio, err = strconv.ParseFloat(text, 64); err != nil || !(e.ratio >= 0 && e.ratio <= 1) {
		e.wrong(argument, "is %q; it must be a number from 0 to 1, such as 0.1", text)
	}
}

func (e *environment) readLimits() {
	const day, million = 24 * 60 * 60 * 1000, 1_000_000 // times are in milliseconds
	e.timeout = 10 * time.Second
	if name := exporterVariable("TIMEOUT"); os.Getenv(name) != "" {
		e.timeout = time.Duration(e.number(name, 0, day)) * time.Millisecond
	}
	e.number("OTEL_BSP_EXPORT_TIMEOUT", 0, day)
	e.number("OTEL_BSP_SCHEDULE_DELAY", 1, day)
	e.queueSize = cmp.Or(e.number("OTEL_BSP_MAX_QUEUE_SIZE", 1, 10*million), sdk.DefaultMaxQueueSize)
	e.number("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", 1, e.queueSize)
	for _, limit := range []string{
		"ATTRIBUTE_VALUE_LENGTH", "ATTRIBUTE_COUNT", "SPAN_ATTRIBUTE_VALUE_LENGTH", "SPAN_ATTRIBUTE_COUNT",
		"SPAN_EVENT_COUNT", "SPAN_LINK_COUNT", "EVENT_ATTRIBUTE_COUNT", "LINK_ATTRIBUTE_COUNT",
	} {
		e.number("OTEL_"+limit+"_LIMIT", -1, 1000*million)
	}
}

// checkPropagators accepts baggage, because that header reaches handlers like any other.
func (e *environment) checkPropagators() {
	const name = "OTEL_PROPAGATORS"
	list := strings.Split(strings.ToLower(strings.ReplaceAll(cmp.Or(variable(name), "tracecontext"), " ", "")), ",")
	if !slices.Contains(list, "tracecontext") {
		e.wrong(name, "is %q; it must include tracecontext, the only format that inboxd reads and writes", variable(name))
		return
	}
	for _, format := range list {
		if format != "tracecontext" && format != "baggage" {
			e.warnings = append(e.warnings, fmt.Sprintf("%q in %s is ignored: inboxd uses only tracecontext", format, name))
		}
	}
}
