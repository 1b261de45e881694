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
	run(t, exec.Command("go", "run", "-C", repository, "./internal/recipe/build", "-o", binary))
	documents := must(r.documents(binary))
	named := regexp.MustCompile(`[ (]docs/([a-z/-]+\.md)`).FindAllSubmatch(must(os.ReadFile(binary)), -1)
	if !slices.ContainsFunc(named, func(page [][]byte) bool { return bytes.ContainsRune(page[1], '/') }) {
		t.Error("the binary names no page in a folder")
	}
	for _, page := range named {
		if documents[string(page[1])] == "" {
			t.Errorf("the binary names %s, which the package lacks", page[1])
		}
	}
	notices := must(os.ReadFile(documents[noticesName]))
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

// npm packs the file LICENSE of a package's own directory.
func TestNpmPackageHasTheLicence(t *testing.T) {
	own := must(os.ReadFile(filepath.Join(repository, "LICENSE")))
	if !bytes.Equal(own, must(os.ReadFile(filepath.Join(repository, "sdk", "typescript", "LICENSE")))) {
		t.Error("sdk/typescript/LICENSE differs from LICENSE")
	}
}
