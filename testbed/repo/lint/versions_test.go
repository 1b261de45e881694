package lint

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"tidemark/testbed/repo/compat"
)

// The page on upgrades names each release, and the oldest version whose data opens.
func TestOldestVersion(t *testing.T) {
	t.Chdir(root)
	text := strings.Join(strings.Fields(pages(t)["docs/operate/upgrade.md"]), " ")
	if want := "The oldest one is commit `" + compat.OldestFormat.Short() + "`"; !strings.Contains(text, want) {
		t.Errorf("docs/operate/upgrade.md does not say %q", want)
	}
	for _, release := range compat.Releases {
		if !strings.Contains(text, "`"+release.Short()+"`") {
			t.Errorf("docs/operate/upgrade.md does not name the release %s", release.Short())
		}
	}
}

// Pages state the present. They name a commit only as a release, or as the source of a measured figure.
func TestPagesKeepNoDiary(t *testing.T) {
	t.Chdir(root)
	all := pages(t)
	commit := regexp.MustCompile("(?:^|[ `(])([0-9a-f]{7,8})(?:$|[ `).,;:\\n])")
	for path, page := range all {
		if path == "docs/reference/benchmarks.md" {
			continue
		}
		for _, name := range commit.FindAllStringSubmatch(page, -1) {
			isHash := strings.ContainsAny(name[1], "abcdef") && strings.ContainsAny(name[1], "0123456789")
			if isHash && name[1] != "ed25519" && !strings.Contains(all["docs/operate/upgrade.md"], "`"+name[1][:7]+"`") {
				t.Errorf("%s names the commit %s: leave the past to the log of git", path, name[1])
			}
		}
	}
}

// otherVersion matches what only matters to a reader who upgrades.
var otherVersion = regexp.MustCompile(`(?i)\b(feature levels?|level [1-9]\d|(release|version) 0\.\d+|` +
	`(older|earlier|previous|former) (versions?|releases?|nodes?|gateways?|SDKs?|device layers?))\b`)

// talkOfVersions returns the words of a page about other versions. Code does not count, nor does a link to the pages on
// upgrading, nor the glossary's entry, nor the description of the error that an unfinished upgrade causes.
func talkOfVersions(page string) []string {
	allowed := regexp.MustCompile(`\[[^][]+\]\([./\w]*(upgrade\.md|releases/)[^)]*\)|` +
		`\| \*\*feature level\*\* \||id="upgrade_incomplete".*`)
	prose := codeOnPage.ReplaceAllString(allowed.ReplaceAllString(page, "…"), "…")
	return otherVersion.FindAllString(strings.Join(strings.Fields(prose), " "), -1)
}

// The manual describes today's product.
func TestOnlyUpgradePagesSpeakOfVersions(t *testing.T) {
	t.Chdir(root)
	for path, page := range pages(t) {
		inManual := path == "README.md" || strings.HasPrefix(path, "docs/")
		onUpgrading := path == "docs/operate/upgrade.md" || strings.HasPrefix(path, "docs/releases/")
		if !inManual || onUpgrading || slices.Contains(generatedPages, path) {
			continue
		}
		for _, words := range talkOfVersions(page) {
			t.Errorf("%s says %q; move that to docs/operate/upgrade.md or docs/releases", path, words)
		}
	}

	for page, want := range map[string]string{
		"It needs a feature\nlevel. Older nodes lack level 19.":       "feature level; Older nodes; level 19",
		"Older messages have no `feature level`.":                     "",
		"See [feature levels](../operate/upgrade.md#feature-levels).": "",
	} {
		if got := strings.Join(talkOfVersions(page), "; "); got != want {
			t.Errorf("found %q in %q, want %q", got, page, want)
		}
	}
}

// The page of a release begins with what its reader must do.
func TestReleasesBeginWithActions(t *testing.T) {
	t.Chdir(root)
	found := 0
	for path, page := range pages(t) {
		if !strings.HasPrefix(path, "docs/releases/") {
			continue
		}
		found++
		if _, sections, _ := strings.Cut(page, "\n## "); !strings.HasPrefix(sections, "Required actions\n") {
			t.Errorf("the first section of %s is not Required actions", path)
		}
	}
	if found < len(compat.Releases) {
		t.Errorf("docs/releases has %d pages for %d releases", found, len(compat.Releases))
	}
}
