//go:build gates

package compat

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const (
	// Each of the halves has a conversation from which max was removed, and which lee has joined late.
	servedPrefix = "conv/served/"
	// frontendKeyFile has an API key of the principal web, with the rights frontend as the release granted them.
	frontendKeyFile = "frontend.token"
	grantFrontend   = "grant web --rights frontend conv/"
)

// hasFrontends reports whether a release has the set of rights frontend.
func hasFrontends(release Commit) bool { return slices.Index(Releases, release) >= 5 }

// createKey writes a new API key of the principal into a file of the cluster's directory, and returns it.
func (c *cluster) createKey(principal, file string) string {
	var created struct{ Key string }
	check(c.t, json.Unmarshal([]byte(c.cli("key create %s --principal %[1]s", principal)), &created))
	check(c.t, os.WriteFile(filepath.Join(c.dir, file), []byte(created.Key), 0o600))
	return created.Key
}

// wantFrontendToContinue checks that the stored grants of a frontend keep their meaning.
func (f *fixture) wantFrontendToContinue(c *cluster) {
	c.t.Helper()
	key := " --token-file " + f.file(frontendKeyFile)
	for _, name := range halves {
		id := servedPrefix + name
		c.cli("append %s served --sender kim%s", id, key)
		c.wantPrinted("read "+id+" --all"+key, `"early"`, `"served"`)
		page := c.cli("read %s --all --summaries --reader lee%s", id, key)
		if strings.Contains(page, `"early"`) || !strings.Contains(page, `"served"`) {
			c.t.Errorf("lee has joined %s late, and reads %s", id, page)
		}
	}
}
