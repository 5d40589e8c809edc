package gateway

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const certificateEvery = 2 * time.Second

// certificate is a listener's TLS certificate, which follows its files. It compares their contents, because times and
// sizes can miss a swapped link.
type certificate struct {
	certFile, keyFile string
	log               zerolog.Logger

	current atomic.Pointer[tls.Certificate]
	chain   []byte // the content of certFile that current was made from
}

// loadTLS loads a certificate, and adds the task that renews it. Without one it returns nil, which means plain HTTP.
func (g *Gateway) loadTLS(task, certFile, keyFile string) (*tls.Config, error) {
	if certFile == "" {
		return nil, nil
	}
	c := &certificate{certFile: certFile, keyFile: keyFile, log: g.cfg.Log}
	if err := c.load(); err != nil {
		return nil, fmt.Errorf("load the certificate %s and its key: %w", certFile, err)
	}
	if info, err := os.Stat(certFile); err == nil && info.Mode().IsRegular() { // a pipe can be read only once
		g.tasks = append(g.tasks, periodic.Task{Name: task, Every: certificateEvery, Do: c.renew})
	}
	return &tls.Config{
		MinVersion:     tls.VersionTLS12,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.current.Load(), nil },
	}, nil
}

func (c *certificate) renew(context.Context) error {
	if err := c.load(); err != nil {
		return fmt.Errorf("the previous certificate stays in use, because %s or its key is unusable: %w", c.certFile, err)
	}
	return nil
}

func (c *certificate) load() error {
	isRenewal := c.current.Load() != nil
	chain, err := os.ReadFile(c.certFile)
	if err != nil || (isRenewal && bytes.Equal(chain, c.chain)) {
		return err
	}
	key, err := os.ReadFile(c.keyFile)
	if err != nil {
		return err
	}
	pair, err := tls.X509KeyPair(chain, key)
	if err != nil {
		return err
	}
	if isRenewal {
		switch leaf, err := x509.ParseCertificate(pair.Certificate[0]); {
		case err != nil, bytes.Count(chain, []byte("-----BEGIN CERT")) > len(pair.Certificate):
			return errors.New("the chain is incomplete") // X509KeyPair skips a half-written issuer
		case time.Now().Before(leaf.NotBefore), time.Now().After(leaf.NotAfter):
			return errors.New("the certificate has expired or isn't valid yet")
		}
		c.log.Info().Str("file", c.certFile).Msg("a changed TLS certificate was loaded")
	}
	c.chain = chain
	c.current.Store(&pair)
	return nil
}
