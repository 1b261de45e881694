package main

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

// shareDir is where packages and images keep the manual and the files that its steps need. It is not documentDir,
// which small systems leave out when they install a package, because Prometheus reads its rules from here.
const shareDir = "usr/share/tidemark"

// shared are the pathspecs of the files in shareDir. Each keeps its path, so the links between pages, and the paths
// that alerts, help texts and commands name, work as in a clone.
var shared = []string{
	"*.md", "docs", "LICENSE", "rpc/tidemarkv1/*.proto",
	"deploy/prometheus/rules.yaml", "deploy/grafana/dashboard.json", "deploy/helm/tidemark", "deploy/package/*.env",
	"deploy/package/*.yaml", "deploy/package/*.service", "deploy/package/*.timer",
	"examples/frontend", "examples/channels", "examples/backend", "examples/device", "examples/hooks",
	"internal/exchange/rows/testdata/members.csv", "internal/exchange/rows/testdata/messages.csv",
	":!docs/*.go", ":!*_test.go", ":!*.mk", ":!*.gitignore", ":!*testdata/*.md",
}

// share returns the content of the files in shareDir by their names. It takes only files that git tracks, because a
// clone may hold keys.
func (r *release) share() (map[string][]byte, error) {
	listed, err := r.run(nil, "git", append([]string{"ls-files", "-z", "--"}, shared...)...)
	if err != nil {
		return nil, err
	}
	contents, targets := map[string][]byte{}, map[string]bool{}
	for name := range strings.SplitSeq(strings.TrimSuffix(listed, "\x00"), "\x00") {
		if contents[name], err = os.ReadFile(filepath.Join(r.source, name)); err != nil {
			return nil, err
		}
		targets[name] = true
		// A link to a directory of source code means that code, and not the design notes beside it.
		if path.Ext(name) != ".md" {
			targets[path.Dir(name)] = true
		}
	}
	for name, content := range contents {
		if path.Ext(name) == ".md" {
			contents[name] = []byte(withLinksOnlyTo(targets, name, string(content)))
		}
	}
	return contents, nil
}

// codeOrLink matches code first, because a call of a generic function looks like a link.
var codeOrLink = regexp.MustCompile("(?s)```.*?```|`[^`]*`|" + `!?\[([^][]+)\]\(([^)\s#:]+)(?:#[^)\s]*)?\)`)

// withLinksOnlyTo returns the page with the name, in which a link to any other file has become that file's path.
func withLinksOnlyTo(targets map[string]bool, name, page string) string {
	return codeOrLink.ReplaceAllStringFunc(page, func(match string) string {
		link := codeOrLink.FindStringSubmatch(match)
		text, target := link[1], path.Join(path.Dir(name), link[2])
		switch {
		case link[2] == "" || targets[target]:
			return match
		case strings.Trim(text, "`") == target:
			return text
		}
		return fmt.Sprintf("%s (`%s` in the source)", text, target)
	})
}

// installed returns the files that packages, archives and images all have, by their paths below the root directory.
func (r *release) installed(binary string) (map[string][]byte, error) {
	share, errShare := r.share()
	program, errProgram := os.ReadFile(binary)
	notices, errNotices := r.notices(binary)
	contents := map[string][]byte{
		imageBinary:                     program,
		documentDir + "/copyright":      share["LICENSE"],
		documentDir + "/" + noticesName: notices,
	}
	for name, content := range share {
		contents[shareDir+"/"+name] = content
	}
	return contents, errors.Join(errShare, errProgram, errNotices)
}

// writeFiles writes files into a directory by their paths below it.
func writeFiles(dir string, contents map[string][]byte) (err error) {
	for name, content := range contents {
		file := filepath.Join(dir, name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, content, modeOf(name, false)))
	}
	return err
}

// writeTarball writes the installed files for systems without packages. A directory with the version in its name takes
// the place of /usr.
func (r *release) writeTarball(binary string) error {
	contents, err := r.installed(binary)
	if err != nil {
		return err
	}
	root := filepath.Join(r.scratch, filepath.Base(binary))
	if err := writeFiles(root, contents); err != nil {
		return err
	}
	if err := os.Rename(filepath.Join(root, "usr"), filepath.Join(root, "tidemark-"+r.version)); err != nil {
		return err
	}
	archive, err := r.archive(root)
	if err != nil {
		return err
	}
	return writeCompressed(binary+".tar.gz", archive)
}
