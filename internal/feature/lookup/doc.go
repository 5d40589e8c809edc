// Package lookup reads the values of sources' lookup keys from messages, and indexes the messages that were stored
// before a source got its keys.
//
// The statement that stores a message also stores its values. Package browse finds messages by them.
package lookup
