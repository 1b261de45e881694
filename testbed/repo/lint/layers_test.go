package lint

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// layers are the top folders from the top down. The generated API is a layer of its own, because clients import it.
var layers = []string{
	"jepsen", "cmd", "examples", "testbed", "messenger", "sdk", "device", "node", "rpc", "housekeeping", "raftnode",
	"fsm", "pebblestore", "docs", "client", "internal", "rpc/tidemarkv1", ".",
}

// usersOfClient are the packages that may import the Go SDK from below. Several layers above the SDK share them.
var usersOfClient = []string{"internal/api/relay", "internal/auth/signin", "internal/exchange/verify"}

// linkedTestbed are the parts of testbed that tidemark dev and tidemark bench need.
var linkedTestbed = []string{"child", "imday", "load", "localcluster", "measure", "plot"}

// Tests are exempt: they may run their package inside a whole cluster.
func TestImportsRunDownward(t *testing.T) {
	t.Chdir(root)
	for line := range strings.Lines(goList(t, "-e", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "./...")) {
		folders := foldersOf(line)
		importer := folders[0]
		if layerOf(importer) < 0 {
			t.Errorf("%s is in no layer: move it, or add its folder to layers and to ARCHITECTURE.md", importer)
			continue
		}
		for _, imported := range folders[1:] {
			isException := imported == "client" && slices.Contains(usersOfClient, importer)
			if layerOf(imported) < layerOf(importer) && !isException {
				t.Errorf("%s imports %s: declare an interface, or move the shared code down", importer, imported)
			}
		}
	}
}

func TestArchitectureListsTheLayers(t *testing.T) {
	t.Chdir(root)
	page := strings.ReplaceAll(textOf(t, "ARCHITECTURE.md"), "\n> ", " ")
	if want := strings.Join(layers[:len(layers)-1], ", ") + ", the root package"; !strings.Contains(page, want) {
		t.Errorf("ARCHITECTURE.md does not list the layers as: %s", want)
	}
}

func TestTheBinaryLinksNoOtherHarness(t *testing.T) {
	t.Chdir(root)
	for _, folder := range foldersOf(goList(t, "-deps", "./cmd/tidemark")) {
		if part, found := strings.CutPrefix(folder, "testbed/"); found && !slices.Contains(linkedTestbed, part) {
			t.Errorf("the binary links %s: import it from tests alone", folder)
		}
	}
}

func goList(t *testing.T, args ...string) string {
	t.Helper()
	list := exec.Command("go", append([]string{"list"}, args...)...)
	list.Stderr = t.Output()
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	return string(out)
}

// foldersOf returns the folders of those import paths that belong to this module.
func foldersOf(paths string) (folders []string) {
	for path := range strings.FieldsSeq(paths) {
		if path == "tidemark" {
			folders = append(folders, ".")
		} else if folder, found := strings.CutPrefix(path, "tidemark/"); found {
			folders = append(folders, folder)
		}
	}
	return folders
}

// layerOf returns the index of a folder's layer, or -1.
func layerOf(folder string) int {
	top, _, _ := strings.Cut(folder, "/")
	return max(slices.Index(layers, folder), slices.Index(layers, top))
}
