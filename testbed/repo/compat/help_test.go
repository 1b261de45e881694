//go:build gates

package compat

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	commandLine = regexp.MustCompile(`^  ([a-z][\w-]*) +\S`)
	flagLine    = regexp.MustCompile(`^ +(?:-(\w), )?--([\w-]+)( \S+)?(?: .*?)??(?:\(default (.*)\))?$`)
)

// flag is what a script can rely on.
type flag struct {
	Shorthand, Default string
	TakesValue         bool
}

// help is the help of one command.
type help struct {
	Exists   bool
	Commands []string
	Flags    map[string]flag
}

func readHelp(t *testing.T, binary, command string) help {
	t.Helper()
	text := try(t, "", nil, binary, append(strings.Fields(command), "--help")...).stdout
	_, usage, _ := strings.Cut(text, "Usage:\n")
	// For a command that it does not know, the program prints the help of the parent.
	path := strings.Fields("tidemark " + command)
	words := strings.Fields(usage)
	h := help{Exists: len(words) >= len(path) && slices.Equal(words[:len(path)], path), Flags: map[string]flag{}}
	section := "Usage:"
	for line := range strings.SplitSeq(usage, "\n") {
		if line != "" && line[0] != ' ' {
			section = line
		} else if strings.HasSuffix(section, "Flags:") {
			if m := flagLine.FindStringSubmatch(line); m != nil {
				h.Flags[m[2]] = flag{Shorthand: m[1], Default: m[4], TakesValue: m[3] != ""}
			}
		} else if m := commandLine.FindStringSubmatch(line); m != nil &&
			!slices.Contains([]string{"Usage:", "Examples:", "Aliases:"}, section) {
			h.Commands = append(h.Commands, m[1])
		}
	}
	return h
}

// Every command of the release is there, with every flag and its default. The script uses each command.
func TestCommandsAndFlags(t *testing.T) {
	t.Parallel()
	recorded := must(loadRecording(t))(t).Help
	script := "\n" + strings.Join(entries(t, "script.txt"), " \n") + " \n"
	var found []string
	flags := 0
	pending := []string{""}
	for i := 0; i < len(pending); i++ {
		command := pending[i]
		was := recorded[command]
		for _, name := range was.Commands {
			pending = append(pending, strings.TrimSpace(command+" "+name))
		}
		if len(was.Commands) == 0 && !regexp.MustCompile(`\n\d+ `+command+` `).MatchString(script) {
			t.Errorf("testdata/script.txt does not run tidemark %s", command)
		}
		if !was.Exists || len(was.Flags) == 0 {
			t.Fatalf("cannot read the release's help of tidemark %s: %+v", command, was)
		}
		flags += len(was.Flags)
		found = append(found, compareHelp(t, command, was, readHelp(t, today(t), command))...)
	}
	wantOnlyAccepted(t, "flags", found)
	t.Logf("compared %d commands and %d flags", len(pending), flags)
}

// compareHelp returns what a command has lost or changed.
func compareHelp(t *testing.T, command string, was, is help) (found []string) {
	t.Helper()
	if !is.Exists {
		return []string{fmt.Sprintf("tidemark %s is gone", command)}
	}
	for name, old := range was.Flags {
		current, listed := is.Flags[name]
		if old.Shorthand == "" {
			current.Shorthand = ""
		}
		if listed {
			if current != old {
				found = append(found, fmt.Sprintf("tidemark %s --%s was %+v and is %+v", command, name, old, current))
			}
			continue
		}
		// The help leaves out hidden flags.
		probe := try(t, "", nil, today(t), append(strings.Fields(command), "--"+name+"=1", "--help")...)
		if strings.Contains(probe.stderr, "unknown flag") {
			found = append(found, fmt.Sprintf("tidemark %s --%s is gone", command, name))
		}
	}
	return found
}
