// Package setup implements inboxd setup, which prepares a machine for production and writes its settings file.
package setup
