package deployment

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Check has each server judge its settings, with credentials that are thrown away. It returns a *Mistake for the first
// that one would refuse.
func (d *Deployment) Check() error {
	scratch, err := os.MkdirTemp("", "tidemark-deploy-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	w := &writer{issuer: issuer{Deployment: d, dir: &Directory{path: scratch}}}
	if err := w.writeShared(); err != nil {
		return err
	}
	for _, s := range d.servers {
		sources, err := w.sources(s)
		if err != nil {
			return err
		}
		flags := d.settingsOf(s, nil).flags()
		for flag, source := range sources {
			flags[flag] = []string{source}
		}
		if s.kind == node {
			flags["data-dir"] = []string{filepath.Join(scratch, "data")}
		}
		if err := d.checkServer(s, flags); err != nil {
			return err
		}
	}
	return nil
}

func (d *Deployment) checkServer(s *server, flags map[string][]string) error {
	var args []string
	line := s.line
	if dir := s.settings.text("data-dir"); dir != "" && !filepath.IsAbs(dir) {
		return mistakef(s.settings["data-dir"].line, "data-dir must begin with a slash; it is %q", dir)
	}
	if s.kind == backup {
		args = []string{s.target.Value.Value}
		line = s.target.Line
		if strings.ContainsAny(args[0], " \t\r\n\"'`$\\") { // systemd would interpret them
			return mistakef(line, "to must have no spaces, quotes, backslashes or dollar signs")
		}
	}
	err := d.commands.Check(s.command, flags, args...)
	if err == nil {
		return nil
	}
	for flag, given := range s.settings {
		if !given.File || flags[flag][0] == "" || !strings.Contains(err.Error(), flags[flag][0]) {
			continue
		}
		if filepath.IsAbs(given.values[0]) {
			return nil // The file is on the server's machine, where install.sh checks it.
		}
		line = max(line, given.line)
	}
	return &Mistake{s.settings.lineOf(err, line), fmt.Errorf("%s: %w", s.id(), err)}
}
