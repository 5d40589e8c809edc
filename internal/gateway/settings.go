package gateway

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/core/sqsurl"
	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/egress"
	"github.com/inboxd/inboxd/internal/lib/network"
	"github.com/inboxd/inboxd/internal/lib/poolshare"
	"github.com/inboxd/inboxd/internal/lib/safejson"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/lib/webhookid"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/providers"
)

// DatabaseSettings locate the database.
type DatabaseSettings struct {
	DatabaseURL string `type:"url" required:"" placeholder:"URL" help:"URL of inboxd's PostgreSQL database, such as postgres://user@host/database."`
}

// ArchiveSettings locate the archive, which stores messages after their retention period.
type ArchiveSettings struct {
	Archive string `type:"url" placeholder:"URL" help:"Archive to which messages are copied when their retention period ends: file:///folder or s3://bucket/prefix?endpoint=https://…&region=…. S3 needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY."`
}

// OpenArchive opens the archive. It returns nil if none is configured.
func (f *ArchiveSettings) OpenArchive() (*retention.Archive, error) {
	if f.Archive == "" {
		return nil, nil
	}
	a, err := retention.OpenArchive(f.Archive)
	if err != nil {
		return nil, fmt.Errorf("--archive: %w", err)
	}
	return a, nil
}

// SecretSettings provide the keys that encrypt secrets in the database.
type SecretSettings struct {
	SecretKeys     string `type:"value" placeholder:"ID:KEY,…" help:"Keys that encrypt secrets in the database. The first key encrypts; all keys decrypt. Without a key, secrets can't be stored. Generate one with inboxd secrets key. Prefer the environment variable to the flag."`
	SecretKeysFile string `placeholder:"F" help:"File with encryption keys, one per line, used in addition to --secret-keys. If the file is missing and --secret-keys is empty, inboxd serve creates it with a new key, unless encrypted secrets are already stored. Back it up: stored secrets can't be read without it."`

	awaited *seal.Keyring // nil unless an instance has started without the file
}

// keys returns the keys from the flag and from the file.
func (f *SecretSettings) keys() (*seal.Keyring, error) {
	if f.awaited != nil {
		return f.awaited, nil
	}
	text := f.SecretKeys
	if f.SecretKeysFile != "" {
		more, err := ReadKeys(f.SecretKeysFile)
		if missing := errors.Is(err, os.ErrNotExist); missing && f.SecretKeys == "" {
			return nil, fmt.Errorf("--secret-keys-file: %w; correct the path or restore the file, or if the key is lost, "+
				"make a new one as inboxd's user: %s", err, f.newKeyCommand())
		} else if err != nil && !missing {
			return nil, fmt.Errorf("--secret-keys-file: %w", err)
		}
		if _, err := seal.Parse(strings.Trim(more, ",")); err != nil {
			return nil, fmt.Errorf("--secret-keys-file: %s: %w; separate keys with commas or lines", f.SecretKeysFile, err)
		}
		text = strings.Trim(text+","+more, ",")
	}
	keys, err := seal.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("--secret-keys: %w", err)
	}
	return keys, nil
}

// hasKeys reports whether an encryption key is configured.
func (f *SecretSettings) hasKeys() bool { return f.SecretKeys != "" || f.SecretKeysFile != "" }

// Secrets returns the keys and the reference resolver to open the database with.
func (f *SecretSettings) Secrets() (postgres.Secrets, error) {
	keys, err := f.keys()
	if err != nil {
		return postgres.Secrets{}, err
	}
	return postgres.Secrets{Keys: keys, Lookup: lookupSecret}, nil
}

// MaxSecretFile is the maximum size of a secret file in bytes.
const MaxSecretFile = 16 << 10

// errServerEnvironment explains a missing variable to an operator who has set it in the shell of a command.
var errServerEnvironment = errors.New("in the environment of the inboxd server: the server reads it, not your " +
	"shell, so set it there and restart the server")

