// Package api serves the operators' JSON API for sources, handlers, messages and deliveries. openapi.yaml defines the
// API. The routes and the request and response structs in gen.go are generated from that file.
//
// Begin with server.go, which has the middleware that every request passes. authenticator.go identifies the caller,
// permissions.go and scope.go decide what its token allows, request_checks.go and validate.go check the request, and
// problem.go turns errors into responses. store.go declares what the API needs of the database.
//
// An operation is a method in the file of its subject, and its comment names the route, such as "GET /messages". The
// package validation has the rules for sources and handlers. The files apply*.go apply or check a configuration file,
// and the files *_restrictions.go say what a limited token may not set.
//
// It is a part of the server, and promises nothing to other programs. They use the package client.
package api

//go:generate sh ../tools/generate-from-openapi
