package lint

import (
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
	`type: application\nversion: `, `\nappVersion: `, `image\.tag=`,   // the chart
	`This manual describes Tidemark `,
}, "|") + `)(\d+\.\d+\.\d+)`)

// The binary, the packages, the image and the tag read cmd/tidemark/VERSION. These files cannot.
func TestPackagesHaveTheVersionOfTheBinary(t *testing.T) {
	t.Chdir(root)
	want := strings.TrimSpace(textOf(t, "cmd/tidemark/VERSION"))
	manifests := []string{
		"package.json", "sdk/java/pom.xml", "sdk/kotlin/pom.xml", "sdk/node/package.json",
		"sdk/python/pyproject.toml", "sdk/typescript/package.json", "deploy/helm/tidemark/Chart.yaml", "docs/README.md",
	}
	for _, path := range manifests {
		if !packageVersion.MatchString(textOf(t, path)) {
			t.Errorf("found no version in %s where packageVersion looks for it", path)
		}
	}
	for _, path := range repositoryFiles(t) {
		isPast := strings.HasPrefix(path, "docs/releases/") || strings.Contains(path, "testdata/")
		if isPast || !slices.Contains([]string{".json", ".md", ".toml", ".xml", ".yaml"}, filepath.Ext(path)) {
			continue
		}
		for _, match := range packageVersion.FindAllStringSubmatch(textOf(t, path), -1) {
			if match[1] != want {
				t.Errorf("%s has the version %s; cmd/tidemark/VERSION has %s", path, match[1], want)
			}
		}
	}
}