// lookupSecret resolves env:NAME or file:/path. It strips a file's trailing newline. Its errors name the reference,
// but never the value.
func lookupSecret(reference string) (inbox.Secret, error) {
	var text string
	if name, ok := strings.CutPrefix(reference, "env:"); ok {
		if strings.HasPrefix(name, "INBOXD_") {
			// A user who may register sources must not be able to use inboxd's own settings as secrets.
			return "", fmt.Errorf("the secret %s is not allowed, because INBOXD_ variables are inboxd's own settings", reference)
		}
		if text, ok = os.LookupEnv(name); !ok {
			return "", fmt.Errorf("the secret %s is not set %w", reference, errServerEnvironment)
		}
	} else {
		path := strings.TrimPrefix(reference, "file:")
		if !filepath.IsAbs(path) {
			return "", fmt.Errorf("the secret %s is not an absolute path", reference)
		}
		info, err := os.Stat(path)
		if err != nil {
			return "", fmt.Errorf("the secret %s can't be read: %w", reference, errors.Unwrap(err))
		}
		// Size 0 also excludes the kernel's virtual files, such as /proc/self/environ, which contains inboxd's settings.
		if !info.Mode().IsRegular() || info.Size() == 0 || info.Size() > MaxSecretFile {
			return "", fmt.Errorf("the secret %s is not a file of 1 to %d bytes", reference, MaxSecretFile)
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return "", fmt.Errorf("the secret %s can't be read: %w", reference, errors.Unwrap(err))
		}
		text = strings.TrimRight(string(saved.Text(content)), "\r\n")
	}
	if secret := inbox.Secret(text); !secret.Blank() {
		return secret, nil
	}
	return "", fmt.Errorf("the secret %s is empty", reference)
}

// CatalogSettings locate additional provider sheets.
type CatalogSettings struct {
	ProvidersDir string `placeholder:"DIR" help:"Directory with your own provider definitions (sheets), one YAML file per provider. A file overrides the built-in provider of the same name. All instances need the same files."`
}

// Catalog loads the built-in sheets and those in ProvidersDir.
func (f *CatalogSettings) Catalog() (*providers.Catalog, error) {
	return providers.Load(f.ProvidersDir)
}

