package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A package has each page that the binary names, and the licence of each module that it links.
func TestPackageHasItsDocuments(t *testing.T) {
	r := open(t, repository)
	binary := filepath.Join(t.TempDir(), "tidemark")
	run(t, exec.Command("go", "run", "-C", repository, "./testbed/recipe/build", "-o", binary))
	installed := must(r.installed(binary))
	named := regexp.MustCompile(`[ (](docs/[a-z/-]+\.md)`).FindAllSubmatch(must(os.ReadFile(binary)), -1)
	if !slices.ContainsFunc(named, func(page [][]byte) bool { return bytes.Count(page[1], []byte("/")) > 1 }) {
		t.Error("the binary names no page in a folder")
	}
	for _, page := range named {
		if installed[shareDir+"/"+string(page[1])] == nil {
			t.Errorf("the binary names %s, which the package lacks", page[1])
		}
	}
	notices := installed[documentDir+"/"+noticesName]
	if !bytes.Contains(notices, []byte("Cal Henderson")) || bytes.Contains(notices, []byte("thumbsup")) {
		t.Error("the notices must have the licence of the emoji's names, without their table")
	}
	licences := map[string]string{}
	for _, c := range must(r.linked(binary)) {
		licences[c.name] = c.licence()
		if c.licence() == noAssertion || !bytes.Contains(notices, c.notices) {
			t.Errorf("the licence of %s is not known, or not in the notices", c.name)
		}
	}
	for name, want := range map[string]string{
		"stdlib": "BSD-3-Clause", "github.com/hashicorp/raft": "MPL-2.0", "google.golang.org/grpc": "Apache-2.0",
	} {
		if !strings.Contains(licences[name], want) {
			t.Errorf("the licence of %s is %q, want %s", name, licences[name], want)
		}
	}
}

// The manual works without a clone: its links lead somewhere, and the installed paths that it names exist.
func TestPackageHasWhatItsManualNeeds(t *testing.T) {
	share := must((&release{source: repository}).share())
	root := t.TempDir()
	if err := writeFiles(root, share); err != nil {
		t.Fatal(err)
	}
	needs := func(page, file string) {
		if _, err := os.Stat(filepath.Join(root, file)); err != nil {
			t.Errorf("%s needs %s, which the package lacks", page, file)
		}
	}
	code := regexp.MustCompile("(?s)```.*?```")
	link := regexp.MustCompile(`\]\(([^)\s#:]+)[)#]`)
	installedPath := regexp.MustCompile(`/` + shareDir + `/([\w./-]*\w)`)
	imported := regexp.MustCompile(`import (?:public )?"(rpc/.*)"`)
	for name, content := range share {
		for _, named := range []*regexp.Regexp{installedPath, imported} {
			for _, file := range named.FindAllSubmatch(content, -1) {
				needs(name, string(file[1]))
			}
		}
		if filepath.Ext(name) == ".md" {
			for _, target := range link.FindAllSubmatch(code.ReplaceAll(content, nil), -1) {
				needs(name, filepath.Join(filepath.Dir(name), string(target[1])))
			}
		}
	}
	for page, files := range map[string][]string{
		"docs/operate/monitoring.md": {"deploy/prometheus/rules.yaml", "deploy/grafana/dashboard.json"},
		"docs/operate/kubernetes.md": {"deploy/helm/tidemark/templates/statefulset.yaml"},
		"docs/start/frontend.md":     {"rpc/tidemarkv1/timeline.proto", "examples/frontend/frontend.py"},
	} {
		for _, file := range append(files, page) {
			needs(page, file)
		}
	}
}

func TestLinksToOtherFilesBecomePaths(t *testing.T) {
	const kept = "[a](a.md#x) [b](#y) [c](https://example.com/c) `f[T](x)`\n```go\ng[T](y)\n```\n"
	got := withLinksOnlyTo(map[string]bool{"docs/a.md": true}, "docs/b.md", kept+"[the\n`code`](../c.go#L1), [d](../d)")
	if want := kept + "the\n`code` (`c.go` in the source), d"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// npm packs the file LICENSE of a package's own directory.
func TestNpmPackageHasTheLicence(t *testing.T) {
	own := must(os.ReadFile(filepath.Join(repository, "LICENSE")))
	if !bytes.Equal(own, must(os.ReadFile(filepath.Join(repository, "sdk", "typescript", "LICENSE")))) {
		t.Error("sdk/typescript/LICENSE differs from LICENSE")
	}
}
