package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/http/httpguts"

	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

// ReadSecrets returns the secrets in the files (- is standard input), followed by the references. Secrets are never
// passed as arguments, because other users of the machine can see those.
func ReadSecrets(files, references []string) ([]string, error) {
	var secrets []string
	for _, file := range files {
		text, err := ReadInput(file, gateway.MaxSecretFile)
		if err != nil {
			return nil, fmt.Errorf("read the secret: %w", err)
		}
		secret := strings.TrimRight(string(saved.Text(text)), "\r\n")
		if secret == "" || len(bytes.TrimRight(text, "\r\n")) > gateway.MaxSecretFile {
			return nil, fmt.Errorf("the secret in %s is empty or longer than %d bytes", file, gateway.MaxSecretFile)
		}
		if !utf8.ValidString(secret) || strings.Contains(secret, "\x00") {
			return nil, fmt.Errorf("%s is not UTF-8 text: save it as UTF-8, with only the secret in it", file)
		}
		secrets = append(secrets, secret)
	}
	for _, reference := range references {
		if !strings.HasPrefix(reference, "env:") && !strings.HasPrefix(reference, "file:") {
			return nil, errors.New("--secret-ref must begin with env: or file:; " +
				"give the secret itself with --secret-file")
		}
		secrets = append(secrets, reference)
	}
	return secrets, nil
}

// ReadSecret returns the secret in a file, or nil if file is empty.
func ReadSecret(file string) (*string, error) {
	if file == "" {
		return nil, nil
	}
	secrets, err := ReadSecrets([]string{file}, nil)
	if err != nil {
		return nil, err
	}
	return &secrets[0], nil
}

// ReadInput reads at most limit+1 bytes, so that the caller can detect an oversized file. - is standard input.
func ReadInput(file string, limit int64) ([]byte, error) {
	if file == "-" {
		return io.ReadAll(io.LimitReader(os.Stdin, limit+1))
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, limit+1))
}

// ParseHeaders parses the values of --header. Its error doesn't quote them, because they may be secrets.
func ParseHeaders(lines []string) (http.Header, error) {
	header := http.Header{}
	for _, line := range lines {
		name, value, ok := strings.Cut(line, ":")
		if !ok || !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
			return nil, errors.New("--header must have the form 'Name: value'")
		}
		header.Add(name, strings.TrimSpace(value))
	}
	return header, nil
}
