package cli

import "testing"

func TestDevIgnoresTheSearchSettingOfGateways(t *testing.T) {
	t.Setenv("TIDEMARK_SEARCH", "http://127.0.0.1:7407")
	s := &shell{t: t}
	s.quiet("dev")
	if got := s.cmd.Flag("search").Value.String(); got != "false" {
		t.Errorf("--search is %s", got)
	}
}
