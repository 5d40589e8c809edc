package apply

import (
	"errors"
	"io"

	"github.com/inboxd/inboxd"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/lib/configfile"
	"github.com/inboxd/inboxd/outbox"
	"github.com/inboxd/inboxd/receiver"
)

// SchemaCommand is `inboxd schema`.
type SchemaCommand struct {
	Of    string `arg:"" enum:"files,outbox,receiver" default:"files" help:"One of files, outbox and receiver."`
	MySQL bool   `name:"mysql" help:"Print the SQL for MySQL and MariaDB instead of PostgreSQL."`
}

// Validate refuses --mysql for the JSON Schema.
func (cmd *SchemaCommand) Validate() error {
	if cmd.MySQL && cmd.Of == "files" {
		return errors.New("--mysql needs the argument outbox or receiver")
	}
	return nil
}

var serviceTables = map[SchemaCommand]string{
	{Of: "outbox"}: outbox.Schema, {Of: "outbox", MySQL: true}: outbox.SchemaMySQL,
	{Of: "receiver"}: receiver.Schema, {Of: "receiver", MySQL: true}: receiver.SchemaMySQL,
}

// Run prints the schema.
func (cmd *SchemaCommand) Run(c *cli.IO) error {
	if sql, ok := serviceTables[*cmd]; ok {
		_, err := io.WriteString(c.Out, sql)
		return err
	}
	schema, err := configfile.Schema(inboxd.OpenAPI, "ApplyRequest", fileFields...)
	if err != nil {
		return err
	}
	schema["title"] = "Sources and handlers for inboxd apply"
	return (&cli.PrintFlags{JSON: true}).Show(c, schema, nil)
}
