package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// An upgrade copies the settings that the earlier version lacked. An admin has deleted any other missing file.
func TestDebCopiesOnlyNewSettings(t *testing.T) {
	if _, err := exec.LookPath("dpkg"); err != nil {
		t.Skip("needs dpkg")
	}
	script, err := os.ReadFile("../../package/afterwards.sh")
	if err != nil {
		t.Fatal(err)
	}
	for before, want := range map[string]string{
		"":                                "backup.env tidemark.yaml gateway.yaml backend.env search.env",
		"0.0.0.20261227103501.g6e3360e-1": "backup.env gateway.yaml backend.env search.env", // 0.2
		"0.0.0.20261230134143.g418f1f6-1": "backup.env",                                     // 0.3
		"0.0.0.20270101173417.g82868f1-1": "",                                               // 0.4
		"0.7.0-20270108210753.gd955c50":   "",
	} {
		root := t.TempDir()
		for _, dir := range []string{"tidemark", "tidemark-gateway", "tidemark-search", "tidemark-hooks"} {
			if err := os.Mkdir(filepath.Join(root, dir), 0o755); err != nil {
				t.Fatal(err)
			}
		}
		moved := strings.NewReplacer("/etc/", root+"/", "/run/", root+"/", "/usr/share/tidemark/", "../../../")
		configure := exec.Command("sh", "-c", moved.Replace(string(script)), "postinst", "configure", before)
		if out, err := configure.CombinedOutput(); err != nil {
			t.Fatalf("after %q: %v\n%s", before, err, out)
		}
		files, err := filepath.Glob(filepath.Join(root, "*", "*"))
		for i, file := range files {
			files[i] = filepath.Base(file)
		}
		if got := strings.Join(files, " "); got != want || err != nil {
			t.Errorf("after %q the script copies %q, want %q; %v", before, got, want, err)
		}
	}
}
