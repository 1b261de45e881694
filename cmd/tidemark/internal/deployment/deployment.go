// Package deployment turns the one file that describes a deployment into the files of each machine, and into changes
// of a running cluster. docs/reference/deployment.md has the format.
//
// All secrets are made before the cluster exists, so each machine needs one copy of its files. The cluster later learns
// only the hashes of the API keys. A key's name ends with a fingerprint of its secret. A renewed key is therefore one
// more key, the old one works until it is pruned, and names alone show what the cluster lacks.
package deployment

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"tidemark"
)

// Deployment is the content of a file.
type Deployment struct {
	commands Commands
	// base is the directory of the file, where relative paths begin.
	base    string
	cluster string
	// keyLifetime is 0 for keys that never expire.
	certificateLifetime, keyLifetime time.Duration

	machines []*machine
	servers  []*server
	// services are the principals that get a key, beside the servers.
	services []string
	grants   []tidemark.Grant
	policies []tidemark.Policy
	// warnings name the lines that are valid, but probably not meant.
	warnings []string
}

// Commands is the command line. The file uses its flags as keys, so that it needs no list of its own.
type Commands interface {
	// Flag checks one setting of a command, such as "hooks serve". It removes the spaces after a list's commas.
	Flag(command, name string, values []string) (Flag, error)
	// Check returns the error with which a command would refuse its flags and arguments.
	Check(command string, flags map[string][]string, args ...string) error
	// Grants parses the arguments of the command grant. users is the default of --users.
	Grants(args []string, users string) ([]tidemark.Grant, error)
	// Policy parses the flags of the command policy set.
	Policy(prefix string, flags map[string][]string) (tidemark.Policy, error)
	// Duration parses the value of a flag.
	Duration(text string) (time.Duration, error)
}

// Flag describes a flag of a command.
type Flag struct {
	// File says that its value names a file, and Settable that --config can set it.
	File, Settable bool
}

type machine struct {
	name, host string
	line       int
}

// setting is the value of a flag. Its line is 0 unless it is from the file.
type setting struct {
	Flag
	values []string
	line   int
}

type settings map[string]setting

func (s settings) text(name string) string { return strings.Join(s[name].values, ",") }

// fill sets a flag, unless the file has.
func (s settings) fill(name string, values ...string) {
	if _, given := s[name]; !given && len(values) > 0 {
		s[name] = setting{Flag: Flag{Settable: true}, values: values}
	}
}

func (s settings) flags() map[string][]string {
	flags := make(map[string][]string, len(s))
	for name, setting := range s {
		flags[name] = slices.Clone(setting.values)
	}
	return flags
}

// lineOf returns the line of the first setting that an error names as a flag, or else fallback.
func (s settings) lineOf(err error, fallback int) int {
	for _, word := range strings.Fields(err.Error()) {
		name, isFlag := strings.CutPrefix(strings.TrimRight(word, ":;,"), "--")
		if isFlag && s[name].line > 0 {
			return s[name].line
		}
	}
	return fallback
}

// Mistake is an error in the file.
type Mistake struct {
	Line int
	Err  error
}

// Error implements error.
func (m *Mistake) Error() string { return fmt.Sprintf("line %d: %v", m.Line, m.Err) }

func mistakef(line int, format string, args ...any) error {
	return &Mistake{line, fmt.Errorf(format, args...)}
}