// Settings are the gateway's settings. docs/settings.md is generated from their struct tags.
type Settings struct {
	SecretSettings
	Roles    []string `default:"ingest,processor,admin" placeholder:"ROLE,…" help:"Roles of this instance: ingest receives messages, processor delivers them, and admin serves the operators' API."`
	ReadOnly bool     `help:"Serve only the operators' API, and refuse all changes. Use it for an instance that connects to a PostgreSQL hot standby."`
	LogLevel string   `default:"info" enum:"debug,info,warn,error" placeholder:"LEVEL" help:"Minimum level of log messages: debug, info, warn or error."`
	Pprof    bool     `help:"Serve Go's runtime profiles at /debug/pprof/ on the operators' listener. They require a token with the role admin for all sources and handlers."`

	InstallationName string `placeholder:"NAME" help:"Name to put into each webhook-id, as in msg_NAME_123, so that parallel installations never share an id. Up to 32 lowercase letters, digits and hyphens. It is stored in the database, and can be set only once, before the first message. If empty, the stored name is used."`

	Listen       string `group:"Listeners" default:"127.0.0.1:8080" placeholder:"HOST:PORT" help:"Address of the public listener, which receives webhooks at /in/{source} and serves /healthz and /readyz."`
	AdminListen  string `group:"Listeners" default:"127.0.0.1:8081" placeholder:"HOST:PORT" help:"Address of the operators' listener, which serves the web console, /api/v1, /docs, /openapi.yaml, /metrics and health checks. /metrics requires a token unless the address is loopback and the request doesn't come through a proxy."`
	PublicURL    string `type:"url" group:"Listeners" placeholder:"URL" help:"Base URL that providers call, such as https://hooks.example.com/base. A source's URL is this URL followed by /in/{source}. Some providers sign it. inboxd never derives it from the Host or X-Forwarded-* headers."`
	AdminURL     string `type:"url" group:"Listeners" placeholder:"URL" help:"URL at which browsers reach the operators' listener, such as https://inboxd.example.com or https://ops.example.com/inboxd. With https, the console's session cookie is sent only over TLS."`
	TLSCert      string `group:"Listeners" placeholder:"FILE" help:"TLS certificate file for the public listener. Requires --tls-key."`
	TLSKey       string `group:"Listeners" placeholder:"FILE" help:"Private key file for --tls-cert."`
	AdminTLSCert string `group:"Listeners" placeholder:"FILE" help:"TLS certificate file for the operators' listener. Requires --admin-tls-key."`
	AdminTLSKey  string `group:"Listeners" placeholder:"FILE" help:"Private key file for --admin-tls-cert."`

	TrustedProxies []string `group:"Listeners" placeholder:"CIDR,…" help:"Networks of the proxies in front of the public listener. For requests from these networks, the client is the right-most address in X-Forwarded-For or Forwarded that is not a proxy. If both headers name a client, they must agree. Other senders' headers are ignored."`

	CatalogSettings `group:"Requests"`
	Connections     int           `group:"Requests" default:"16" help:"Size of the database connection pool for storing and delivering messages. The API, maintenance tasks and health checks use up to 12 more connections, or 6 if this is less than --flushers plus 6."`
	Flushers        int           `group:"Requests" default:"2" help:"Maximum number of concurrent transactions that store incoming messages. While one is running, the next starts only when at least as many messages are waiting."`
	BatchRows       int           `group:"Requests" default:"256" help:"Maximum number of incoming messages stored in one transaction."`
	BodyLimit       int64         `group:"Requests" default:"4194304" placeholder:"BYTES" help:"Maximum size of a request body. Larger bodies get a 413. A source's own limit, or a larger size that its provider is known to send, takes precedence."`
	IntakeBytes     int64         `group:"Requests" default:"67108864" placeholder:"BYTES" help:"Maximum total size of all requests that have not been answered yet. At the limit, stalled uploads are dropped, and a new request waits up to 2s before it gets a 503. An authentic batch whose messages need more than this size gets a 413, and is quarantined."`
	IntakeCount     int           `group:"Requests" default:"4096" help:"Maximum number of requests waiting to be stored. Further requests go to the spool, or get a 503."`
	CommitTimeout   time.Duration `group:"Requests" default:"5s" help:"How long a request waits for its database commit before it gets a 503. A source's --answer-deadline can shorten this, and so does --spool."`

	Spool        string `group:"Spool" type:"url" placeholder:"URL" help:"Where verified requests are stored while the database can't commit them: file:///folder or s3://bucket/prefix?endpoint=https://…&region=…. S3 needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. The files are encrypted with --secret-keys. If empty, such requests get a 503."`
	SpoolMaxSize string `group:"Spool" default:"10GiB" placeholder:"SIZE" help:"Size of the spool at which requests get a 503 again."`

	DrainDelay time.Duration `group:"Shutdown" default:"3s" help:"The minimum time for which the server keeps accepting requests after SIGTERM. /readyz already fails during this time, so that load balancers can react."`
	Drain      time.Duration `group:"Shutdown" default:"20s" help:"How long to wait for delivery attempts in flight after SIGTERM."`

	QuarantineCount int           `group:"Refused requests" default:"1000" help:"Maximum number of refused requests kept per source for inspection; 0 keeps none. These limits don't apply to acknowledged requests with a different body."`
	QuarantineBytes int64         `group:"Refused requests" default:"16777216" placeholder:"BYTES" help:"Maximum total size of the refused requests kept per source."`
	QuarantineAge   time.Duration `group:"Refused requests" default:"168h" help:"How long refused requests are kept for inspection."`
	RefusedRatio    float64       `group:"Refused requests" default:"0.2" help:"Fraction of a source's requests that must be refused to set the metric inboxd_source_refusing; 1 means all requests. If the refused requests are authentic, the source is also failing."`

	HeartbeatURL   string `group:"Monitoring" type:"url" placeholder:"URL" help:"URL that the leader calls every minute while inboxd works and its notices get through. A service such as Healthchecks.io raises the alarm when the calls stop."`
	CheckPublicURL bool   `group:"Monitoring" help:"Let the leader request --public-url every minute, to find a broken proxy, name or certificate."`

	TraceTrustedSources []string `group:"Tracing" placeholder:"SOURCE,…" help:"Sources whose senders are your own services. inboxd follows the sampling decision in their verified requests, and ignores that of all other requests. To turn tracing on, set OTEL_EXPORTER_OTLP_ENDPOINT."`

	OIDCSettings `group:"Sign-in with OpenID Connect"`

	ArchiveSettings `group:"Retention"`
	AuditDays       int `group:"Retention" default:"730" help:"Number of days to keep the audit log; 0 keeps it forever."`
	JobDays         int `group:"Retention" default:"90" help:"Number of days to keep finished bulk jobs; 0 keeps them forever."`

	EgressAllow []string `group:"Requests to handlers" placeholder:"CIDR|NAME,…" help:"Allow handlers only at these networks, IP addresses and host names, such as *.example.com. If empty, all destinations that are not denied are allowed."`
	EgressDeny  []string `group:"Requests to handlers" placeholder:"CIDR|NAME,…" help:"Networks and host names at which handlers are forbidden. The value private means loopback and all private networks. Link-local and cloud metadata addresses are forbidden as well. Takes precedence over --egress-allow."`
	EgressProxy string   `type:"url" group:"Requests to handlers" placeholder:"URL" help:"HTTP CONNECT proxy for requests to handlers: http:// or https://[user:password@]host:port. inboxd still resolves and checks host names itself. If the URL contains a password, prefer the environment variable."`

	EgressDirect []string `group:"Requests to handlers" placeholder:"CIDR|NAME,…" help:"Networks and host names that inboxd reaches without --egress-proxy, such as private or *.corp.example. --egress-allow and --egress-deny still apply. NO_PROXY is ignored."`

	SQSRoleEndpoints []string `name:"sqs-role-endpoints" group:"Requests to handlers" placeholder:"URL,…" help:"Endpoints that SQS sources and handlers with auth=role may use besides AWS's own host, such as a VPC endpoint. They receive requests that are signed with the machine's role."`

	CredentialRefs []string `group:"Requests to handlers" placeholder:"GLOB,…" help:"Files and environment variables that handlers' credentials may refer to, such as file:/run/secrets/handlers/* or env:HANDLER_*. If empty, no references are allowed. Anyone who can create a handler can read these values."`
	NetHTTP        bool     `name:"net-http" group:"Requests to handlers" help:"Use Go's standard HTTP client for http:// handlers too, instead of inboxd's own client, which uses less CPU. Try this if other programs can reach such a handler but inboxd can't."`
}

