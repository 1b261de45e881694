package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// namedFlag matches a flag, or the beginning of several, such as --s3-.
	namedFlag = regexp.MustCompile(`(?:^|[^-\w])--([a-z][a-z0-9-]+)`)
	// commandLine matches the arguments of the binary, up to the end of the code, a comment or another command.
	commandLine = regexp.MustCompile("(?m)(?:^ *|[`$|] ?)(?:bin/)?tidemark ([a-z][^`|;&#\n]*)")
	// flagRow matches a row of a table of flags in docs/reference/cli.md.
	flagRow = regexp.MustCompile("(?m)^\\| `(?:-\\w, )?--([a-z0-9-]+)")
)

// knownFlags has the flags that the programs of the repository declare.
type knownFlags struct {
	// ofCommand has the flags of each command of the binary by its words, such as "tidemark backup verify".
	ofCommand map[string][]string
	// all also has hidden flags, and those of the other programs.
	all []string
}

func readFlags(t *testing.T) knownFlags {
	t.Helper()
	known := knownFlags{ofCommand: map[string][]string{}, all: []string{"help"}}
	// The reference is generated from the commands.
	for _, part := range strings.Split(textOf(t, "docs/reference/cli.md"), "\n## ")[1:] {
		command, text, _ := strings.Cut(part, "\n")
		known.ofCommand[command] = append(captures(flagRow, text), "help")
		known.all = append(known.all, known.ofCommand[command]...)
	}
	for _, path := range repositoryFiles(t) {
		if filepath.Ext(path) == ".go" && !strings.HasSuffix(path, "_test.go") {
			known.all = append(known.all, declaredFlags(t, path)...)
		}
	}
	option := regexp.MustCompile(`"([a-z-]+)": \{ type: `)
	known.all = append(known.all, captures(option, textOf(t, "examples/push/src/main.js"))...)
	return known
}

// captures returns the first group of each match.
func captures(pattern *regexp.Regexp, text string) (found []string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

// declaredFlags returns the names that a Go file passes to the functions of flag and pflag.
func declaredFlags(t *testing.T, path string) (names []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for node := range ast.Preorder(file) {
		// Each of these functions takes at least a name, a value and a help text.
		call, ok := node.(*ast.CallExpr)
		if !ok || len(call.Args) < 3 {
			continue
		}
		method, ok := call.Fun.(*ast.SelectorExpr)
		if !ok {
			continue
		}
		var name ast.Expr
		switch function := method.Sel.Name; {
		case strings.HasSuffix(function, "Var"), strings.HasSuffix(function, "VarP"):
			name = call.Args[1]
		case slices.Contains([]string{"Bool", "Duration", "Float64", "Func", "Int", "String", "Uint64"}, function):
			name = call.Args[0]
		}
		if literal, ok := name.(*ast.BasicLit); ok {
			names = append(names, strings.Trim(literal.Value, `"`))
		}
	}
	return names
}

// wrongIn returns the flags of a page that no program has, and those that it gives to a command that lacks them.
func (k knownFlags) wrongIn(page string) (wrong []string) {
	page = foreign.ReplaceAllString(strings.ReplaceAll(page, "\\\n", " "), "")
	for _, name := range captures(namedFlag, page) {
		isNamed := func(flag string) bool {
			return flag == name || strings.HasSuffix(name, "-") && strings.HasPrefix(flag, name)
		}
		if !slices.ContainsFunc(k.all, isNamed) {
			wrong = append(wrong, "--"+name)
		}
	}
	for _, line := range captures(commandLine, page) {
		command, allowed := k.commandOf(line)
		for _, name := range captures(namedFlag, line) {
			if slices.Contains(k.all, name) && !slices.Contains(allowed, name) {
				wrong = append(wrong, command+" --"+name)
			}
		}
	}
	return wrong
}

// commandOf returns the command that the arguments begin with, and its flags with those of the commands above it.
func (k knownFlags) commandOf(arguments string) (command string, flags []string) {
	command = "tidemark"
	flags = k.ofCommand[command]
	for _, word := range strings.Fields(arguments) {
		if k.ofCommand[command+" "+word] == nil {
			break
		}
		command += " " + word
		flags = slices.Concat(flags, k.ofCommand[command])
	}
	return command, flags
}

// Each flag that a page names exists, and each command line has only flags of its command.
func TestNamedFlagsExist(t *testing.T) {
	t.Chdir(root)
	known := readFlags(t)
	for path, page := range pages(t) {
		if path == "docs/reference/cli.md" {
			continue // generated from the commands
		}
		for _, name := range known.wrongIn(page) {
			t.Errorf("%s names %s, which does not exist", path, name)
		}
	}

	for page, want := range map[string]string{
		"Add `--force`, or `--database`.":                       "--force, --database",
		"Add `--or-full`, `--nodes` or `--push-hosts`.":         "",
		"    tidemark backup a.tmb --or-full --timeout 1m":      "",
		"Run `tidemark backup verify a.tmb --to-index 7`.":      "tidemark backup verify --to-index",
		"$ tidemark restore a.tmb \\\n    --allow-stale":        "tidemark restore --allow-stale",
		"Run `tidemark status`, and a backup with `--or-full`.": "",
	} {
		if got := strings.Join(known.wrongIn(page), ", "); got != want {
			t.Errorf("the wrong flags of %q are %q, want %q", page, got, want)
		}
	}
}
