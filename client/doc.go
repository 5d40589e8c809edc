// Package client is a Go client for the operators' API. Its types and request methods are generated from openapi.yaml.
package client

//go:generate sh ../tools/generate-from-openapi
