//go:build gates

package compat

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// modules are the directories of the modules that have packages to import.
var modules = []string{".", "bench"}

// No exported name of an importable package of the latest release is gone or changed. In the main module, no name of
// an earlier release is either, except those of the first one that are lost for good. The quick depth relies on the
// latest release having passed that second comparison.
func TestGoAPI(t *testing.T) {
	t.Parallel()
	tool := newAPIDiff(t)
	accepted := acceptedDifferences(t, "go-accepted.txt")
	moves := readMoves(t, "go-moved.txt")

	var found []string
	for _, module := range modules {
		found = append(found, tool.compareModule(Baseline(), module)...)
	}
	for _, m := range moves {
		found = append(found, tool.compareMoved(m, moves)...)
	}
	found = slices.DeleteFunc(found, func(d string) bool { return onlyMoved(d, moves) })
	wantExactly(t, Baseline(), found, accepted, "go-accepted.txt")

	// What was accepted since a release also differs from each release before it.
	built := builtReleases()
	for _, release := range slices.Backward(built[:len(built)-1]) {
		lost := "go-lost-" + release.Short() + ".txt"
		var names, listed []string
		if release == firstRelease {
			listed = entries(t, lost)
		} else {
			accepted = append(accepted, acceptedDifferences(t, "go-accepted-"+release.Short()+".txt")...)
			moves = append(moves, readMoves(t, "go-moved-"+release.Short()+".txt")...)
		}
		for _, difference := range tool.compareModule(release, ".") {
			if !rose(difference) && !slices.Contains(accepted, difference) && !onlyMoved(difference, moves) {
				name, _, _ := strings.Cut(difference, ": ")
				names = append(names, name)
			}
		}
		wantExactly(t, release, slices.Compact(names), listed, lost)
	}
}

// apidiff runs the tool of that name.
type apidiff struct {
	t       *testing.T
	program string
	// version is a hash of the program. The format of its files depends on the versions of Go and of apidiff, so
	// they are cached, and are no fixtures.
	version string
	// dir has the exports of the tree.
	dir string
}

func newAPIDiff(t *testing.T) apidiff {
	t.Helper()
	program := tool(t, "golang.org/x/exp/cmd/apidiff")
	hash := sha256.Sum256(must(os.ReadFile(program))(t))
	return apidiff{t: t, program: program, version: hex.EncodeToString(hash[:6]), dir: t.TempDir()}
}

// compare returns the incompatible changes from a package or module of a release to one of the tree.
func (a apidiff) compare(release Commit, module, was, is string, flags ...string) (found []string) {
	a.t.Helper()
	export := func(root, name string) func(file string) {
		return func(file string) {
			output(a.t, filepath.Join(root, module), a.program, append(flags, "-w", file, name)...)
		}
	}
	suffix := fmt.Sprintf("%s-%s.api", strings.Join(flags, ""), a.version)
	old := cached(a.t, release, url.PathEscape(was)+suffix, func(file string) {
		export(sources(a.t, release), was)(file)
	})
	current := createOnce(a.t, filepath.Join(a.dir, url.PathEscape(is)+suffix), export(inTree(a.t), is))
	for line := range strings.Lines(output(a.t, "", a.program, append(flags, "-incompatible", old, current)...)) {
		// Other lines are remarks of the tool about a second message for one name.
		if difference, ok := strings.CutPrefix(line, "- "); ok {
			found = append(found, strings.TrimSpace(difference))
		}
	}
	return found
}

// compareModule returns the incompatible changes of a module since a release, as "PACKAGE.NAME: change".
func (a apidiff) compareModule(release Commit, module string) (found []string) {
	a.t.Helper()
	name := path.Join("tidemark", module)
	for _, difference := range a.compare(release, module, name, name, "-m") {
		if rest, below := strings.CutPrefix(difference, "./"); below {
			difference = name + "/" + rest
		} else if !strings.HasPrefix(difference, "package ") {
			difference = name + "." + difference
		}
		found = append(found, difference)
	}
	slices.Sort(found)
	return found
}

// move is a line of testdata/go-moved.txt.
type move struct {
	from, to string
	types    []string
}

// whole reports whether an internal package has moved, and not some types out of a package.
func (m move) whole() bool {
	return strings.HasPrefix(m.from, "tidemark/internal/") && path.Base(m.from) == path.Base(m.to)
}

