package program

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/inboxd/inboxd/internal/cli"
)

// runProcess runs the command of this process. A signal or a closed output cancels the command instead of killing the
// process, so that dev and bench can stop their PostgreSQL server.
func runProcess(functions map[string]HandlerFunc) int {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // nohup ignores it
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	defer stop()
	// With this, a write to a closed pipe returns EPIPE. The signal itself can't cancel: sockets raise it too.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	return Run(ctx, os.Args[1:], watchPipe(os.Stdout, cancel), watchPipe(os.Stderr, cancel), functions)
}

// watchPipe returns a writer that calls cancel once the file's reader is gone. A terminal is returned as it is,
// because commands recognise it by its type.
func watchPipe(file *os.File, cancel context.CancelCauseFunc) io.Writer {
	if cli.IsTerminal(file) {
		return file
	}
	return watchedPipe{file, cancel}
}

type watchedPipe struct {
	file   *os.File
	cancel context.CancelCauseFunc
}

func (p watchedPipe) Write(text []byte) (int, error) {
	n, err := p.file.Write(text)
	if errors.Is(err, syscall.EPIPE) {
		p.cancel(err)
	}
	return n, err
}
