// Package client is a Go client for the operators' API. Its types and request methods are generated from openapi.yaml.
package client

//go:generate go run -modfile=../tools/go.mod github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen -config oapi-codegen.yaml ../openapi.yaml
