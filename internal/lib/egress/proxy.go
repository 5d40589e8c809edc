package egress

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"
)

// ProxyError reports that the proxy didn't open a connection.
type ProxyError struct {
	Status int   // the proxy's response to CONNECT; 0 if there was none
	Err    error // why the request to the proxy failed; nil if it responded
}

// Error describes the failure. It contains no part of the proxy's URL except its address.
func (e *ProxyError) Error() string {
	if e.Err != nil {
		return "the proxy can't be used: " + e.Err.Error()
	}
	return fmt.Sprintf("the proxy answered %d", e.Status)
}

// Unwrap returns the cause of a failed request to the proxy.
func (e *ProxyError) Unwrap() error { return e.Err }

// ParseProxy reads a proxy's URL: http or https, with a host and no path or query. Its errors don't quote the text,
// which may contain a password.
func ParseProxy(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Hostname() == "" ||
		strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "" {
		return nil, errors.New("it must be http://host:port or https://host:port, with user:password@ before the host if " +
			"the proxy requires them")
	}
	return u, nil
}

// dialProxy resolves the host and connects to the first allowed address that works.
func (d *Dialer) dialProxy(ctx context.Context, network, host, port string, named bool) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	resolver := d.policy.Resolver
	if resolver == nil {
		resolver = net.DefaultResolver
	}
	addrs, err := resolver.LookupNetIP(ctx, strings.Replace(network, "tcp", "ip", 1), host)
	if err != nil {
		return nil, err
	}
	var first error
	for _, addr := range addrs {
		err := d.checkAddr(addr, named)
		if err == nil {
			var conn net.Conn
			if conn, err = d.connect(ctx, addr.Unmap(), port); err == nil {
				return conn, nil
			}
		}
		// The failure of an allowed address is more useful than the refusal of another address.
		if first == nil || errors.Is(first, ErrDenied) {
			first = err
		}
	}
	return nil, first
}

// connect returns a tunnel through the proxy, RFC 9110 section 9.3.6, unless the address is exempt from it.
func (d *Dialer) connect(ctx context.Context, addr netip.Addr, addrPort string) (_ net.Conn, err error) {
	address := net.JoinHostPort(addr.String(), addrPort)
	if d.policy.Direct.has(addr) {
		return d.dial(&d.dialer, ctx, "tcp", address)
	}
	proxy := d.policy.Proxy
	port := proxy.Port()
	if port == "" {
		port = map[string]string{"http": "80", "https": "443"}[proxy.Scheme]
	}
	conn, err := d.dial(&d.dialer, ctx, "tcp", net.JoinHostPort(proxy.Hostname(), port))
	if err != nil {
		return nil, &ProxyError{Err: err}
	}
	// The exchange below takes no context, so interrupt it with a deadline.
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	defer func() {
		if !stop() && err == nil {
			err = &ProxyError{Err: context.Cause(ctx)}
		}
		if err != nil {
			_ = conn.Close()
		}
	}()
	if proxy.Scheme == "https" {
		encrypted := tls.Client(conn, &tls.Config{
			ServerName: proxy.Hostname(), RootCAs: d.policy.ProxyRoots, MinVersion: tls.VersionTLS12,
		})
		if err := encrypted.HandshakeContext(ctx); err != nil {
			return nil, &ProxyError{Err: err}
		}
		conn = encrypted
	}
	request := bytes.NewBufferString("CONNECT " + address + " HTTP/1.1\r\nHost: " + address + "\r\n")
	if user := proxy.User; user != nil {
		password, _ := user.Password()
		request.WriteString("Proxy-Authorization: Basic " +
			base64.StdEncoding.EncodeToString([]byte(user.Username()+":"+password)) + "\r\n")
	}
	request.WriteString("\r\n")
	if _, err := conn.Write(request.Bytes()); err != nil {
		return nil, &ProxyError{Err: err}
	}
	reader := bufio.NewReader(io.LimitReader(conn, proxyAnswerLimit))
	//nolint:bodyclose // it is the tunnel, or goes with the connection
	answer, err := http.ReadResponse(reader, &http.Request{Method: http.MethodConnect})
	if err != nil {
		// Drop the error, because it may quote the response.
		return nil, &ProxyError{Err: errors.New("its response to CONNECT is incomplete or not HTTP")}
	}
	if answer.StatusCode < 200 || answer.StatusCode > 299 {
		return nil, &ProxyError{Status: answer.StatusCode}
	}
	if reader.Buffered() > 0 {
		// In HTTP and TLS, the client sends first.
		return nil, &ProxyError{Err: errors.New("it sent unexpected data after its response to CONNECT")}
	}
	return conn, nil
}

// proxyAnswerLimit is the size limit of a proxy's response to CONNECT, in bytes.
const proxyAnswerLimit = 16 << 10
