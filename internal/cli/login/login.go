package login

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"net/url"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/charmbracelet/x/term"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/lib/profile"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

// Command is `inboxd login`.
type Command struct {
	URL       string `arg:"" type:"url" help:"URL of inboxd's API or web console, such as https://inboxd.example.com."`
	Name      string `name:"profile" env:"-" placeholder:"NAME" help:"Name of the profile. Without this flag, the profile is named after the host and becomes the default."`
	Token     string `type:"value" placeholder:"TOKEN" help:"API token to store. Without a token, login prompts for it or reads it from standard input."`
	TokenFile string `placeholder:"F" help:"File that contains the token; - reads standard input."`

	CAFile string   `name:"ca-file" placeholder:"F" help:"PEM file with the certificate of a private CA that has signed the server's certificate. The profile keeps a copy."`
	Header []string `sep:"none" placeholder:"'NAME: VALUE'" help:"Header that a proxy in front of the API needs. The profile keeps it. @FILE reads one header per line, which keeps a secret off the command line. The flag can be repeated."`
}

// loginTimeout limits the request that checks the token.
const loginTimeout = 30 * time.Second

// Run checks the token at the API, and stores the profile.
func (cmd *Command) Run(ctx context.Context, c *cli.IO) error {
	api, err := parseAPIURL(cmd.URL)
	if err == nil && cmd.Name != "" {
		err = profile.CheckName(cmd.Name)
	}
	if err != nil {
		return cli.UsageError{Err: err}
	}
	store := profile.UserStore()
	p := profile.Profile{Name: cmd.Name, URL: api.String()}
	if p.Name == "" {
		p.Name = profileName(store, api)
	}
	if api.Scheme == "http" && !isLoopback(api.Hostname()) {
		fmt.Fprintln(c.Err, "warning: the URL doesn't use https, so the token is sent unencrypted")
	}
	previous, _ := store.Load(p.Name)
	if profile.SameURL(previous.URL, p.URL) {
		p.CA = previous.CA
		p.Headers = previous.Headers
	}
	kept := (p.CA != "" && cmd.CAFile == "") || (p.Headers != nil && cmd.Header == nil)
	if err := cmp.Or(cmd.readCA(&p), cmd.readHeaders(&p)); err != nil {
		return cli.UsageError{Err: err}
	}
	if p.Token, err = cmd.readToken(ctx, c, p.URL); err != nil {
		return err
	}
	identity, err := identify(ctx, p)
	if err != nil {
		return withLoginHint(err)
	}
	if err := store.Save(p); err != nil {
		return err
	}
	if cmd.Name == "" || len(store.Names()) == 1 {
		if err := store.SetDefault(p.Name); err != nil {
			return err
		}
	}
	fmt.Fprintf(c.Out, "Signed in to %s as %s, with the role %s.\n",
		p.URL, cli.Untrusted(identity.Name), cli.Untrusted(identity.Role))
	if identity.ExpiresAt != nil {
		fmt.Fprintf(c.Out, "The token expires at %s.\n", cli.Stamp(*identity.ExpiresAt))
	}
	fmt.Fprintf(c.Out, "Stored profile %s in %s.\n", p.Name, store.Path(p.Name))
	if kept {
		fmt.Fprintln(c.Out, "It keeps its CA or headers. To remove them, run inboxd logout and sign in again.")
	}
	if previous.URL != "" && !profile.SameURL(previous.URL, p.URL) {
		fmt.Fprintf(c.Out, "It replaces the profile for %s.\n", previous.URL)
	}
	if store.Default() == p.Name {
		fmt.Fprintln(c.Out, "It is the default profile.")
	} else {
		fmt.Fprintf(c.Out, "Select it with --profile %s, or make it the default: inboxd profiles use %[1]s\n", p.Name)
	}
	c.WarnOfLoginVariables()
	return nil
}

// maxLoginFile limits the files of --ca-file and --header. It has room for a whole bundle of CAs.
const maxLoginFile = 1 << 20

