package bench

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/inboxd/inboxd/providers"
)

// sheetLookupKeys matches that key of a sheet, with its list.
var sheetLookupKeys = regexp.MustCompile(`(?m)^ *lookup_keys:.*\n( +(- "|#).*\n)*`)

// writeBareSheet creates a folder with Stripe's sheet, less its lookup keys. No setting turns those off, and a bare
// source must have none. A run that measures them gives them to its source.
func writeBareSheet() (folder string, _ error) {
	text, err := providers.SheetText("stripe")
	if err != nil {
		return "", err
	}
	if folder, err = os.MkdirTemp("", "inboxd-bench-sheets-"); err != nil {
		return "", fmt.Errorf("create a folder for the sheet: %w", err)
	}
	bare := sheetLookupKeys.ReplaceAll(text, nil)
	if err := os.WriteFile(filepath.Join(folder, "stripe.yaml"), bare, 0o600); err != nil {
		return "", errors.Join(fmt.Errorf("write the sheet: %w", err), os.RemoveAll(folder))
	}
	return folder, nil
}
