package lint

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// packageVersion matches the version of one of the project's own packages, wherever a file states it.
var packageVersion = regexp.MustCompile(`(?:` + strings.Join([]string{
	`"name": "@tidemark/(?:client|device)",\s*"version": "`,           // npm's manifests and locks
	`name = "tidemark-client"\s*version = "`,                          // pyproject.toml
	`<artifactId>tidemark-(?:client|device)</artifactId>\s*<version>`, // Maven
	`tidemark-(?:client|device)[-:]`,                                  // tarballs and Gradle's coordinates
}, "|") + `)(\d+\.\d+\.\d+)`)

// newestRelease returns the version of the newest page in docs/releases. That page is written before the tag is made,
// so the tagged packages have their version.
func newestRelease(t *testing.T) string {
	paths, err := filepath.Glob("docs/releases/*.md")
	if err != nil {
		t.Fatal(err)
	}
	newest := make([]int, 3)
	for _, path := range paths {
		version := make([]int, 3)
		name := strings.TrimSuffix(filepath.Base(path), ".md")
		if _, err := fmt.Sscanf(name+".0", "%d.%d.%d", &version[0], &version[1], &version[2]); err != nil {
			t.Fatalf("%s is not named after a version: %v", path, err)
		}
		if slices.Compare(version, newest) > 0 {
			newest = version
		}
	}
	return fmt.Sprintf("%d.%d.%d", newest[0], newest[1], newest[2])
}

func TestPackagesHaveTheVersionOfTheRelease(t *testing.T) {
	t.Chdir(root)
	want := newestRelease(t)
	manifests := []string{
		"package.json", "sdk/java/pom.xml", "sdk/kotlin/pom.xml", "sdk/node/package.json",
		"sdk/python/pyproject.toml", "sdk/typescript/package.json",
	}
	for _, path := range manifests {
		if !packageVersion.MatchString(textOf(t, path)) {
			t.Errorf("found no version in %s; it belongs right after the package's name", path)
		}
	}
	for _, path := range repositoryFiles(t) {
		isPast := strings.HasPrefix(path, "docs/releases/") || strings.Contains(path, "testdata/")
		if isPast || !slices.Contains([]string{".json", ".md", ".toml", ".xml"}, filepath.Ext(path)) {
			continue
		}
		for _, match := range packageVersion.FindAllStringSubmatch(textOf(t, path), -1) {
			if match[1] != want {
				t.Errorf("%s gives a package the version %s; the newest release is %s", path, match[1], want)
			}
		}
	}
}
