//go:build gates

package compat

import (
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
		compareHelp(t, command, was, readHelp(t, today(t), command))
	}
	t.Logf("compared %d commands and %d flags", len(pending), flags)
}

// acceptDefaults gives the flags of a release the defaults that defaults-accepted.txt names.
func acceptDefaults(t *testing.T, command string, was help) {
	t.Helper()
	for _, line := range entries(t, "defaults-accepted.txt") {
		parts := strings.Split(line, " | ")
		if len(parts) != 3 {
			t.Fatalf("testdata/defaults-accepted.txt: %q needs a flag, a default and a reason", line)
		}
		if name, ok := strings.CutPrefix(parts[0], command+" --"); ok {
			f := was.Flags[name]
			f.Default = parts[1]
			was.Flags[name] = f
		}
	}
}

func compareHelp(t *testing.T, command string, was, is help) {
	t.Helper()
	acceptDefaults(t, command, was)
	if !is.Exists {
		t.Errorf("tidemark %s is gone", command)
		return
	}
	for name, old := range was.Flags {
		current, listed := is.Flags[name]
		if listed && keepsDefault(name, old.Default, current.Default) && current.TakesValue == old.TakesValue &&
			(old.Shorthand == "" || current.Shorthand == old.Shorthand) {
			continue
		}
		if listed {
			t.Errorf("tidemark %s --%s was %+v and is %+v", command, name, old, current)
			continue
		}
		// The help leaves out hidden flags.
		probe := try(t, "", nil, today(t), append(strings.Fields(command), "--"+name+"=1", "--help")...)
		if strings.Contains(probe.stderr, "unknown flag") {
			t.Errorf("tidemark %s --%s is gone", command, name)
		}
	}
}

// keepsDefault reports whether a flag has its former default. Only the list of accepted algorithms may grow.
func keepsDefault(name, was, is string) bool {
	return is == was || name == "jwt-algorithms" && strings.HasPrefix(is, strings.TrimSuffix(was, "]")+",")
}
