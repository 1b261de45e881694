//go:build plantedbugs

package planted

import (
	"fmt"
	"os"
	"slices"
)

var chosen = choose()

// choose ends the process if the variable names an unknown bug. Otherwise a search for that bug
// would run without it and find nothing.
func choose() Bug {
	bug := Bug(os.Getenv(Variable))
	if bug == "" {
		return ""
	}
	known := slices.Concat(All(), OfDevices(), OfHooks(), OfArchive(), OfSimulation(), OfStore(), OfViews(),
		OfReads(), []Bug{UnlockedPool})
	if !slices.Contains(known, bug) {
		fmt.Fprintf(os.Stderr, "tidemark: %s=%s: there is no such bug; there are %v\n", Variable, bug, All())
		os.Exit(2)
	}
	fmt.Fprintf(os.Stderr, "tidemark: this process has a bug on purpose: %s\n", bug)
	return bug
}

// Is reports whether this process has the bug.
func Is(bug Bug) bool { return chosen == bug }
