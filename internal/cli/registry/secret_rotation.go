package registry

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/messages"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

// sourceSecretsCommand manages the secrets of a source.
type sourceSecretsCommand struct {
	List   sourceSecretsList   `cmd:"" help:"List the IDs of a source's secrets. The values are not shown."`
	Add    sourceSecretsAdd    `cmd:"" help:"Add a secret to a source. Its other secrets stay valid."`
	Rotate sourceSecretsRotate `cmd:"" help:"Replace a source's secrets with a new one. The old secrets stay valid for the period in --overlap. An additional secret, given as NAME=SECRET, is replaced on its own."`
	Retire sourceSecretsRetire `cmd:"" help:"Stop accepting one of a source's secrets immediately."`
}

// handlerSecretsCommand manages the secrets that sign deliveries to a handler.
type handlerSecretsCommand struct {
	List   handlerSecretsList   `cmd:"" help:"List the IDs of a handler's signing secrets. The values are not shown."`
	Rotate handlerSecretsRotate `cmd:"" help:"Replace a handler's signing secret. A generated secret is printed only once. For the period in --overlap, deliveries carry both the old and the new signature."`
	Retire handlerSecretsRetire `cmd:"" help:"Stop signing with one of a handler's secrets immediately."`
}

func secretTable(w io.Writer, secrets []client.Secret) {
	hasNames := slices.ContainsFunc(secrets, func(s client.Secret) bool { return s.Name != nil })
	if hasNames {
		fmt.Fprint(w, "NAME\t")
	}
	fmt.Fprintln(w, "ID\tKIND\tADDED\tVALID UNTIL")
	for _, s := range secrets {
		until := "-"
		if s.NotAfter != nil {
			until = cli.Stamp(*s.NotAfter)
		}
		if s.Name != nil {
			fmt.Fprintf(w, "%s\t", *s.Name)
		} else if hasNames {
			fmt.Fprint(w, "-\t")
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", s.ID, s.Kind, cli.Stamp(s.AddedAt), until)
	}
}

// secretInput has the flags that pass one secret to a command.
type secretInput struct {
	SecretFile string `xor:"secret" placeholder:"F" help:"File that contains the secret; - reads standard input."`
	SecretRef  string `xor:"secret" placeholder:"REF" help:"Store a reference instead of the secret: env:NAME or file:/path. Each inboxd instance resolves it on its own machine."`
}

// read returns nil if no secret was given.
func (f *secretInput) read() (*string, error) {
	var files, references []string
	if f.SecretFile != "" {
		files = []string{f.SecretFile}
	}
	if f.SecretRef != "" {
		references = []string{f.SecretRef}
	}
	secrets, err := cli.ReadSecrets(files, references)
	if err != nil || len(secrets) == 0 {
		return nil, err
	}
	return &secrets[0], nil
}

var errNoSecret = errors.New("give the secret with --secret-file or --secret-ref")

// secretListCommand is the base of commands that print the current list of secrets.
type secretListCommand struct {
	cli.RemoteFlags
	Name string `arg:""`
}

func (cmd *secretListCommand) run(c *cli.IO, call func(api *client.Client) (*http.Response, error)) error {
	api, err := cmd.ConnectForSecrets(c)
	if err != nil {
		return err
	}
	now, err := client.Read[client.SecretList](call(api))
	if err != nil {
		return err
	}
	c.WarnAboutSecrets(now.Items...)
	defer printWarnings(c, now.Warnings)
	return cmd.Show(c, now, func(w io.Writer) { secretTable(w, now.Items) })
}

type sourceSecretsList struct{ secretListCommand }

func (cmd *sourceSecretsList) Run(ctx context.Context, c *cli.IO) error {
	return cmd.run(c, func(api *client.Client) (*http.Response, error) { return api.ListSourceSecrets(ctx, cmd.Name) })
}

type sourceSecretsAdd struct {
	cli.RemoteFlags
	secretInput
	Name   string  `arg:""`
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
}

func (cmd *sourceSecretsAdd) Run(ctx context.Context, c *cli.IO) error {
	api, err := cmd.ConnectForSecrets(c)
	if err != nil {
		return err
	}
	secret, err := cmd.read()
	if err == nil && secret == nil {
		err = errNoSecret
	}
	if err != nil {
		return err
	}
	added, err := client.Read[client.Secret](api.AddSourceSecret(ctx, cmd.Name, client.NewSecret{
		Secret: secret, Reason: cmd.Reason,
	}))
	if err != nil {
		return err
	}
	c.WarnAboutSecrets(added)
	defer messages.HintAcceptable(ctx, c, api, cmd.Name)
	return cmd.Show(c, added, func(w io.Writer) { secretTable(w, []client.Secret{added}) })
}

type sourceSecretsRotate struct {
	secretListCommand
	secretInput
	Overlap *string `placeholder:"D" help:"How long the old secrets stay valid. The default is 24h."`
	Reason  *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
}

func (cmd *sourceSecretsRotate) Run(ctx context.Context, c *cli.IO) error {
	secret, err := cmd.read()
	if err == nil && secret == nil {
		err = errNoSecret
	}
	if err != nil {
		return err
	}
	err = cmd.run(c, func(api *client.Client) (*http.Response, error) {
		return api.RotateSourceSecret(ctx, cmd.Name, client.SecretRotation{
			Secret: secret, Overlap: cmd.Overlap, Reason: cmd.Reason,
		})
	})
	if err != nil {
		return err
	}
	api, err := cmd.Connect()
	if err == nil {
		messages.HintAcceptable(ctx, c, api, cmd.Name)
	}
	return err
}

// retireSecret is a command that names a secret by its id.
type retireSecret struct {
	cli.RemoteFlags
	Name string `arg:""`
	ID   string `arg:"" help:"ID of the secret, as the secrets list command shows it."`
}

type sourceSecretsRetire struct{ retireSecret }

func (cmd *sourceSecretsRetire) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	if _, err := client.Read[struct{}](api.RetireSourceSecret(ctx, cmd.Name, cmd.ID)); err != nil {
		return err
	}
	for _, name := range signingBacklogs(ctx, api, cmd.Name) {
		fmt.Fprintf(c.Err, "The handler %s has unfinished deliveries from the source. They are now signed with its "+
			"remaining secret, so the app must have that one.\n", name)
	}
	return nil
}

