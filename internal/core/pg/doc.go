// Package pg contains what the SQL of package postgres and of the features has in common: the interfaces of
// connections, the conversion of errors and arguments, and the writing of audit entries. It opens no connection.
package pg
