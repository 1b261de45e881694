//go:build gates

package compat

import (
	"strings"
	"testing"
)

// A node serves with the unusual settings that a node of the release served with.
func TestSettingsOfNodes(t *testing.T) {
	t.Parallel()
	must(loadRecording(t))(t) // it is written only after the release has passed testSettings with these lines
	testSettings(t, today(t))
}

func testSettings(t *testing.T, binary string) {
	for _, line := range entries(t, "settings.txt") {
		t.Run(strings.Fields(line)[0], func(t *testing.T) {
			c := describe(t, binary, binary, 1, strings.Fields(line)[1:]...)
			c.start()
			c.cli("append conv/1 hello")
		})
	}
}
