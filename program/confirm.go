package program

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"

	"github.com/mattn/go-isatty"

	"github.com/inboxd/inboxd/client"
)

// keyboard returns standard input if the session is interactive, and nil otherwise. It also checks the variable CI,
// because some CI systems give their jobs an unattended terminal.
func keyboard(stdout, stderr io.Writer) io.Reader {
	for _, stream := range []any{os.Stdin, stdout, stderr} {
		// Not isTerminal: /dev/null is a character device, too.
		if file, ok := stream.(*os.File); !ok || !isatty.IsTerminal(file.Fd()) {
			return nil
		}
	}
	if os.Getenv("CI") != "" {
		return nil
	}
	return os.Stdin
}

// connectForSecrets is like connect, for commands that send a source's secrets. In an interactive session, the client
// asks for confirmation if a value doesn't look like a secret, such as a placeholder. It never prompts a script.
func (f *remoteFlags) connectForSecrets(c *commandIO) (*client.Client, error) {
	api, err := f.connect()
	if c.keyboard == nil {
		c.keyboard = keyboard(c.out, c.err)
	}
	if err == nil && c.keyboard != nil && !f.JSON {
		api.Client = &confirmingClient{next: api.Client, commandIO: c}
	}
	return api, err
}

// confirmingClient asks the API for strict validation. If only strict validation rejects a request, the client prompts
// the user, and on confirmation repeats the request without it.
type confirmingClient struct {
	next      client.HttpRequestDoer
	commandIO *commandIO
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
		d.commandIO.warn(field.Field + " " + field.Detail)
	}
	if !d.commandIO.confirm(request.Context(), "Use it anyway, such as for a test?") {
		return response, nil
	}
	if request.Body, err = request.GetBody(); err != nil {
		return nil, err
	}
	d.commandIO.confirmed = true
	return d.next.Do(request)
}

// confirm asks a yes/no question. End of input and an interrupt count as no.
func (c *commandIO) confirm(ctx context.Context, question string) bool {
	answer := strings.ToLower(c.ask(ctx, question+" [y/N] "))
	return answer == "y" || answer == "yes"
}

// ask returns the line that the user types, or "" after an interrupt.
func (c *commandIO) ask(ctx context.Context, prompt string) string {
	fmt.Fprint(c.err, prompt)
	typed := make(chan string, 1)
	go func() { // a read from a terminal can't be cancelled; it ends with the process
		line, _ := bufio.NewReader(c.keyboard).ReadString('\n')
		typed <- strings.TrimSpace(line)
	}()
	select {
	case answer := <-typed:
		return answer
	case <-ctx.Done():
		return ""
	}
}

// warn prints a warning from the API, unless the user has just confirmed it.
func (c *commandIO) warn(text string) {
	if !c.confirmed {
		fmt.Fprintf(c.err, "warning: %s\n", pasteable(text))
	}
}

func (c *commandIO) warnAboutSecrets(secrets ...client.Secret) {
	for _, s := range secrets {
		if s.Warning != nil {
			c.warn("the secret " + s.ID + " " + *s.Warning)
		}
	}
}
