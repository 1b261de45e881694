package cli

import (
	"regexp"
	"strings"
	"testing"
)

func TestWhatSystemdReloadsIsAServer(t *testing.T) {
	t.Parallel()
	start := regexp.MustCompile(`\nExecStart=/usr/bin/tidemark (.*)`)
	for _, unit := range []string{"tidemark", "tidemark-gateway", "tidemark-search", "tidemark-hooks@"} {
		line := start.FindSubmatch(readDeployed(t, "package/"+unit+".service"))[1]
		if !RunsServer(strings.Fields(string(line))) {
			t.Errorf("SIGHUP would stop %s", line)
		}
	}
	for line, want := range map[string]bool{"console": true, "gateway drain": false, "dev": false, "tail x": false} {
		if RunsServer(strings.Fields(line)) != want {
			t.Errorf("that %q runs a server is not %v", line, want)
		}
	}
}
