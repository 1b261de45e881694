package bubble

import (
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
)

// unansweredFuture is in the stack of a goroutine that waits for a future of hashicorp/raft. The library never answers
// one that meets its shutdown at the wrong moment, and such a wait cannot be cancelled.
const unansweredFuture = "hashicorp/raft.(*deferError).Error"

var bubbleLabel = regexp.MustCompile(`synctest bubble \d+\b`)

// currentLabel returns the words by which stack traces name the caller's bubble.
func currentLabel() string {
	return string(bubbleLabel.Find(debug.Stack()))
}

// reportLeaks turns the panic of synctest about leaked goroutines into a failure of the one test that leaked them.
// It passes any other panic on.
func reportLeaks(t *testing.T, label string, panicked any) {
	t.Helper()
	if panicked == nil {
		return
	}
	if !strings.Contains(fmt.Sprint(panicked), "blocked goroutines remain") {
		panic(panicked)
	}
	for _, stack := range leaksOf(label) {
		t.Errorf("a goroutine outlives the test:\n%s", stack)
	}
}

// leaksOf returns the stacks of the goroutines in a bubble that has ended.
func leaksOf(label string) (stacks []string) {
	all := make([]byte, 64<<20)
	all = all[:runtime.Stack(all, true)]
	for stack := range strings.SplitSeq(string(all), "\n\n") {
		if bubbleLabel.FindString(stack) == label && !strings.Contains(stack, unansweredFuture) {
			stacks = append(stacks, stack)
		}
	}
	return stacks
}
