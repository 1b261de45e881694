//go:build e2e

package e2e

import (
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"tidemark/messenger/hooks/signature"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// Each server is still serving when all of them have had SIGHUP, and a hook server has logged its new secret.
func TestEveryServerOutlivesSIGHUP(t *testing.T) {
	t.Parallel()
	c := start(t, 1)
	dir, at := t.TempDir(), must.Get(localcluster.FreeAddresses(7))
	secret := filepath.Join(dir, "secret")
	writeFile(t, secret, []byte(signature.NewSecret()))
	_, consolePort, _ := net.SplitHostPort(at[5])
	servers := map[string]*child.Process{}
	var probes []string
	for probe, args := range map[string][]string{
		at[0] + "/readyz": {"hooks", "serve", "--name", "h", "--url", "http://" + at[6], "--secret-file", secret,
			"--hooks-admin-listen", at[0]},
		at[1] + "/readyz": {"gateway", "--admin-listen", at[1], "--device-listen", at[2]},
		at[3] + "/readyz": {"search", "serve", "--search-admin-listen", at[3], "--search-listen", at[4],
			"--index-dir", filepath.Join(dir, "index")},
		at[5] + "/console": {"console", "--port", consolePort, "--nodes", "http://" + at[6]},
	} {
		cmd := exec.Command(program, append(args, "--endpoints", c.Endpoints()[0])...)
		p := must.Get(child.Start(args[0], filepath.Join(dir, args[0]+".log"), cmd, nil))
		t.Cleanup(func() { _ = p.Kill() }) // it may have ended
		servers[args[0]] = p
		probes = append(probes, "http://"+probe)
	}
	servers["serve"] = c.Nodes[0].Process
	awaitAll := func() {
		for _, probe := range probes {
			eventually(t, patience, func() error {
				response, err := http.Get(probe)
				if err != nil {
					return err
				}
				return response.Body.Close()
			})
		}
	}
	awaitAll()
	for _, p := range servers {
		if err := p.Signal(syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
	}
	writeFile(t, secret, []byte(signature.NewSecret()))
	awaitLog(t, servers["hooks"], "the new credential files are in force")
	c.cli("", "append", "conv/1", "afterwards")
	awaitAll()
}
