// Package api serves the operators' JSON API for sources, handlers, messages and deliveries. openapi.yaml defines the
// API. The routes and the request and response structs in gen.go are generated from that file.
package api

//go:generate go run -modfile=../tools/go.mod github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen -config oapi-codegen.yaml ../openapi.yaml
