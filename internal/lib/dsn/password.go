package dsn

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

// Password returns the password that is valid now. It is safe for concurrent use, and its errors contain no password.
type Password func(ctx context.Context) (string, error)

type passwordKey struct{}

// WithPassword returns a context in which inboxd's own database is opened with the password. It is set where every
// command passes, so none of the many places that open the database can forget it.
func WithPassword(ctx context.Context, password Password) context.Context {
	return context.WithValue(ctx, passwordKey{}, password)
}

// PasswordOf returns what WithPassword has stored, or nil.
func PasswordOf(ctx context.Context) Password {
	password, _ := ctx.Value(passwordKey{}).(Password)
	return password
}

const (
	maxPassword    = 64 << 10 // in bytes; access tokens have several KiB
	commandTimeout = 30 * time.Second
	// commandReuse is how long a command's result is used. The connections of a start share one run, and the command
	// doesn't run for each attempt while the database is down.
	commandReuse = 2 * time.Second
)

// PasswordFile reads the password from a file each time. Errors refer to it as setting.
func PasswordFile(setting, path string) Password {
	return func(context.Context) (string, error) {
		var content limitedBuffer
		file, err := os.Open(path)
		if err == nil {
			_, err = io.Copy(&content, file)
			_ = file.Close()
		}
		if failed, ok := errors.AsType[*fs.PathError](err); ok { // the path could be a password, given by mistake
			return "", dberr.New(fmt.Sprintf("%s can't be read: %v", setting, failed.Err))
		}
		return content.password(setting)
	}
}

// PasswordCommand takes the password from the output of a shell command. Errors refer to it as setting.
func PasswordCommand(setting, command string) Password {
	var (
		turn     = make(chan struct{}, 1) // a lock that guards the variables below
		password string
		failure  error
		finished time.Time
	)
	return func(ctx context.Context) (string, error) {
		select {
		case turn <- struct{}{}:
			defer func() { <-turn }()
		case <-ctx.Done():
			return "", ctx.Err()
		}
		if time.Since(finished) >= commandReuse {
			password, failure = runCommand(ctx, setting, command)
			if ctx.Err() == nil { // one caller's cancellation is no result for the others
				finished = time.Now()
			}
		}
		return password, failure
	}
}

// runCommand discards the command's standard error, which could contain the password.
func runCommand(ctx context.Context, setting, command string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	var output limitedBuffer
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", command)
	cmd.Stdout = &output
	// A timeout must also end the programs that the shell has started.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second // the command may leave an agent running that keeps its output open
	switch err := cmd.Run(); {
	case err == nil, output.exceeded, errors.Is(err, exec.ErrWaitDelay):
		return output.password(setting)
	case ctx.Err() != nil:
		return "", dberr.New(setting + " did not finish in time: check that it needs no input")
	default:
		return "", dberr.New(fmt.Sprintf("%s failed (%v): run it as inboxd's user to see its message", setting, err))
	}
}

// limitedBuffer collects up to maxPassword bytes.
type limitedBuffer struct {
	content  []byte
	exceeded bool
}

func (b *limitedBuffer) Write(p []byte) (int, error) {
	b.exceeded = len(b.content)+len(p) > maxPassword
	if b.exceeded {
		return 0, io.ErrShortWrite
	}
	b.content = append(b.content, p...)
	return len(p), nil
}

// password returns the content as text, without its line ending.
func (b *limitedBuffer) password(setting string) (string, error) {
	text := strings.TrimRight(string(saved.Text(b.content)), "\r\n")
	problem := ""
	switch {
	case b.exceeded:
		problem = fmt.Sprintf("more than %d KiB", maxPassword>>10)
	case text == "":
		problem = "no password"
	case strings.ContainsAny(text, "\n\x00"):
		problem = "several lines, or a NUL byte"
	default:
		return text, nil
	}
	return "", dberr.New(setting + " gives " + problem + ": it must give the password and nothing else")
}
