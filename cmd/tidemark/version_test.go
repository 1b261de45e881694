package main

import (
	"regexp"
	"runtime/debug"
	"testing"
)

func TestEveryBuildHasTheVersion(t *testing.T) {
	plain := ownVersion()
	if !regexp.MustCompile(`^\d+\.\d+\.\d+$`).MatchString(plain) {
		t.Errorf("a build without a commit has the version %q", plain)
	}
	commit = recordedCommit([]debug.BuildSetting{
		{Key: "vcs.modified", Value: "true"}, {Key: "vcs.revision", Value: "1a2b3c4d5e6f"},
	})
	defer func() { commit = "" }()
	if got := ownVersion(); got != plain+"+1a2b3c4-dirty" {
		t.Errorf("a build of a changed clone has the version %q", got)
	}
}