type handlerSecretsList struct{ secretListCommand }

func (cmd *handlerSecretsList) Run(ctx context.Context, c *cli.IO) error {
	return cmd.run(c, func(api *client.Client) (*http.Response, error) { return api.ListHandlerSecrets(ctx, cmd.Name) })
}

type handlerSecretsRotate struct {
	cli.RemoteFlags
	secretInput
	Name    string  `arg:""`
	Overlap *string `placeholder:"D" help:"How long deliveries are still signed with the old secrets too. The default is 24h."`
	Reason  *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
}

func (cmd *handlerSecretsRotate) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	secret, err := cmd.read()
	if err != nil {
		return err
	}
	rotated, err := client.Read[client.RotatedSecret](api.RotateHandlerSecret(ctx, cmd.Name,
		client.HandlerSecretRotation{Secret: secret, Overlap: cmd.Overlap, Reason: cmd.Reason}))
	if err != nil {
		return err
	}
	return cmd.Show(c, rotated, func(w io.Writer) {
		secretTable(w, rotated.Items)
		if rotated.Secret != nil {
			fmt.Fprintf(w, "\nNew signing secret (shown only once): %s\n", *rotated.Secret)
		}
	})
}

type handlerSecretsRetire struct{ retireSecret }

func (cmd *handlerSecretsRetire) Run(ctx context.Context, api *client.Client) error {
	_, err := client.Read[struct{}](api.RetireHandlerSecret(ctx, cmd.Name, cmd.ID))
	return err
}

// maxCredentialsFile is the maximum size of a credentials file, which may contain certificates.
const maxCredentialsFile = 256 << 10

// readCredentials reads credentials in the API's JSON format. It returns nil if file is empty.
func readCredentials(file string) (*client.Credentials, error) {
	if file == "" {
		return nil, nil
	}
	text, err := cli.ReadInput(file, maxCredentialsFile)
	if err != nil {
		return nil, fmt.Errorf("read the credentials: %w", err)
	}
	decoder := json.NewDecoder(bytes.NewReader(saved.Text(text)))
	decoder.DisallowUnknownFields()
	var credentials client.Credentials
	if err := decoder.Decode(&credentials); err != nil {
		// The decoder's error is omitted, because it may quote a secret.
		return nil, fmt.Errorf("%s must be a JSON object with only these fields: headers, bearer, basic, oauth2, tls", file)
	}
	return &credentials, nil
}
