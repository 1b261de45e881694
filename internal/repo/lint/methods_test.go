package lint

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// maxMethods is about as much of one object as a reader can keep in mind.
const maxMethods = 80

// gofmt leaves one way to write a receiver.
var receiver = regexp.MustCompile(`(?m)^func \((?:\w+ )?\*?(\w+)`)

func TestTypesStaySmall(t *testing.T) {
	t.Chdir(root)
	methods := map[string]int{}
	for _, path := range repositoryFiles(t) {
		if filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") || strings.HasSuffix(path, ".pb.go") {
			continue
		}
		for _, name := range receiver.FindAllStringSubmatch(textOf(t, path), -1) {
			methods[filepath.Dir(path)+"."+name[1]]++
		}
	}
	if methods["raftnode.Node"] == 0 {
		t.Fatal("found no method of raftnode.Node")
	}
	for name, n := range methods {
		if n > maxMethods {
			t.Errorf("%s has %d methods; limit is %d. Give a part of its state a type", name, n, maxMethods)
		}
	}
}
