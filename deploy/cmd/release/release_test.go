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
	for _, want := range []string{"v0.1.0", "v0.1.1"} {
		if tag := must(release(r, "host.example/owner/tidemark", "")); tag != want {
			t.Errorf("the tag is %s, want %s", tag, want)
		}
	}
	const source = "package a\n\nimport _ \"host.example/owner/tidemark/client\"\n\nconst domain = \"tidemark\""
	for command, want := range map[string]string{
		"show v0.1.0:go.mod":         "module host.example/owner/tidemark",
		"show v0.1.0:a.go":           source,
		"ls-tree --name-only v0.1.0": "a.go\ngo.mod",
		"rev-parse v0.1.0^":          head,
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
	must(r.git("tag", "v0.3.0"))
	write(t, filepath.Join(string(r), "a.go"), "package changed\n")
	for _, c := range []struct{ path, tag, want string }{
		{"", "", "MODULE="},
		{"tidemark", "v0.1.0", "missing dot"},
		{"https://host.example/owner/tidemark", "v0.1.0", "malformed module path"},
		{"host.example/owner/tidemark", "0.1", "no version"},
		{"host.example/owner/tidemark", "v2.0.0", "should be v0 or v1"},
		{"host.example/owner/tidemark", "v0.3.0", "exists"},
		{"host.example/owner/tidemark", "v0.4.0", "commit these changes"},
	} {
		if _, err := release(r, c.path, c.tag); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q at %q: %v, want %q", c.path, c.tag, err, c.want)
		}
	}
	if tags := must(r.git("tag", "--list")); tags != "v0.3.0" {
		t.Errorf("the tags are %q", tags)
	}
}
