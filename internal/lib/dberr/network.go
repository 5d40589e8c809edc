package dberr

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"database/sql/driver"
	"errors"
	"io"
	"net"
	"strings"
	"syscall"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"
)

// words are the engine-specific terms in sentences about the network.
type words struct{ server, ca, verifyCA string }

var (
	postgresWords = words{"PostgreSQL", "sslrootcert", "sslmode=verify-ca"}
	mysqlWords    = words{"MySQL or MariaDB", "ssl-ca", "ssl-mode=VERIFY_CA"}
)

// connectFailure explains why a connection failed. pgx joins the errors of all hosts, each with and without TLS, so
// the most informative cause is checked first. pgx's own errors have no types, so their texts are matched.
func connectFailure(err error, w words) string {
	if text := certificateFailure(err, w); text != "" {
		return text
	}
	says := func(part string) bool { return strings.Contains(err.Error(), part) }
	checkPort := "check that the URL has the host and port of " + w.server
	switch {
	case errors.Is(err, context.Canceled):
		return "the attempt to connect was canceled"
	case says("ValidateConnect failed"):
		return "no host matches target_session_attrs: check which server is the primary"
	case says("channel binding"), says("require_auth check"), says("sslcertmode check"):
		return "the server does not authenticate as channel_binding, require_auth or sslcertmode demands: change the " +
			"server's method, or remove the parameter"
	case errors.Is(err, mysql.ErrCleartextPassword):
		return "the server asks for the password in clear text: turn TLS on, and add allowCleartextPasswords=true " +
			"to the URL"
	case errors.Is(err, mysql.ErrUnknownPlugin), errors.Is(err, mysql.ErrOldPassword),
		errors.Is(err, mysql.ErrNativePassword), says("failed GSS auth"):
		return "the server asks for an authentication method that is not supported: give the user a plain password"
	case errors.Is(err, mysql.ErrNoTLS):
		return "the URL requires TLS, which the server does not offer: turn TLS on at the server"
	case says("remote error: tls"):
		return "the server refuses the TLS handshake: check the client's certificate, and that it offers TLS 1.2 or newer"
	}
	if dial := dialError(err); dial != nil {
		return "no connection: " + dialFailure(dial)
	}
	switch {
	case timedOut(err):
		return "the server did not answer the handshake in time: " + checkPort + ", and that the server is not overloaded"
	case says("server refused TLS") && !says("receive") && !says("startup message"):
		return "the URL requires TLS, which the server does not offer: turn TLS on at the server, and " + checkPort
	case broke(err):
		return "the server closed the connection during the handshake: " + checkPort + ", and that the server is running"
	}
	return "the server does not answer as " + w.server + " does: " + checkPort
}

func certificateFailure(err error, w words) string {
	if _, ok := errors.AsType[x509.HostnameError](err); ok {
		return "the server's certificate is not for the host in the URL: use the name in the " +
			"certificate, or " + w.verifyCA +
			" to verify only the authority"
	}
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	if isInvalid && invalid.Reason == x509.Expired {
		return "the server's certificate has expired or is not valid yet: renew it, or correct this machine's clock"
	}
	_, unknown := errors.AsType[x509.UnknownAuthorityError](err)
	if _, failed := errors.AsType[*tls.CertificateVerificationError](err); failed || unknown || isInvalid {
		return "the server's certificate is not trusted: name a file with its authority as " + w.ca + " in the URL"
	}
	return ""
}

// dialError returns the error of a lookup or a dial, if there is one.
func dialError(err error) error {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return op
	}
	if lookup, ok := errors.AsType[*net.DNSError](err); ok {
		return lookup
	}
	if strings.Contains(err.Error(), "dial error") { // pgx drops the cause of a timeout
		return err
	}
	return nil
}

func dialFailure(err error) string {
	lookup, isLookup := errors.AsType[*net.DNSError](err)
	switch {
	case isLookup && lookup.IsNotFound:
		return "the host name does not exist in DNS: check the host in the URL"
	case isLookup:
		return "the DNS lookup of the host failed: check the host in the URL, and this machine's resolver"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused: check that the server is running, and the host and port in the URL"
	case errors.Is(err, syscall.ENOENT), errors.Is(err, syscall.ENOTDIR):
		return "the server's Unix socket does not exist: check that the server is running, and the host or socket " +
			"in the URL"
	case errors.Is(err, syscall.EACCES), errors.Is(err, syscall.EPERM):
		return "permission denied: check the rights on its Unix socket, or the local firewall"
	case errors.Is(err, syscall.ENETUNREACH), errors.Is(err, syscall.EHOSTUNREACH):
		return "there is no route to the host: check the network, and whether the host has only an IPv6 address"
	case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.ENFILE):
		return "this process has too many open files: raise its limit"
	case timedOut(err):
		return "the host did not answer in time: check the host and port in the URL, and any firewall or IP allowlist"
	}
	return "the host can't be reached: check the host and port in the URL"
}

// Address returns the IP address and port, or the socket, that could not be dialed. It is "" for other errors.
func Address(err error) string {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" && op.Addr != nil {
		return op.Addr.String()
	}
	return ""
}

// connectionFailure explains the failure of an open connection. It returns "" for other errors.
func connectionFailure(err error) string {
	switch {
	case errors.Is(err, context.Canceled):
		return ""
	case timedOut(err):
		return "the server did not answer in time: check the server's load, long locks, and the network"
	case errors.Is(err, mysql.ErrPktTooLarge):
		return "a statement is larger than maxAllowedPacket: raise that parameter in the URL"
	case broke(err):
		return "the connection was lost: check whether the server restarted, and the network"
	}
	return ""
}

func timedOut(err error) bool {
	e, ok := errors.AsType[net.Error](err)
	return (ok && e.Timeout()) || errors.Is(err, context.DeadlineExceeded)
}

func broke(err error) bool {
	_, failed := errors.AsType[*net.OpError](err)
	return failed || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, driver.ErrBadConn) ||
		errors.Is(err, mysql.ErrInvalidConn) || errors.Is(err, pgconn.ErrConnClosed)
}
