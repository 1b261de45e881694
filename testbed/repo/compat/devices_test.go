//go:build gates

package compat

import (
	"encoding/json"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// deviceLogStore names the fixture that also has the stores of devices.
const deviceLogStore = "wal"

// devicePrograms use a store by the device layer of some sources. Each takes the arguments that
// testdata/device/main.go describes. The keys are the stores' file names.
var devicePrograms = map[string]func(t *testing.T, sources string) (command []string){
	"bbolt": func(t *testing.T, sources string) []string {
		binary := createOnce(t, filepath.Join(scratch, "go", sources, "device"), func(path string) {
			output(t, sources, "go", "build", "-trimpath", "-ldflags=-s", "-o", path,
				inTree(t, "testbed/repo/compat/testdata/device/main.go"))
		})
		return []string{binary}
	},
	"indexeddb": func(t *testing.T, sources string) []string {
		script := filepath.Join(buildPackage(t, sources), "device.js")
		check(t, os.WriteFile(script, must(os.ReadFile("testdata/device/device.js"))(t), 0o600))
		return []string{"node", script}
	},
}

// A device of the tree has all that a device of a release has stored, and sends its outbox exactly once.
func TestStoresOfDevices(t *testing.T) {
	t.Parallel()
	for store, build := range devicePrograms {
		program := build(t, inTree(t))
		for _, release := range Releases[1:] {
			t.Run(path.Join(release.Short(), store), func(t *testing.T) {
				testDeviceStore(t, openFixture(t, release, deviceLogStore), store, program)
			})
		}
	}
}

func testDeviceStore(t *testing.T, f *fixture, store string, program []string) {
	device := func(args ...string) string { return output(t, f.dir, program[0], slices.Concat(program[1:], args)...) }
	want := must(documents(string(must(os.ReadFile(f.file(store + ".json")))(t))))(t)
	compared := wantValues(t, store, want, must(documents(device("show", store)))(t), func(string) bool { return false })
	t.Logf("compared %d values", compared)

	c := f.node(t)
	c.start()
	_, gateway := c.startGateway()
	device("send", store, gateway)
	var page struct{ Messages []struct{ Body string } }
	check(t, json.Unmarshal([]byte(c.cli("read conv/replayed --limit 1000")), &page))
	var sent []string
	for _, m := range page.Messages {
		if strings.HasPrefix(m.Body, "offline") {
			sent = append(sent, m.Body)
		}
	}
	if want := []string{"offline 1", "offline 2"}; !slices.Equal(sent, want) {
		t.Errorf("the outbox has become %q, want %q", sent, want)
	}
	if hasTags(f.release) {
		wantOfflineChanges(c)
	}
}
