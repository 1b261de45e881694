package lint

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// treeEntry matches a folder of the tree in ARCHITECTURE.md. An indented one is below the last one that is not.
var treeEntry = regexp.MustCompile(`(?m)^ {4}( {2})?([\w/]+)/(?: |$)`)

// listedInFull are the top folders that have no package of their own, so the tree names each of their children.
var listedInFull = []string{"internal", "messenger"}

func TestTheTreeNamesTheFolders(t *testing.T) {
	t.Chdir(root)
	tree, found := section(textOf(t, "ARCHITECTURE.md"), "the-tree")
	if !found {
		t.Fatal("ARCHITECTURE.md has no section The tree")
	}
	var named []string
	top := ""
	for _, entry := range treeEntry.FindAllStringSubmatch(tree, -1) {
		if entry[1] == "" {
			top = entry[2]
			named = append(named, top)
		} else {
			named = append(named, path.Join(top, entry[2]))
		}
	}
	folders := map[string]bool{}
	for _, file := range repositoryFiles(t) {
		for folder := path.Dir(file); folder != "."; folder = path.Dir(folder) {
			folders[folder] = true
		}
	}
	for _, folder := range named {
		if !folders[folder] {
			t.Errorf("the tree names %s, which does not exist", folder)
		}
	}
	for folder := range folders {
		parent := path.Dir(folder)
		isDue := parent == "." || slices.Contains(listedInFull, parent) && !strings.HasSuffix(folder, "/internal")
		isNamed := slices.ContainsFunc(named, func(name string) bool { return strings.HasPrefix(name+"/", folder+"/") })
		if isDue && !isNamed {
			t.Errorf("the tree in ARCHITECTURE.md does not name %s", folder)
		}
	}
}
