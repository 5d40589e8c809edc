package inbox

// TestEvent describes an event that inboxd signs as its provider would, and then ingests.
type TestEvent struct {
	MessageType string // the type of the sample; "" selects the sheet's default
	Body        []byte // replaces the sheet's sample, unless it is nil
	Forge       bool   // sign with a wrong key
}
