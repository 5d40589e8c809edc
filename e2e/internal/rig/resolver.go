package rig

import (
	"context"
	"net"
)

// withoutNameServer returns a resolver that knows only the machine's hosts file. So a test can give an instance a name
// such as hooks.example.com, and neither a query nor a request leaves the machine.
func withoutNameServer() *net.Resolver {
	return &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		client, server := net.Pipe()
		go answerNoSuchName(server)
		return client, nil
	}}
}

// answerNoSuchName sends a query back as its own response, with the code for an unknown name (RFC 1035, 4.1.1).
func answerNoSuchName(conn net.Conn) {
	defer conn.Close()
	const flags = 4 // after the length and the id
	const response, recursionAvailable, nameError = 0x80, 0x80, 3
	message := make([]byte, 1024)
	if n, err := conn.Read(message); err == nil {
		message[flags] |= response
		message[flags+1] = recursionAvailable | nameError
		_, _ = conn.Write(message[:n])
	}
}
