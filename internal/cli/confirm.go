package cli

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"

	"github.com/charmbracelet/x/term"
	"github.com/mattn/go-isatty"

	"github.com/inboxd/inboxd/client"
)

// Keyboard returns standard input if the session is interactive, and nil otherwise. It also checks the variable CI,
// because some CI systems give their jobs an unattended terminal.
func Keyboard(stdout, stderr io.Writer) io.Reader {
	for _, stream := range []any{os.Stdin, stdout, stderr} {
		// Not IsTerminal: /dev/null is a character device, too.
		if file, ok := stream.(*os.File); !ok || !isatty.IsTerminal(file.Fd()) {
			return nil
		}
	}
	if os.Getenv("CI") != "" {
		return nil
	}
	return os.Stdin
}

// ConnectForSecrets is like Connect, for commands that send a source's secrets. In an interactive session, the client
// asks for confirmation if a value doesn't look like a secret, such as a placeholder. It never prompts a script.
func (f *RemoteFlags) ConnectForSecrets(c *IO) (*client.Client, error) {
	api, err := f.Connect()
	if c.Keyboard == nil {
		c.Keyboard = Keyboard(c.Out, c.Err)
	}
	if err == nil && c.Keyboard != nil && !f.JSON {
		api.Client = &confirmingClient{next: api.Client, commandIO: c}
	}
	return api, err
}

// confirmingClient asks the API for strict validation. If only strict validation rejects a request, the client prompts
// the user, and on confirmation repeats the request without it.
type confirmingClient struct {
	next      client.HttpRequestDoer
	commandIO *IO
}

func (d *confirmingClient) Do(request *http.Request) (*http.Response, error) {
	if request.GetBody == nil {
		return d.next.Do(request)
	}
	strict := request.Clone(request.Context())
	strict.Header.Set("Prefer", "handling=strict")
	response, err := d.next.Do(strict)
	if err != nil || response.StatusCode != http.StatusUnprocessableEntity {
		return response, err
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, 1<<20))
	_ = response.Body.Close()
	if err != nil {
		return nil, fmt.Errorf("read the response: %w", err)
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	var problem client.Problem
	confirmable := json.Unmarshal(body, &problem) == nil && problem.Confirmable != nil && *problem.Confirmable
	if !confirmable {
		return response, nil
	}
	for _, field := range problem.Errors {
		d.commandIO.Warn(field.Field + " " + field.Detail)
	}
	if !d.commandIO.Confirm(request.Context(), "Use it anyway, such as for a test?") {
		return response, nil
	}
	if request.Body, err = request.GetBody(); err != nil {
		return nil, err
	}
	d.commandIO.confirmed = true
	return d.next.Do(request)
}

// Confirm asks a yes/no question. End of input and an interrupt count as no.
func (c *IO) Confirm(ctx context.Context, question string) bool {
	answer := strings.ToLower(c.Ask(ctx, question+" [y/N] "))
	return answer == "y" || answer == "yes"
}

// Ask returns the line that the user types, or "" after an interrupt.
func (c *IO) Ask(ctx context.Context, prompt string) string {
	fmt.Fprint(c.Err, prompt)
	typed := make(chan string, 1)
	go func() { // a read from a terminal can't be cancelled; it ends with the process
		line, _ := bufio.NewReader(c.Keyboard).ReadString('\n')
		typed <- strings.TrimSpace(line)
	}()
	select {
	case answer := <-typed:
		return answer
	case <-ctx.Done():
		return ""
	}
}

// Warn prints a warning from the API, unless the user has just confirmed it.
func (c *IO) Warn(text string) {
	if !c.confirmed {
		fmt.Fprintf(c.Err, "warning: %s\n", Pasteable(text))
	}
}

// WarnAboutSecrets prints the API's warnings about these secrets.
func (c *IO) WarnAboutSecrets(secrets ...client.Secret) {
	for _, s := range secrets {
		if s.Warning != nil {
			c.Warn("the secret " + s.ID + " " + *s.Warning)
		}
	}
}

// PromptHidden reads a line from the terminal without echoing it.
func PromptHidden(ctx context.Context, stderr io.Writer, prompt string) ([]byte, error) {
	state, err := term.GetState(os.Stdin.Fd())
	if err != nil {
		return nil, err
	}
	fmt.Fprint(stderr, prompt)
	defer fmt.Fprintln(stderr)
	type answer struct {
		line []byte
		err  error
	}
	typed := make(chan answer, 1)
	go func() { // a read from a terminal can't be cancelled; it ends with the process
		line, err := term.ReadPassword(os.Stdin.Fd())
		typed <- answer{line, err}
	}()
	select {
	case a := <-typed:
		return a.line, a.err
	case <-ctx.Done():
		return nil, errors.Join(ctx.Err(), term.Restore(os.Stdin.Fd(), state)) // turn the echo on again
	}
}