func readMoves(t *testing.T, file string) (moves []move) {
	for _, line := range entries(t, file) {
		words := strings.Fields(line)
		moves = append(moves, move{from: words[0], to: words[1], types: words[2:]})
	}
	return moves
}

// compareMoved compares the definitions of moved types, which compareModule does not.
func (a apidiff) compareMoved(m move, all []move) (found []string) {
	a.t.Helper()
	about := regexp.MustCompile(`^(\(\*)?(` + strings.Join(m.types, "|") + `)\b`)
	for _, difference := range a.compare(Baseline(), ".", m.from, m.to, "-allow-internal") {
		if about.MatchString(difference) && !becameNeighbour(difference, m, all) {
			found = append(found, m.from+"."+difference)
		}
	}
	return found
}

var changedType = regexp.MustCompile(`^\S+: changed from (.+) to (.+)$`)

// becameNeighbour reports whether the only difference is that a type is now in the same package as the one that uses
// it. apidiff names it without a package then.
func becameNeighbour(difference string, m move, all []move) bool {
	types := changedType.FindStringSubmatch(difference)
	return types != nil && slices.ContainsFunc(all, func(other move) bool {
		return other.whole() && other.to == m.to && types[1] == other.from+"."+types[2]
	})
}

// onlyMoved reports whether two types differ in nothing but the packages of moved types.
func onlyMoved(difference string, moves []move) bool {
	mentions := false
	for _, m := range moves {
		if m.whole() {
			name, change, _ := strings.Cut(difference, ": ")
			mentions = mentions || strings.Contains(change, m.from+".")
			difference = name + ": " + strings.ReplaceAll(change, m.from+".", m.to+".")
			continue
		}
		packages := regexp.QuoteMeta(m.from+".") + "|" + regexp.QuoteMeta(m.to+".")
		moved := regexp.MustCompile(`(` + packages + `|\b)(` + strings.Join(m.types, "|") + `)\b`)
		name, change, _ := strings.Cut(difference, ": ")
		mentions = mentions || moved.MatchString(change)
		difference = name + ": " + moved.ReplaceAllString(change, "$2")
	}
	types := changedType.FindStringSubmatch(difference)
	return mentions && types != nil && types[1] == types[2]
}

func wantExactly(t *testing.T, release Commit, found, listed []string, file string) {
	t.Helper()
	for _, difference := range found {
		if !slices.Contains(listed, difference) {
			t.Errorf("breaks programs of %s: %s", release.Short(), difference)
		}
	}
	for _, difference := range listed {
		if !slices.Contains(found, difference) {
			t.Errorf("testdata/%s lists what is no difference; remove it: %s", file, difference)
		}
	}
}

// acceptedDifferences reads a list, and refuses an entry without a reason or of a kind that is never accepted.
func acceptedDifferences(t *testing.T, file string) (accepted []string) {
	t.Helper()
	for _, line := range entries(t, file) {
		difference, reason, _ := strings.Cut(line, " | ")
		switch {
		case strings.TrimSpace(reason) == "":
			t.Errorf("testdata/%s gives no reason for %q", file, line)
		case !rose(difference) && !addedMethod.MatchString(difference) && !removedExperiment.MatchString(difference):
			t.Errorf("testdata/%s: %q is of no kind that can be accepted", file, difference)
		default:
			accepted = append(accepted, difference)
		}
	}
	return accepted
}

var (
	// These are main packages, which nobody can import.
	removedExperiment = regexp.MustCompile(`^package tidemark/bench/cmd/\w+: removed$`)
	// An addition is incompatible only if it is a method of an interface.
	addedMethod  = regexp.MustCompile(`^\S+\.\w+\.\w+: added$`)
	changedValue = regexp.MustCompile(`^\S+\.(?:Max\w+|\w*Level|\w*Version): value changed from (\d+) to (\d+)$`)
)

// rose reports whether the difference is a limit or a level that rose.
func rose(difference string) bool {
	values := changedValue.FindStringSubmatch(difference)
	if values == nil {
		return false
	}
	from, fromErr := strconv.ParseUint(values[1], 10, 64)
	to, toErr := strconv.ParseUint(values[2], 10, 64)
	return fromErr == nil && toErr == nil && to > from
}
