package server

import (
	"strings"
	"testing"
)

func TestDevHidesThePassword(t *testing.T) {
	t.Parallel()
	const at = "postgres://u:s3cret@db/app"
	if shown := (&DevCommand{DatabaseURL: at}).shownURL(at); strings.Contains(shown, "s3cret") {
		t.Errorf("dev prints %s", shown)
	}
}
