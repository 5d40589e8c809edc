// Package cli has what all commands share: their streams, the flags for the API and the database, stored logins,
// prompts, exit statuses and the formatting of output.
//
// The commands are in the packages below it, and root assembles them. A command is a struct whose fields are its flags,
// as the library kong reads them. So an exported field that is not a flag needs the tag kong:"-".
package cli
