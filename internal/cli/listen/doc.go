// Package listen implements inboxd listen. A poller fetches events into a queue, a sender posts them to a local
// service, and the output shows the attempts as lines or on a screen.
package listen
