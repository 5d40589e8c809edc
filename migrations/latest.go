package migrations

import (
	"io/fs"
	"strconv"
	"strings"
)

// Latest returns the number of the last migration, which is the newest schema that this build knows.
func Latest() (latest int64) {
	names, _ := fs.Glob(FS, "*.sql") // only a malformed pattern fails
	for _, name := range names {
		number, _, _ := strings.Cut(name, "_")
		if n, err := strconv.ParseInt(number, 10, 64); err == nil {
			latest = max(latest, n)
		}
	}
	return latest
}
