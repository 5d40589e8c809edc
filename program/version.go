package program

import (
	"runtime/debug"
	"strings"
)

// version is set by the release build. A binary from "go install" reports its module version instead.
var version = ""

func buildVersion() string {
	if version != "" {
		return strings.TrimPrefix(version, "v")
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		return versionIn(info)
	}
	return unknownVersion
}

const unknownVersion = "(devel)"

// versionIn returns inboxd's module version, whether inboxd is the main module or a dependency.
func versionIn(info *debug.BuildInfo) string {
	const module = "github.com/inboxd/inboxd"
	for _, m := range append([]*debug.Module{&info.Main}, info.Deps...) {
		for m.Path == module && m.Replace != nil {
			m = &debug.Module{Path: module, Version: m.Replace.Version}
		}
		if m.Path == module && m.Version != "" {
			return strings.TrimPrefix(m.Version, "v")
		}
	}
	return unknownVersion
}
