package gateway

import (
	"strings"
	"testing"

	"github.com/rs/zerolog"
)

func TestTemporaryFolders(t *testing.T) {
	t.Parallel()
	for url, want := range map[string]int{
		"file:///var/tmp/inboxd/spool": 2, "file:///tmp": 2, "file:///tmpfiles": 0, "file:///var/lib/inboxd/spool": 0, "": 0,
	} {
		var log strings.Builder
		g := &Gateway{cfg: newConfig(t, "")}
		g.cfg.Log, g.cfg.Settings.Spool, g.cfg.Settings.Archive = zerolog.New(&log), url, url
		g.logFolderWarnings()
		if strings.Count(log.String(), "temporary folder") != want {
			t.Errorf("%q: want %d warnings in %q", url, want, log.String())
		}
	}
}