// Check validates the settings, and returns all errors together.
func (f *Settings) Check() error {
	var errs []error
	wrong := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if len(f.Roles) == 0 {
		wrong("--roles is empty: give at least one of ingest, processor, admin")
	}
	for _, role := range f.Roles {
		if !slices.Contains([]string{"ingest", "processor", "admin"}, role) {
			wrong("--roles: %q is not one of ingest, processor, admin", role)
		}
	}
	for flag, address := range map[string]string{"listen": f.Listen, "admin-listen": f.AdminListen} {
		if _, _, err := net.SplitHostPort(address); err != nil {
			wrong("--%s: %q is not host:port", flag, address)
		}
	}
	if f.InstallationName != "" {
		if err := webhookid.CheckName(f.InstallationName); err != nil {
			wrong("--installation-name: %q is not a valid name: %w", f.InstallationName, err)
		}
	}
	if f.PublicURL != "" {
		if err := inbox.CheckPublicURL(f.PublicURL); err != nil {
			wrong("--public-url: %w", err)
		}
	}
	if f.AdminURL != "" {
		if err := checkAdminURL(f.AdminURL); err != nil {
			errs = append(errs, err)
		}
	}
	if err := f.OIDCSettings.check(f.AdminURL); err != nil {
		errs = append(errs, err)
	}
	if _, err := f.trustedProxies(); err != nil {
		errs = append(errs, err)
	}
	for _, name := range f.TraceTrustedSources {
		if !inbox.IsName(name) {
			wrong("--trace-trusted-sources: %q is not the name of a source; patterns are not supported", name)
		}
	}
	if (f.TLSCert == "") != (f.TLSKey == "") {
		wrong("--tls-cert and --tls-key must be set together")
	}
	if (f.AdminTLSCert == "") != (f.AdminTLSKey == "") {
		wrong("--admin-tls-cert and --admin-tls-key must be set together")
	}
	for flag, n := range map[string]int64{
		"connections": int64(f.Connections), "flushers": int64(f.Flushers), "batch-rows": int64(f.BatchRows),
		"body-limit": f.BodyLimit, "intake-bytes": f.IntakeBytes, "intake-count": int64(f.IntakeCount),
		"commit-timeout": int64(f.CommitTimeout), "drain": int64(f.Drain),
		"quarantine-bytes": f.QuarantineBytes, "quarantine-age": int64(f.QuarantineAge),
	} {
		if n <= 0 {
			wrong("--%s must be more than zero", flag)
		}
	}
	if f.Connections == 1 {
		wrong("--connections must be at least 2")
	}
	const defaultBodyLimit = 4 << 20
	// An operator who has set only --intake-bytes must be able to start. It then limits the bodies too.
	if f.IntakeBytes < f.BodyLimit && f.BodyLimit != defaultBodyLimit {
		wrong("--intake-bytes must be at least --body-limit")
	}
	if f.RefusedRatio <= 0 || f.RefusedRatio > 1 {
		wrong("--refused-ratio must be above 0 and at most 1")
	}
	if u, err := url.Parse(f.HeartbeatURL); f.HeartbeatURL != "" &&
		(err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "") {
		wrong("--heartbeat-url must be an http or https URL")
	}
	if f.CheckPublicURL && f.PublicURL == "" {
		wrong("--check-public-url needs --public-url")
	}
	if f.QuarantineCount < 0 {
		wrong("--quarantine-count must not be negative; 0 keeps nothing")
	}
	if f.AuditDays < 0 || f.JobDays < 0 {
		wrong("--audit-days and --job-days must not be negative; 0 means forever")
	}
	if f.DrainDelay < 0 {
		wrong("--drain-delay must not be negative")
	}
	if _, err := f.Secrets(); err != nil {
		errs = append(errs, err)
	}
	if _, err := f.OpenArchive(); err != nil {
		errs = append(errs, err)
	}
	if err := f.checkSpool(); err != nil {
		errs = append(errs, err)
	}
	for _, endpoint := range f.SQSRoleEndpoints {
		if _, err := sqsurl.ParseEndpoint(endpoint); err != nil {
			errs = append(errs, fmt.Errorf("--sqs-role-endpoints %w", err))
		}
	}
	if _, err := f.egress(); err != nil {
		errs = append(errs, err)
	}
	slices.SortFunc(errs, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return errors.Join(errs...)
}

func (f *Settings) trustedProxies() ([]netip.Prefix, error) {
	proxies := make([]netip.Prefix, len(f.TrustedProxies))
	for i, text := range f.TrustedProxies {
		var err error
		if proxies[i], err = network.Parse(text); err != nil {
			return nil, fmt.Errorf("--trusted-proxies: %w", err)
		}
	}
	return proxies, nil
}

// MinConnections is the number of connections that an instance needs at full speed, in addition to one per flusher. It
// needs one each for claiming, reading messages, refreshing the snapshot and LISTEN, and two for recording results.
const MinConnections = poolshare.FullSpeed

// Secrets is like SecretSettings.Secrets, and also resolves the references that CredentialRefs allows.
func (f *Settings) Secrets() (postgres.Secrets, error) {
	secrets, err := f.SecretSettings.Secrets()
	errs := []error{err}
	for _, glob := range f.CredentialRefs {
		if !inbox.Secret(glob).Reference() {
			errs = append(errs, fmt.Errorf("--credential-refs: %q is neither env:NAME nor file:/path", glob))
		}
	}
	secrets.LookupCredential = func(reference string) (inbox.Secret, error) {
		if !referenceAllowed(f.CredentialRefs, reference) {
			return "", fmt.Errorf("the credential %s is not allowed by --credential-refs", reference)
		}
		return lookupSecret(reference)
	}
	return secrets, errors.Join(errs...)
}

// referenceAllowed reports whether a glob matches the reference. It rejects unclean paths, which could escape a
// directory.
func referenceAllowed(globs []string, reference string) bool {
	if file, ok := strings.CutPrefix(reference, "file:"); ok && filepath.Clean(file) != file {
		return false
	}
	return slices.ContainsFunc(globs, func(glob string) bool { return inbox.Match(glob, reference) })
}

// egress returns the policy for outgoing connections to handlers.
func (f *Settings) egress() (policy egress.Policy, err error) {
	var errs []error
	if policy.Allow, err = egress.ParseRules(f.EgressAllow); err != nil {
		errs = append(errs, fmt.Errorf("--egress-allow: %w", err))
	}
	if policy.Deny, err = egress.ParseRules(f.EgressDeny); err != nil {
		errs = append(errs, fmt.Errorf("--egress-deny: %w", err))
	}
	if policy.Direct, err = egress.ParseRules(f.EgressDirect); err != nil {
		errs = append(errs, fmt.Errorf("--egress-direct: %w", err))
	}
	if f.EgressProxy != "" {
		if policy.Proxy, err = egress.ParseProxy(f.EgressProxy); err != nil {
			errs = append(errs, fmt.Errorf("--egress-proxy: %w", err))
		}
	}
	return policy, errors.Join(errs...)
}

// Logger returns a logger that writes to w at the configured level.
func (f *Settings) Logger(w io.Writer) zerolog.Logger {
	level, err := zerolog.ParseLevel(f.LogLevel)
	if err != nil {
		level = zerolog.InfoLevel
	}
	return zerolog.New(zerolog.SyncWriter(safejson.Escaping(w))).Level(level).With().Timestamp().Logger()
}

// newOwner returns a unique name for this instance. The name shows the host and the process ID.
func newOwner() string {
	var random [4]byte
	_, _ = rand.Read(random[:])
	return fmt.Sprintf("%s-%d-%s", Hostname(), os.Getpid(), hex.EncodeToString(random[:]))
}

// Hostname returns this machine's name. Instances register their public listeners under it.
func Hostname() string {
	if host, err := os.Hostname(); err == nil {
		return host
	}
	return "unknown"
}
