// Command release tags a commit on which `go get` and `go install` work.
//
// The main branch keeps the module path "tidemark", so programs with a replace directive keep building. The go
// command fetches a module only under the path that its go.mod declares. This program therefore makes a child of
// HEAD with the public path, and tags it. It changes no branch and no file of the checkout, and pushes nothing.
package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"slices"
	"strings"

	"golang.org/x/mod/module"
)

// versionFile has the version of the product, which the binary embeds.
const versionFile = "cmd/tidemark/VERSION"

func main() {
	source := flag.String("source", "..", "`directory` of the repository")
	path := flag.String("module", "", "public module `path`, such as host.example/owner/tidemark")
	tag := flag.String("tag", "", "the `tag` that you expect; any other than that of "+versionFile+" is refused")
	flag.Parse()
	log.SetFlags(0)

	tagged, err := release(repository(*source), *path, *tag)
	if err != nil {
		log.Fatal("release: ", err)
	}
	fmt.Printf("tagged %s as %s\npublish it with: git push origin %[1]s\n", tagged, *path)
}

// repository is the directory of a git checkout.
type repository string

// git runs a command of git, and returns what it prints.
func (r repository) git(args ...string) (string, error) {
	var failure bytes.Buffer
	cmd := exec.Command("git", append([]string{"-C", string(r)}, args...)...)
	cmd.Stderr = &failure
	printed, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w\n%s", strings.Join(args, " "), err, &failure)
	}
	return strings.TrimSpace(string(printed)), nil
}

// release makes the commit and its tag, and returns the tag.
func release(r repository, path, tag string) (_ string, err error) {
	if tag, err = r.check(path, tag); err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp("", "tidemark-release-")
	if err != nil {
		return "", err
	}
	if _, err := r.git("worktree", "add", "--quiet", "--detach", dir, "HEAD"); err != nil {
		return "", errors.Join(err, os.RemoveAll(dir))
	}
	defer func() {
		_, removal := r.git("worktree", "remove", "--force", dir)
		err = errors.Join(err, removal)
	}()
	if err := rewrite(dir, path, tag); err != nil {
		return "", err
	}
	message := "all: release " + tag + " as " + path
	if _, err := repository(dir).git("commit", "--quiet", "--all", "--message", message); err != nil {
		return "", err
	}
	_, err = repository(dir).git("tag", "--annotate", "--message", message, tag)
	return tag, err
}

// check refuses what the go command would refuse after the push, and returns the tag to make.
func (r repository) check(path, tag string) (string, error) {
	if path == "" {
		return "", errors.New("name the module path: make release MODULE=host.example/owner/tidemark")
	}
	version, err := r.git("show", "HEAD:"+versionFile)
	if err != nil {
		return "", err
	}
	if tag != "" && tag != "v"+version {
		return "", fmt.Errorf("the tag %s is not that of the version %s; leave out TAG, or change %s",
			tag, version, versionFile)
	}
	tag = "v" + version
	if err := module.Check(path, tag); err != nil {
		return "", err
	}
	tags, err := r.git("tag", "--list")
	if err != nil {
		return "", err
	}
	if slices.Contains(strings.Fields(tags), tag) {
		return "", fmt.Errorf("the tag %s exists, and must never change; raise the version in %s", tag, versionFile)
	}
	changes, err := r.git("status", "--porcelain", "--untracked-files=no")
	if err == nil && changes != "" {
		err = fmt.Errorf("commit these changes first, or the release lacks them:\n%s", changes)
	}
	return tag, err
}
