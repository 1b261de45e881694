package lint

import (
	"go/scanner"
	"go/token"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// destructiveAdvice matches steps that cannot be undone. A message cannot know that another copy of the data
// exists. `tidemark rebuild` does the same job, and keeps the directory.
var destructiveAdvice = regexp.MustCompile("(?i)(empty|wipe|delete|erase) (its|the|this) (data )?directory|" +
	"rm -r|run `tidemark (trim|delete|redact)|--keep 0|delete every message")

func TestNoMessageAdvisesToDestroyData(t *testing.T) {
	t.Chdir(root)
	for _, path := range repositoryFiles(t) {
		// The harness and the benchmarks talk to their developers, about data of their own.
		if filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") || strings.HasPrefix(path, "jepsen/") ||
			strings.HasPrefix(path, "bench/") {
			continue
		}
		if advice := destructiveAdvice.FindString(textsOf([]byte(textOf(t, path)))); advice != "" {
			t.Errorf("%s has a message with %q", path, advice)
		}
	}
}

// textsOf returns the string literals of Go source, one on each line. Those that a + joins share a line.
func textsOf(source []byte) string {
	var texts strings.Builder
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for {
		switch _, kind, literal := s.Scan(); kind {
		case token.EOF:
			return texts.String()
		case token.STRING:
			text, _ := strconv.Unquote(literal) // The compiler has checked it.
			texts.WriteString(text)
		case token.ADD:
		default:
			texts.WriteByte('\n')
		}
	}
}
