// Command dist builds what is shipped: binaries, tarballs, deb and rpm packages, container images, bills of materials,
// licence notices, and their checksums. The same commit and the same version of Go give the same bytes, on any
// machine.
package main

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	source := flag.String("source", "..", "`directory` of the repository")
	out := flag.String("out", "../build/dist", "`directory` for the results; it must be empty or missing")
	platforms := flag.String("platforms", "linux/amd64,linux/arm64,darwin/amd64,darwin/arm64", "`OS/ARCH`,… to build")
	rootOf := flag.String("root-of", "", "write only the files of the image for this `OS/ARCH`, for the Dockerfile")
	flag.Parse()
	log.SetFlags(0)

	r, err := openRelease(*source)
	if err != nil {
		log.Fatal(err)
	}
	if *rootOf != "" {
		err = r.writeRoot(*out, platform(*rootOf))
	} else {
		err = r.writeAll(*out, strings.Split(*platforms, ","))
	}
	if err = errors.Join(err, r.close()); err != nil {
		log.Fatal(err)
	}
}

// writeAll writes everything for the platforms into a directory.
func (r *release) writeAll(out string, platforms []string) error {
	if old, _ := os.ReadDir(out); len(old) > 0 {
		return fmt.Errorf("%s is not empty", out)
	}
	if err := os.MkdirAll(out, 0o755); err != nil {
		return err
	}
	for _, p := range platforms {
		log.Println("building", r.version, "for", p)
		if err := r.writePlatform(out, platform(p)); err != nil {
			return fmt.Errorf("%s: %w", p, err)
		}
	}
	return writeChecksums(out)
}

func (r *release) writePlatform(out string, p platform) error {
	binary := filepath.Join(out, fmt.Sprintf("tidemark-%s-%s-%s", r.version, p.os(), p.arch()))
	if err := r.build(binary, p); err != nil {
		return err
	}
	if err := r.writeNotices(binary+"."+noticesName, binary); err != nil {
		return err
	}
	if err := r.writeTarball(binary); err != nil {
		return err
	}
	if err := r.writeSBOM(binary+".spdx.json", binary); err != nil || p.os() != "linux" {
		return err
	}
	for _, format := range []string{"deb", "rpm"} {
		if _, err := r.writePackage(out, format, binary, p); err != nil {
			return err
		}
	}
	return r.writeImage(binary+".oci.tar", binary, p)
}

// checksumsName is the file that `sha256sum --check` reads.
const checksumsName = "SHA256SUMS"

func writeChecksums(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	var sums []byte
	for _, entry := range entries {
		content, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			return err
		}
		sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(content), entry.Name())
	}
	return os.WriteFile(filepath.Join(dir, checksumsName), sums, 0o644)
}
