package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func write(t *testing.T, path, content string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
}

func (r repository) configure() {
	must(r.git("config", "user.name", "test"))
	must(r.git("config", "user.email", "test@example.invalid"))
	must(r.git("config", "commit.gpgSign", "false"))
	must(r.git("config", "tag.gpgSign", "false"))
}

func smallRepository(t *testing.T) repository {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "go.mod"), "module tidemark\n")
	write(t, filepath.Join(dir, "a.go"), "package a\n\nimport _ \"tidemark/client\"\n\nconst domain = \"tidemark\"\n")
	write(t, filepath.Join(dir, "a_test.go"), "package a\n")
	write(t, filepath.Join(dir, "a.md"), "\t\"tidemark/client\"\n\n<!-- not in a release -->\nUse a\nclone.\n\n"+
		"go mod edit -replace tidemark=HOST/OWNER/tidemark@main\n\"tidemark\" has [tests](a_test.go).\n")
	if err := os.MkdirAll(filepath.Join(dir, filepath.Dir(versionFile)), 0o755); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, versionFile), "0.3.0\n")
	r := repository(dir)
	must(r.git("init", "--quiet"))
	r.configure()
	must(r.git("add", "."))
	must(r.git("commit", "--quiet", "--message", "first"))
	return r
}

func TestReleaseChangesOnlyTheTaggedCommit(t *testing.T) {
	t.Parallel()
	r := smallRepository(t)
	head := must(r.git("rev-parse", "HEAD"))
	if tag := must(release(r, "host.example/owner/tidemark", "")); tag != "v0.3.0" {
		t.Fatalf("the tag is %s", tag)
	}
	if _, err := release(r, "host.example/owner/tidemark", ""); err == nil || !strings.Contains(err.Error(), "exists") {
		t.Errorf("a second release of the version: %v", err)
	}
	const page = "\"host.example/owner/tidemark/client\"\n\ngo get host.example/owner/tidemark@v0.3.0\n" +
		"\"tidemark\" has tests (`a_test.go` on the branch `main`)."
	const source = "package a\n\nimport _ \"host.example/owner/tidemark/client\"\n\nconst domain = \"tidemark\""
	for command, want := range map[string]string{
		"show v0.3.0:go.mod":         "module host.example/owner/tidemark",
		"show v0.3.0:a.go":           source,
		"show v0.3.0:a.md":           page,
		"ls-tree --name-only v0.3.0": "a.go\na.md\ncmd\ngo.mod",
		"rev-parse v0.3.0^":          head,
		"rev-parse HEAD":             head,
		"status --porcelain":         "",
	} {
		if got := must(r.git(strings.Fields(command)...)); got != want {
			t.Errorf("git %s prints %q, want %q", command, got, want)
		}
	}
}

func TestReleaseIsRefused(t *testing.T) {
	t.Parallel()
	r := smallRepository(t)
	write(t, filepath.Join(string(r), "a.go"), "package changed\n")
	for _, c := range []struct{ path, tag, want string }{
		{"", "", "MODULE="},
		{"tidemark", "", "missing dot"},
		{"https://host.example/owner/tidemark", "", "malformed module path"},
		{"host.example/owner/tidemark", "0.3", "not that of the version 0.3.0"},
		{"host.example/owner/tidemark", "v0.4.0", "not that of the version 0.3.0"},
		{"host.example/owner/tidemark/v2", "", "should be v2"},
		{"host.example/owner/tidemark", "v0.3.0", "commit these changes"},
	} {
		if _, err := release(r, c.path, c.tag); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q at %q: %v, want %q", c.path, c.tag, err, c.want)
		}
	}
	if tags := must(r.git("tag", "--list")); tags != "" {
		t.Errorf("the tags are %q", tags)
	}
}
