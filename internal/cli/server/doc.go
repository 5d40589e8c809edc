// Package server has the commands that run an instance, or that work directly on its database, spool or archive.
package server
