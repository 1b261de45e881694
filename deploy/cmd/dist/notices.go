package main

import (
	"bytes"
	"debug/buildinfo"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/google/licensecheck"
)

// noticesName is the file with the licences of everything that a binary contains.
const noticesName = "THIRD-PARTY-NOTICES"

// licenceFile matches the names under which projects keep their licences and notices.
var licenceFile = regexp.MustCompile(`(?i)^((un)?licen[cs]e|copying|notice|patents)([.-](md|txt|[a-z0-9-]{3,}))?$`)

// component is code of others that a binary contains.
type component struct {
	name, version string
	// notices are the texts of its licence files.
	notices []byte
}

// licence returns the SPDX expression of the licences in the component's notices.
func (c component) licence() string {
	var ids []string
	for _, match := range licensecheck.Scan(c.notices).Match {
		// The patent grant of Google's projects is no licence of the SPDX list.
		if !strings.HasPrefix(match.ID, "GooglePatent") {
			ids = append(ids, match.ID)
		}
	}
	if len(ids) == 0 {
		return noAssertion
	}
	slices.Sort(ids)
	return strings.Join(slices.Compact(ids), " AND ")
}

// linked returns the modules that the linker has recorded in a binary, and the standard library.
func (r *release) linked(binary string) ([]component, error) {
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return nil, err
	}
	list := []string{"list", "-m", "-f", "{{.Dir}}"}
	var components []component
	for _, module := range info.Deps {
		list = append(list, module.Path+"@"+module.Version)
		components = append(components, component{name: module.Path, version: module.Version})
	}
	components = append(components, component{name: "stdlib", version: info.GoVersion})
	modules, err := r.run(nil, "go", list...)
	if err != nil {
		return nil, err
	}
	dirs := strings.Split(modules, "\n")
	if len(dirs) != len(info.Deps) {
		return nil, fmt.Errorf("go list names %d directories for %d modules", len(dirs), len(info.Deps))
	}
	// Distributions move Go's licence out of GOROOT. The modules golang.org/x have the same text.
	own := slices.IndexFunc(components, func(c component) bool { return strings.HasPrefix(c.name, "golang.org/x/") })
	if own < 0 {
		return nil, fmt.Errorf("%s links no module of golang.org/x, from which Go's licence is taken", binary)
	}
	for i, dir := range append(dirs, dirs[own]) {
		if components[i].notices, err = noticesIn(dir); err != nil {
			return nil, fmt.Errorf("%s: %w", components[i].name, err)
		}
	}
	return components, nil
}

// noticesIn returns the licence files of a directory, one after the other.
func noticesIn(dir string) ([]byte, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var texts [][]byte
	for _, entry := range entries {
		if entry.IsDir() || !licenceFile.MatchString(entry.Name()) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			return nil, err
		}
		texts = append(texts, bytes.TrimSpace(text))
	}
	if len(texts) == 0 {
		return nil, fmt.Errorf("there is no licence in %s, so it may not be shipped", dir)
	}
	return bytes.Join(texts, []byte("\n\n")), nil
}

// notices returns the content of the file noticesName for a binary.
func (r *release) notices(binary string) ([]byte, error) {
	components, err := r.linked(binary)
	if err != nil {
		return nil, err
	}
	preact, err := os.ReadFile(filepath.Join(r.source, "deploy", "package", "preact.LICENSE"))
	if err != nil {
		return nil, err
	}
	components = append(components, component{"Preact", "(in the console's page)", bytes.TrimSpace(preact)})
	emoji, err := os.ReadFile(filepath.Join(r.source, "internal", "exchange", "chats", "emoji.txt"))
	if err != nil {
		return nil, err
	}
	_, emoji, _ = bytes.Cut(emoji, []byte("\n\n")) // The licence stands between the first paragraph and the table.
	emoji, _, _ = bytes.Cut(emoji, []byte("\n---\n"))
	components = append(components, component{"emoji-data", "(in the importers)", bytes.TrimSpace(emoji)})
	text := []byte("Tidemark contains the following software, under the licences below.\n")
	for _, c := range components {
		text = fmt.Appendf(text, "\n%s\n%s %s\n\n%s\n", strings.Repeat("=", 80), c.name, c.version, c.notices)
	}
	return text, nil
}

// writeNotices writes the notices of a binary to a file.
func (r *release) writeNotices(path, binary string) error {
	text, err := r.notices(binary)
	if err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o644)
}
