package dbobjects

import (
	"io"
	"io/fs"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/grants"
)

// ClosedMigrations returns the migrations, each with a last statement that revokes what default privileges gave anon
// and authenticated on its new objects. The statement runs in the migration's transaction, so these roles never have
// access, even if a later migration fails. Older objects keep their privileges, because a program may depend on them.
func (in *Inventory) ClosedMigrations() fs.FS { return closedMigrations{in} }

type closedMigrations struct{ inventory *Inventory }

func (m closedMigrations) Open(name string) (fs.File, error) {
	var created []string
	for _, o := range m.inventory.objects {
		if o.created == versionOf(name) {
			created = append(created, o.name)
		}
	}
	file, err := m.inventory.files.Open(name)
	if err != nil || len(created) == 0 {
		return file, err
	}
	last := "\n-- +goose StatementBegin\n" + grants.RevokeFromAPI(created) + "\n-- +goose StatementEnd\n"
	return extendedFile{file, io.MultiReader(file, strings.NewReader(last))}, nil
}

type extendedFile struct {
	fs.File
	text io.Reader
}

func (f extendedFile) Read(p []byte) (int, error) { return f.text.Read(p) }
