package bubble

import (
	"strings"
	"testing"
	"testing/synctest"
)

func waitForEver() { select {} }

func TestLeakedGoroutineIsFound(t *testing.T) {
	var label string
	defer func() {
		if recover() == nil {
			t.Fatal("synctest did not notice the leak")
		}
		if leaks := leaksOf(label); len(leaks) != 1 || !strings.Contains(leaks[0], "waitForEver") {
			t.Errorf("the leaks are %q", leaks)
		}
	}()
	synctest.Test(t, func(*testing.T) {
		label = currentLabel()
		go waitForEver()
	})
}
