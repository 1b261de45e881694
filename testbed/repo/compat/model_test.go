//go:build gates

package compat

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tidemark/testbed/depth"
)

// releasedDevice is the directory in which an overlay adds the device layer of a release to the tree.
const releasedDevice = "internal/releaseddevice"

// The model of the whole product passes when devices run the latest release's device layer. An overlay adds that layer
// to the tree as another package, and lets the model import it.
func TestModelWithReleasedDevices(t *testing.T) {
	t.Parallel()
	const model = "cmd/tidemark/internal/model"
	replaced := overlay{}
	for _, file := range must(filepath.Glob(inTree(t, model, "*_test.go")))(t) {
		if strings.Contains(readText(t, file), `"tidemark/device"`) {
			replaced.add(t, file, file)
		}
	}
	if len(replaced) == 0 {
		t.Fatalf("%s does not import the device layer", model)
	}
	layer := filepath.Join(sources(t, Baseline()), "device")
	check(t, filepath.WalkDir(layer, func(file string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go") {
			replaced.add(t, inTree(t, releasedDevice, strings.TrimPrefix(file, layer)), file)
		}
		return err
	}))
	file := filepath.Join(t.TempDir(), "overlay.json")
	check(t, os.WriteFile(file, must(json.Marshal(map[string]any{"Replace": replaced}))(t), 0o600))
	output(t, inTree(t), "go", "test", "-vet=off", "-count=1", "-overlay", file, "./"+model,
		"-model.seeds", fmt.Sprint(depth.Seeds(3)))
}

// overlay has, for a path in the tree, the file that the go command reads in its place.
type overlay map[string]string

// add puts a copy of source at path. The copy imports the released device layer and its parts.
func (o overlay) add(t *testing.T, path, source string) {
	imports := strings.NewReplacer(
		`"tidemark/device"`, `"tidemark/`+releasedDevice+`"`,
		`"tidemark/device/`, `"tidemark/`+releasedDevice+`/`,
		"RevisedContent{Type: op.Type,", "RevisedContent{Type: &op.Type,", // the upgrade step of the changelog
		// The released layer merges an edit only on request.
		"op.Kind = device.Edit", "op.Kind, op.Merge = device.Edit, true",
		"op.Replace, op.Attributes = true,", "op.Merge, op.Attributes = false,",
	)
	o[path] = filepath.Join(t.TempDir(), filepath.Base(path))
	check(t, os.WriteFile(o[path], []byte(imports.Replace(string(must(os.ReadFile(source))(t)))), 0o600))
}
