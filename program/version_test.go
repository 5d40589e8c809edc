package program

import (
	"runtime/debug"
	"testing"
)

func TestVersionIn(t *testing.T) {
	own, others := "github.com/inboxd/inboxd", "example.com/books"
	for _, test := range []struct {
		how  string
		info debug.BuildInfo
		want string
	}{
		{"go install of a release", debug.BuildInfo{Main: debug.Module{Path: own, Version: "v0.1.0"}}, "0.1.0"},
		{"a clone without its history", debug.BuildInfo{Main: debug.Module{Path: own, Version: "(devel)"}}, "(devel)"},
		{"a program with it inside", debug.BuildInfo{
			Main: debug.Module{Path: others, Version: "v7.0.0"}, Deps: []*debug.Module{{Path: own, Version: "v0.1.0"}},
		}, "0.1.0"},
		{"a program with a fork inside", debug.BuildInfo{
			Main: debug.Module{Path: others, Version: "v7.0.0"},
			Deps: []*debug.Module{{
				Path: own, Version: "v0.1.0", Replace: &debug.Module{Path: "example.com/fork", Version: "v0.1.1"},
			}},
		}, "0.1.1"},
		{"a program with a folder inside", debug.BuildInfo{
			Main: debug.Module{Path: others, Version: "v7.0.0"},
			Deps: []*debug.Module{{Path: own, Version: "v0.1.0", Replace: &debug.Module{Path: "../inboxd"}}},
		}, "(devel)"},
	} {
		if got := versionIn(&test.info); got != test.want {
			t.Errorf("%s: %s, want %s", test.how, got, test.want)
		}
	}
}

func TestVersionCommand(t *testing.T) {
	t.Parallel()
	if _, out, _ := run(t, "version"); out != "inboxd "+buildVersion()+"\n" {
		t.Errorf("inboxd version prints %q, want the version %s", out, buildVersion())
	}
}
