package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The command builds its stores once, measures each, and leaves only stores and reports.
func TestAge(t *testing.T) {
	if testing.Short() {
		t.Skip("starts seven clusters")
	}
	t.Chdir("../..") // where it is run
	dir := t.TempDir()
	var out, progress bytes.Buffer
	cmd := command()
	cmd.SetOut(&out)
	cmd.SetErr(&progress)
	cmd.SetArgs([]string{
		"--dir", dir, "--conversations", "100", "--young", "500", "--aged", "2000", "--callers", "4",
		"--duration", "1s", "--warmup", "1s", "--sustained", "2s", "--quiet", "2s", "--peers=false",
	})
	if err := cmd.ExecuteContext(t.Context()); err != nil {
		t.Fatalf("%v\n%s", err, &progress)
	}
	for _, part := range []string{
		"| time-ordered ids |", "| random ids |", "one message a second", "a fourth node joins", "write stalls",
	} {
		if !strings.Contains(out.String(), part) {
			t.Errorf("the report does not have %q:\n%s", part, &out)
		}
	}
	if strings.Contains(out.String(), "NaN") || strings.Contains(out.String(), "Inf") {
		t.Errorf("a figure is missing:\n%s", &out)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	left := ""
	for _, entry := range entries {
		left += filepath.Ext(entry.Name()) + " "
	}
	if left != ".md .svg .tmb .tmb " {
		t.Errorf("the directory has %v", entries)
	}
}
