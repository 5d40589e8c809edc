package gateway

// Texts used to contain the help texts that struct tags referred to. It is empty, so passing it to kong has no effect.
//
// Deprecated: The help texts are in the struct tags.
var Texts = map[string]string{}
