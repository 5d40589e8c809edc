package program

import (
	"fmt"
	"io"

	"github.com/inboxd/inboxd/client"
)

// printSheetWarnings prints how a source's messages can be forged or missed.
func printSheetWarnings(w io.Writer, source client.Source) {
	for _, warning := range source.Warnings {
		fmt.Fprintf(w, "\nWarning: %s\n", pasteable(warning))
	}
}
