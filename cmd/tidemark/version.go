package main

import (
	"cmp"
	_ "embed"
	"runtime/debug"
	"strings"
)

// versionFile has the version of the product. `make dist` and `make release` read the same file, and a test in
// testbed/repo/lint holds the SDKs, the chart and the manual to it.
//
//go:embed VERSION
var versionFile string

// commit is set by the linker in the builds of package recipe.
var commit string

// ownVersion returns the version of the product. If the build knows its commit, that follows as build metadata, as in
// 1.2.3+1a2b3c4, so that operators can tell two builds of one version apart.
func ownVersion() string {
	version := strings.TrimSpace(versionFile)
	built := commit
	if info, ok := debug.ReadBuildInfo(); ok {
		built = cmp.Or(built, recordedCommit(info.Settings))
	}
	if built == "" {
		return version
	}
	return version + "+" + built
}

// recordedCommit returns the commit that `go build` records in a clone, in the form of package recipe.
func recordedCommit(settings []debug.BuildSetting) string {
	var hash, dirty string
	for _, s := range settings {
		switch {
		case s.Key == "vcs.revision":
			hash = s.Value[:min(7, len(s.Value))]
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = "-dirty"
		}
	}
	if hash == "" {
		return ""
	}
	return hash + dirty
}