func readLoginFile(flag, path string) ([]byte, error) {
	text, err := cli.ReadInput(path, maxLoginFile)
	if err == nil && len(text) > maxLoginFile {
		err = fmt.Errorf("the file is larger than %d MiB", maxLoginFile>>20)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	return saved.Text(text), nil
}

// readCA copies only the certificates, because the file may also contain a private key.
func (cmd *Command) readCA(p *profile.Profile) error {
	if cmd.CAFile == "" {
		return nil
	}
	text, err := readLoginFile("--ca-file", cmd.CAFile)
	if err != nil {
		return err
	}
	p.CA = ""
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if _, err := x509.ParseCertificate(block.Bytes); err == nil {
			p.CA += string(pem.EncodeToMemory(block))
		}
	}
	if p.CA == "" {
		return fmt.Errorf("--ca-file: %s has no certificate in PEM format", cmd.CAFile)
	}
	return nil
}

func (cmd *Command) readHeaders(p *profile.Profile) (err error) {
	if cmd.Header == nil {
		return nil
	}
	var lines []string
	for _, given := range cmd.Header {
		path, isFile := strings.CutPrefix(given, "@")
		if !isFile {
			lines = append(lines, given)
			continue
		}
		text, err := readLoginFile("--header", path)
		if err != nil {
			return err
		}
		lines = append(lines, strings.FieldsFunc(string(text), func(r rune) bool { return r == '\r' || r == '\n' })...)
	}
	if p.Headers, err = cli.ParseHeaders(lines); err != nil {
		return err
	}
	switch {
	case p.Headers["Authorization"] != nil:
		return errors.New("--header can't set Authorization, which carries inboxd's token. Many proxies also accept " +
			"Proxy-Authorization or a header of their own")
	case p.Headers["Host"] != nil:
		return errors.New("--header can't set Host. Put the name in the URL")
	}
	return nil
}

// withLoginHint names the flag that may get a request through to the API.
func withLoginHint(err error) error {
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); ok {
		return fmt.Errorf("%w\nIf the server's certificate is from a private CA, name the CA with --ca-file", err)
	}
	if _, ok := errors.AsType[*cli.WrongServerError](err); ok {
		return fmt.Errorf("%w\nIf a proxy in front of the API needs a header, add it with --header", err)
	}
	return err
}

