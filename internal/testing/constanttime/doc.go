// Package constanttime has the test that secrets are compared in constant time, which no result of a comparison shows.
package constanttime
