package cli

import "testing"

func TestDevIgnoresTheSearchSettingOfGateways(t *testing.T) {
	t.Setenv("TIDEMARK_SEARCH", "http://127.0.0.1:7407")
	s := &shell{t: t}
	s.quiet("dev")
	s.wantFlags("search", "false")
}
