package model

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/klauspost/compress/zstd"

	"tidemark/client"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/node"
)

// eraseNow erases at once, as the manual says, and searches every file and object for texts that were removed.
func eraseNow(w *world) bool {
	w.passExpiries(shortTimer)
	s := w.live
	w.log(s, "erases its files, and collects all garbage")
	w.backups = nil // they lose runs, and the log no longer reaches them
	if w.drill != nil && w.drill.claimed.Load() != nil {
		endDrill(w) // its objects have texts that the live cluster has erased
	}
	held := s.held()
	found := findings{}
	must(s.admin.Cluster().Erase(w.ctx, nil))
	for _, d := range s.disks {
		found.searchFiles(vfs.Default, d.dataDir)
		found.searchFiles(d.store, node.StoreDir(d.dataDir))
	}
	check(found.erasedAmong(held))
	// The objects of another cluster stay until that one has been silent for a while.
	await(func() error {
		takeOverArchive(w, s)
		_, err := s.admin.Cluster().Archive().Collect(w.ctx, client.CollectOptions{Grace: new(time.Duration(0))})
		if err != nil {
			return err
		}
		objects := findings{}
		objects.searchBucket(w)
		maps.Copy(found, objects)
		return objects.erasedAmong(held)
	})
	// A restore compresses the tables that it writes, so the search cannot find every text.
	if len(held) > 0 && len(found) == 0 {
		failf("the search finds none of the %d texts that the cluster has", len(held))
	}
	return true
}

// findings has a place for each text.
type findings map[string]string

func (f findings) search(place string, content []byte) {
	for _, text := range textPattern.FindAll(content, -1) {
		f[string(text)] = place
	}
}

func (f findings) erasedAmong(held map[string]bool) error {
	for _, text := range slices.Sorted(maps.Keys(f)) {
		if !held[text] {
			return fmt.Errorf("%s was erased, and is still in %s", text, f[text])
		}
	}
	return nil
}

// searchFiles skips what the running node removes meanwhile.
func (f findings) searchFiles(files vfs.FS, path string) {
	info, err := files.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	if check(err); info.IsDir() {
		for _, name := range must(files.List(path)) {
			f.searchFiles(files, files.PathJoin(path, name))
		}
		return
	}
	file, err := files.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	check(err)
	defer file.Close()
	f.search(path, must(io.ReadAll(file)))
}

func (f findings) searchBucket(w *world) {
	decoder := must(zstd.NewReader(nil, zstd.WithDecoderConcurrency(1)))
	defer decoder.Close()
	for object, err := range w.bucket.List(w.ctx, "") {
		check(err)
		body, err := w.bucket.Get(w.ctx, object.Name)
		if errors.Is(err, bucket.ErrNotFound) {
			continue
		}
		check(err)
		content := must(io.ReadAll(body))
		check(body.Close())
		if !strings.HasSuffix(object.Name, ".json") {
			content = must(decoder.DecodeAll(content, nil))
		}
		f.search("the object "+object.Name, content)
	}
}
