package main

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

const (
	// imageUser is the user "nonroot" of the distroless images. It can write to imageVolume only.
	// The data is in a directory below that, which `tidemark rebuild` can move aside. Temporary files lie beside it.
	imageUser   = 65532
	imageVolume = "var/lib/tidemark"
	imageBinary = "usr/bin/tidemark"
)

// imageConfig is how the image runs. The Dockerfile says the same; a test compares them.
var imageConfig = v1.Config{
	User:         fmt.Sprintf("%d:%d", imageUser, imageUser),
	Env:          []string{"PATH=/usr/bin", "TIDEMARK_DATA_DIR=/" + imageVolume + "/data", "TMPDIR=/" + imageVolume},
	Volumes:      map[string]struct{}{"/" + imageVolume: {}},
	ExposedPorts: map[string]struct{}{"7400/tcp": {}, "7401/tcp": {}, "7402/tcp": {}},
	Healthcheck: &v1.HealthConfig{
		Test:     []string{"CMD", "/" + imageBinary, "health"},
		Interval: 10 * time.Second, Timeout: 5 * time.Second, StartPeriod: time.Minute, Retries: 3,
	},
	Entrypoint: []string{"/" + imageBinary},
	Cmd:        []string{"serve"},
}

// writeRoot builds the files of the image into a directory.
func (r *release) writeRoot(dir string, p platform) error {
	binary := filepath.Join(r.scratch, "tidemark")
	if err := r.build(binary, p); err != nil {
		return err
	}
	return r.fillRoot(dir, binary)
}

func (r *release) fillRoot(dir, binary string) error {
	contents, err := r.installed(binary)
	if err != nil {
		return err
	}
	contents["etc/ssl/certs/ca-certificates.crt"] = authorities()
	contents["etc/passwd"] = fmt.Appendf(nil, "tidemark:x:%d:%[1]d::/%s:\n", imageUser, imageVolume)
	contents["etc/group"] = fmt.Appendf(nil, "tidemark:x:%d:\n", imageUser)
	return errors.Join(writeFiles(dir, contents), os.MkdirAll(filepath.Join(dir, imageVolume), 0o755))
}

func modeOf(name string, isDir bool) fs.FileMode {
	if isDir || strings.HasSuffix(name, "/bin/tidemark") {
		return 0o755
	}
	return 0o644
}

// authorities returns Mozilla's root certificates in the version that go.mod pins. Those of this machine would make
// the image depend on it. It leaves out the ones that are trusted only under a condition.
func authorities() (encoded []byte) {
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			encoded = append(encoded, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})...)
		}
	}
	return encoded
}

// writeImage writes the image of a binary as a tarball of an OCI image layout.
func (r *release) writeImage(path, binary string, p platform) error {
	image, err := r.image(binary, p)
	if err != nil {
		return err
	}
	dir, err := layout.Write(filepath.Join(r.scratch, "layout-"+p.arch()), empty.Index)
	if err != nil {
		return err
	}
	err = dir.AppendImage(image, layout.WithPlatform(v1.Platform{OS: p.os(), Architecture: p.arch()}),
		layout.WithAnnotations(map[string]string{
			"org.opencontainers.image.ref.name": r.version,
			"io.containerd.image.name":          "docker.io/library/tidemark:" + r.version,
		}))
	if err != nil {
		return err
	}
	if err := r.addDockerManifest(dir, image); err != nil {
		return err
	}
	archive, err := r.archive(string(dir))
	if err != nil {
		return err
	}
	return os.WriteFile(path, archive, 0o644)
}

// addDockerManifest names the same blobs in the file that Docker's classic image store looks for.
func (r *release) addDockerManifest(dir layout.Path, image v1.Image) error {
	manifest, err := image.Manifest()
	if err != nil {
		return err
	}
	blob := func(d v1.Descriptor) string { return "blobs/" + d.Digest.Algorithm + "/" + d.Digest.Hex }
	encoded, err := json.Marshal(tarball.Manifest{{
		Config: blob(manifest.Config), RepoTags: []string{"tidemark:" + r.version},
		Layers: []string{blob(manifest.Layers[0])},
	}})
	if err != nil {
		return err
	}
	return dir.WriteFile("manifest.json", encoded, 0o644)
}

func (r *release) image(binary string, p platform) (v1.Image, error) {
	root := filepath.Join(r.scratch, "root-"+p.arch())
	if err := r.fillRoot(root, binary); err != nil {
		return nil, err
	}
	archive, err := r.archive(root)
	if err != nil {
		return nil, err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(archive)), nil }
	layer, err := tarball.LayerFromOpener(open, tarball.WithMediaType(types.OCILayer))
	if err != nil {
		return nil, err
	}
	created := v1.Time{Time: r.time}
	image := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	image, err = mutate.ConfigFile(image, &v1.ConfigFile{
		OS: p.os(), Architecture: p.arch(), Created: created, RootFS: v1.RootFS{Type: "layers"}, Config: imageConfig,
	})
	if err != nil {
		return nil, err
	}
	return mutate.Append(image, mutate.Addendum{Layer: layer, History: v1.History{Created: created}})
}

// archive returns a tarball of a directory. Owners, modes and times follow from the names alone.
func (r *release) archive(dir string) ([]byte, error) {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		header := &tar.Header{Name: name, Mode: int64(modeOf(name, entry.IsDir())), ModTime: r.time}
		if name == imageVolume {
			header.Uid, header.Gid = imageUser, imageUser
		}
		if entry.IsDir() {
			header.Name += "/"
			return w.WriteHeader(header)
		}
		content, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		header.Size = int64(len(content))
		if err := w.WriteHeader(header); err != nil {
			return err
		}
		_, err = w.Write(content)
		return err
	})
	err = errors.Join(err, w.Close())
	return archive.Bytes(), err
}
