package deployment

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"tidemark/testbed/must"
)

// A second write no longer knows what the first has changed, so the script compares with what is installed.
func TestInstallerNamesTheUnitsToRestart(t *testing.T) {
	const stubs = `
install() { cp "$7" "$8"; }
runuser() { :; }
sync() { :; }
systemctl() { [ "$3" != tidemark-search ] || [ "$1" != is-active ]; }
`
	root := t.TempDir()
	servers := []*server{{kind: node}, {kind: gateway}, {kind: search}}
	files := make(bundle)
	for _, s := range servers {
		files[s.path("yaml")] = []byte("new")
		earlier := "old"
		if s.kind == node {
			earlier = "new"
		}
		must.Get(put(root+s.path("yaml"), []byte(earlier)))
		must.Get(put(filepath.Join(root, "from", root, s.path("yaml")), files[s.path("yaml")]))
	}
	files.addInstaller(servers)
	script := stubs + strings.ReplaceAll(string(files["/install.sh"]), "/etc/", root+"/etc/")
	must.Get(0, os.WriteFile(root+"/from/install.sh", []byte(script), 0o600))
	out, err := exec.Command("sh", root+"/from/install.sh").CombinedOutput()
	if err != nil || !strings.HasSuffix(string(out), "Restart for the new settings: tidemark-gateway\n") {
		t.Errorf("%v: %s", err, out)
	}
}
