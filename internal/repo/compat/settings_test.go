//go:build gates

package compat

import (
	"strings"
	"testing"
)

// A node serves with the unusual settings that a node of the release served with.
func TestSettingsOfNodes(t *testing.T) {
	t.Parallel()
	for name, binary := range map[string]string{"release": released(t, Baseline()), "tree": today(t)} {
		for _, line := range entries(t, "settings.txt") {
			t.Run(name+"/"+strings.Fields(line)[0], func(t *testing.T) {
				c := describe(t, binary, binary, 1, strings.Fields(line)[1:]...)
				c.start()
				c.cli("append conv/1 hello")
			})
		}
	}
}
