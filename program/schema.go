package program

import (
	"errors"
	"io"

	"github.com/inboxd/inboxd"
	"github.com/inboxd/inboxd/internal/lib/configfile"
	"github.com/inboxd/inboxd/outbox"
	"github.com/inboxd/inboxd/receiver"
)

type schemaCommand struct {
	Of    string `arg:"" enum:"files,outbox,receiver" default:"files" help:"One of files, outbox and receiver."`
	MySQL bool   `name:"mysql" help:"Print the SQL for MySQL and MariaDB instead of PostgreSQL."`
}

// Validate refuses --mysql for the JSON Schema.
func (cmd *schemaCommand) Validate() error {
	if cmd.MySQL && cmd.Of == "files" {
		return errors.New("--mysql needs the argument outbox or receiver")
	}
	return nil
}

var serviceTables = map[schemaCommand]string{
	{Of: "outbox"}: outbox.Schema, {Of: "outbox", MySQL: true}: outbox.SchemaMySQL,
	{Of: "receiver"}: receiver.Schema, {Of: "receiver", MySQL: true}: receiver.SchemaMySQL,
}

func (cmd *schemaCommand) Run(c *commandIO) error {
	if sql, ok := serviceTables[*cmd]; ok {
		_, err := io.WriteString(c.out, sql)
		return err
	}
	schema, err := configfile.Schema(inboxd.OpenAPI, "ApplyRequest", fileFields...)
	if err != nil {
		return err
	}
	schema["title"] = "Sources and handlers for inboxd apply"
	return (&printFlags{JSON: true}).show(c, schema, nil)
}