// identify asks the API for the name and the role of a profile's token.
func identify(ctx context.Context, p profile.Profile) (client.Identity, error) {
	flags := cli.RemoteFlags{API: p.URL, Login: &cli.StoredLogin{Profile: p}, Token: p.Token}
	api, err := flags.Connect()
	if err != nil {
		return client.Identity{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	return client.Read[client.Identity](api.GetSession(ctx))
}

// pagePath matches the end of a URL that was copied from the console, the API or its reference.
var pagePath = regexp.MustCompile(`/(console|api/v1)(/.*)?$|/docs/?$|/+$`)

// parseAPIURL returns the API's base URL. Without a scheme, it uses http for this machine and https for all others.
func parseAPIURL(text string) (*url.URL, error) {
	schemeless := !strings.Contains(text, "://")
	if schemeless {
		text = "https://" + text
	}
	u, err := url.Parse(text)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Hostname() == "" || u.User != nil {
		// The text isn't quoted, because it may contain a password.
		return nil, errors.New("URL must be an http or https URL without a user, such as https://inboxd.example.com")
	}
	if schemeless && isLoopback(u.Hostname()) {
		u.Scheme = "http"
	}
	return &url.URL{Scheme: u.Scheme, Host: u.Host, Path: pagePath.ReplaceAllString(u.Path, "")}, nil
}

func isLoopback(host string) bool {
	address, err := netip.ParseAddr(host)
	return strings.EqualFold(host, "localhost") || (err == nil && address.IsLoopback())
}

var notInName = regexp.MustCompile(`[^a-z0-9.]+`)

// profileName returns the name of the only profile that has the URL, or else a name that is derived from the URL.
func profileName(store profile.Store, api *url.URL) string {
	found := cli.ProfilesAt(store, func(url string) bool { return profile.SameURL(url, api.String()) })
	if len(found) == 1 {
		return found[0].Name
	}
	name := strings.Trim(notInName.ReplaceAllString(strings.ToLower(api.Host+api.Path), "-"), "-.")
	return name[:min(len(name), 100)]
}

// maxTokenFile is far more than the length of a token.
const maxTokenFile = 4096

func (cmd *Command) readToken(ctx context.Context, c *cli.IO, api string) (string, error) {
	text := []byte(cmd.Token)
	err := error(nil)
	switch {
	case cmd.TokenFile != "":
		text, err = cli.ReadInput(cmd.TokenFile, maxTokenFile)
	case cmd.Token != "":
	case !term.IsTerminal(os.Stdin.Fd()):
		text, err = cli.ReadInput("-", maxTokenFile)
	case os.Getenv("CI") == "":
		text, err = cli.PromptHidden(ctx, c.Err, "Token for "+api+" (input is hidden): ")
	}
	if err != nil {
		return "", fmt.Errorf("read the token: %w", err)
	}
	token := saved.Unquoted(string(saved.Text(text)))
	if token == "" || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return "", cli.UsageError{Err: errors.New("expected one token at the prompt, on standard input, " +
			"in --token-file or in INBOXD_TOKEN. " +
			"An admin creates tokens in the console, or with inboxd tokens create")}
	}
	return token, nil
}

// LogoutCommand is `inboxd logout`.
type LogoutCommand struct {
	Name string `name:"profile" placeholder:"NAME" help:"Profile to delete instead of the default profile."`
}

// Run deletes the profile.
func (cmd *LogoutCommand) Run(c *cli.IO) error {
	store := profile.UserStore()
	name := cmd.Name
	if name == "" {
		name = store.Default()
		if name == "" {
			return cli.UsageError{Err: errors.New("there is no default profile; name a profile with --profile")}
		}
	}
	if err := store.Delete(name); err != nil {
		return cli.WithProfileHint(err, store, name)
	}
	_, err := fmt.Fprintf(c.Out, "Deleted profile %s. Its token stays valid until an admin revokes it.\n", name)
	return err
}

// ProfilesCommand is `inboxd profiles`.
type ProfilesCommand struct {
	List profilesList `cmd:"" help:"List the stored profiles. Their tokens are not shown."`
	Use  profilesUse  `cmd:"" help:"Make a profile the default."`
}

type profilesList struct{ cli.PrintFlags }

func (cmd *profilesList) Run(c *cli.IO) error {
	type row struct {
		Name    string `json:"name"`
		URL     string `json:"url"`
		Default bool   `json:"default"`
	}
	store := profile.UserStore()
	found := cli.List[row]{Items: []row{}}
	for _, name := range store.Names() {
		p, err := store.Load(name)
		if err != nil {
			fmt.Fprintln(c.Err, "warning:", err)
		}
		found.Items = append(found.Items, row{name, p.URL, name == store.Default()})
	}
	if dev, ok := profile.FindDev("."); ok {
		fmt.Fprintf(c.Err, "In this folder, commands without --profile use inboxd dev at %s.\n", dev.URL)
	}
	return cmd.Show(c, found, func(w io.Writer) {
		fmt.Fprintln(w, "NAME\tURL\tDEFAULT")
		for _, p := range found.Items {
			fmt.Fprintf(w, "%s\t%s\t%s\n", p.Name, cli.Untrusted(p.URL),
				map[bool]string{true: "yes", false: "-"}[p.Default])
		}
	})
}

type profilesUse struct {
	Profile string `arg:"" obvious:"" help:"Name of the profile."`
}

func (cmd *profilesUse) Run(c *cli.IO) error {
	store := profile.UserStore()
	if err := store.SetDefault(cmd.Profile); err != nil {
		return cli.WithProfileHint(err, store, cmd.Profile)
	}
	_, err := fmt.Fprintf(c.Out, "The default profile is now %s.\n", cmd.Profile)
	return err
}
