package api

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
)

// maxValues limits the values in a request's JSON. A value can have two bytes, and needs hundreds while it is checked.
// A valid request of maxBody bytes has fewer.
const maxValues = 200_000

// checkValueCount refuses a body with more than maxValues. Invalid JSON is reported when it is decoded.
func checkValueCount(body []byte) error {
	if len(body) <= 2*maxValues {
		return nil
	}

	decoder := jsontext.NewDecoder(bytes.NewBuffer(body),
		jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	for values := 0; values <= maxValues; {
		parent, position := decoder.StackIndex(decoder.StackDepth())
		isName := parent == '{' && position%2 == 0

		token, err := decoder.ReadToken()
		if err != nil {
			return nil //nolint:nilerr // see above
		}
		if !isName && token.Kind() != ']' {
			values++
		}
	}
	return &apiError{kind: ProblemTooLarge, detail: fmt.Sprintf("A request can have at most %d JSON values.", maxValues)}
}
