package main

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/goreleaser/nfpm/v2"
	_ "github.com/goreleaser/nfpm/v2/deb" // registers the format, as does the next one
	"github.com/goreleaser/nfpm/v2/files"
	_ "github.com/goreleaser/nfpm/v2/rpm"
)

// distribution is what differs between the systems of the two formats.
type distribution struct {
	// useradd is the package with that program, and zsh the directory of completions.
	useradd, zsh string
	// ownsSettings says that the package has the files of settings. Otherwise afterwards.sh copies them.
	ownsSettings bool
}

var distributions = map[string]distribution{
	"deb": {"passwd", "/usr/share/zsh/vendor-completions", false},
	"rpm": {"shadow-utils", "/usr/share/zsh/site-functions", true},
}

// servers are those in front of the cluster. Each has a user, and a directory for its settings and keys.
var servers = []struct{ user, unit, settings string }{
	{"tidemark-gateway", "tidemark-gateway.service", "gateway.yaml"},
	{"tidemark-search", "tidemark-search.service", "search.env"},
	{"tidemark-hooks", "tidemark-hooks@.service", "backend.env"},
}

// writePackage writes a deb or an rpm of a binary into a directory, and returns its path.
func (r *release) writePackage(dir, format, binary string, p platform) (string, error) {
	packager, err := nfpm.Get(format)
	if err != nil {
		return "", err
	}
	contents, err := r.packageContents(binary, distributions[format])
	if err != nil {
		return "", err
	}
	info := nfpm.WithDefaults(&nfpm.Info{
		Name: "tidemark", Version: r.version, VersionSchema: "none", Release: r.revision(),
		Platform: p.os(), Arch: p.arch(),
		Description: "A replicated timeline database for instant messaging", Section: "database",
		Maintainer: "The Tidemark authors", License: "Apache-2.0", MTime: r.time,
		Overridables: nfpm.Overridables{
			Contents: contents, Depends: []string{distributions[format].useradd},
			Scripts: nfpm.Scripts{
				PreInstall: r.packaged("preinstall.sh"), PostInstall: r.packaged("afterwards.sh"),
				PreRemove: r.packaged("preremove.sh"), PostRemove: r.packaged("afterwards.sh"),
			},
			RPM: nfpm.RPM{BuildHost: "localhost"},
		},
	})
	var content bytes.Buffer
	path := filepath.Join(dir, packager.ConventionalFileName(info))
	if err := packager.Package(info, &content); err != nil {
		return "", fmt.Errorf("%s: %w", format, err)
	}
	return path, os.WriteFile(path, content.Bytes(), 0o644)
}

func (r *release) packaged(name string) string {
	return filepath.Join(r.source, "deploy", "package", name)
}

func (r *release) packageContents(binary string, d distribution) (contents files.Contents, err error) {
	add := func(kind, source, destination, owner, group string, mode fs.FileMode) {
		contents = append(contents, &files.Content{
			Type: kind, Source: source, Destination: destination,
			FileInfo: &files.ContentFileInfo{Owner: owner, Group: group, Mode: mode, MTime: r.time},
		})
	}
	file := func(source, destination string) { add(files.TypeFile, source, destination, "root", "root", 0o644) }
	settings := func(dir, name string) {
		if d.ownsSettings {
			add(files.TypeConfigNoReplace, r.packaged(name), dir+"/"+name, "root", "root", 0o644)
		}
	}

	// The node's private key goes into its directory of settings.
	add(files.TypeDir, "", "/etc/tidemark", "root", "tidemark", 0o750)
	settings("/etc/tidemark", "tidemark.yaml")
	add(files.TypeDir, "", "/var/lib/tidemark", "tidemark", "tidemark", 0o750)
	settings("/etc/tidemark", "backup.env")
	add(files.TypeDir, "", "/var/backups/tidemark", "tidemark", "tidemark", 0o750)
	for _, unit := range []string{"tidemark.service", "tidemark-backup.service", "tidemark-backup.timer"} {
		file(r.packaged(unit), "/usr/lib/systemd/system/"+unit)
	}
	for _, server := range servers {
		dir := "/etc/" + server.user
		add(files.TypeDir, "", dir, "root", server.user, 0o750)
		settings(dir, server.settings)
		file(r.packaged(server.unit), "/usr/lib/systemd/system/"+server.unit)
	}
	installed, err := r.installed(binary)
	if err != nil {
		return nil, err
	}
	root := filepath.Join(r.scratch, "package")
	if err := writeFiles(root, installed); err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(installed)) {
		add(files.TypeFile, filepath.Join(root, name), "/"+name, "root", "root", modeOf(name, false))
	}
	add(files.TypeSymlink, "../../tidemark", "/"+documentDir+"/manual", "root", "root", 0o777)

	manuals, err := r.manuals()
	if err != nil {
		return nil, err
	}
	file(filepath.Join(manuals, "tidemark.bash"), "/usr/share/bash-completion/completions/tidemark")
	file(filepath.Join(manuals, "tidemark.fish"), "/usr/share/fish/vendor_completions.d/tidemark.fish")
	file(filepath.Join(manuals, "tidemark.zsh"), d.zsh+"/_tidemark")
	pages, err := filepath.Glob(filepath.Join(manuals, "*.1.gz"))
	for _, page := range pages {
		file(page, "/usr/share/man/man1/"+filepath.Base(page))
	}
	return contents, err
}

// documentDir is where the licences are.
const documentDir = "usr/share/doc/tidemark"

// manuals returns a directory with the completions and the compressed man pages. It writes them once.
func (r *release) manuals() (dir string, err error) {
	dir = filepath.Join(r.scratch, "manuals")
	if err := os.Mkdir(dir, 0o755); errors.Is(err, fs.ErrExist) {
		return dir, nil
	} else if err != nil {
		return "", err
	}
	// These settings share most of the compiled packages with those of a binary.
	settings := []string{fmt.Sprint("SOURCE_DATE_EPOCH=", r.time.Unix()), "TZ=UTC", "CGO_ENABLED=0"}
	if _, err := r.run(settings, "go", "run", "-trimpath", "./cmd/tidemark/manuals", dir); err != nil {
		return "", err
	}
	pages, err := filepath.Glob(filepath.Join(dir, "*.1"))
	for _, page := range pages {
		content, unread := os.ReadFile(page)
		err = errors.Join(err, unread, writeCompressed(page+".gz", content))
	}
	return dir, err
}

func writeCompressed(path string, content []byte) error {
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err := w.Write(content)
	return errors.Join(err, w.Close(), os.WriteFile(path, compressed.Bytes(), 0o644))
}
