package inbox

import (
	"strconv"
	"strings"
)

// Reference returns the text by which a filter selects one source or handler, such as books~7. A name alone passes to
// the next source or handler that takes it.
func Reference(name string, id int64) string { return name + "~" + strconv.FormatInt(id, 10) }

// ParseReference splits the result of Reference. It returns any other text as the name, with the id 0.
func ParseReference(text string) (name string, id int64) {
	name, number, _ := strings.Cut(text, "~")
	id, err := strconv.ParseInt(number, 10, 64)
	if err != nil || id <= 0 {
		return text, 0
	}
	return name, id
}
