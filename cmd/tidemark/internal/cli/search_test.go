package cli

import (
	"strings"
	"testing"
)

var rebuildWindowRange = commandRange{line: "search rebuild", flag: "window", ends: durations}

func TestSearchWithAWindow(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.want(0, "append conv/1 hello")
	index := []string{"--timeout", "1m", "--endpoints", s.endpoint, "--index-dir", t.TempDir()}
	rebuildWindowRange.check(t, nil, index...)
	for window, want := range map[string]string{"1h": "Hits: 1 of 1", "1ns": "Hits: 0 of 0"} {
		at := freeAddresses(t, 2)
		startServer(t, at[1], "search serve --timeout 1m --endpoints "+s.endpoint+" --index-dir "+t.TempDir()+
			" --search-listen "+at[0]+" --search-admin-listen "+at[1], "--window="+window)
		got := runLine(t.Context(), "search hello --timeout 1m --search-url http://"+at[0])
		if !strings.Contains(got.out, want) || !strings.Contains(got.out, "were not searched") {
			t.Errorf("--window %s: %+v", window, got)
		}
	}
}
