package deployment

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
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
		flags := d.settingsOf(s, ledger{}).flags()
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

// checkReach refuses a listener at one IP address that the others would call at another. That may be a second network
// or a translated address, and only the file can say which.
func (d *Deployment) checkReach(s *server) error {
	remedies := make(map[string]string)
	for _, flags := range [][2]string{{"listen", "advertise"}, {"raft-listen", "raft-advertise"}} {
		if s.kind == node && s.settings[flags[1]].line == 0 {
			remedies[flags[0]] = "give this machine its " + flags[1]
		}
	}
	findsSearch := func(g *server) bool { return g.settings["search"].line == 0 }
	if s.kind == search && slices.ContainsFunc(d.all(gateway), findsSearch) {
		remedies["search-listen"] = "give the gateways their search"
	}
	for _, flag := range slices.Sorted(maps.Keys(remedies)) {
		host, _, _ := net.SplitHostPort(s.settings.text(flag)) // placeServers has checked it
		own, called := net.ParseIP(host), net.ParseIP(s.machine.host)
		if own != nil && called != nil && !own.IsUnspecified() && !own.Equal(called) {
			return mistakef(s.settings[flag].line,
				`%s would listen at %s, and be called at %s; write %s as ":PORT", or %s`,
				s.machine.name, s.settings.text(flag), s.address(flag), flag, remedies[flag])
		}
	}
	return nil
}

// checkBucket is needed because a server's own check would find the keys in the operator's environment.
func (s *server) checkBucket() error {
	location, line := s.settings.text("archive"), s.settings["archive"].line
	if s.kind == backup {
		location, line = s.target.Value.Value, s.target.Line
	}
	hasKeys := s.settings.text("s3-credentials-file")+s.settings.text("s3-metadata") != ""
	if strings.HasPrefix(strings.ToLower(location), "s3://") && !hasKeys {
		return mistakef(line,
			"a bucket needs s3-credentials-file or s3-metadata; the servers do not get your environment")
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
	if err := cmp.Or(d.checkReach(s), s.checkBucket()); err != nil {
		return err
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
