package buckettest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"
	"sync"
	"time"

	"tidemark/housekeeping/archive/bucket"
)

// Memory returns an empty bucket in memory. It works in a bubble of testing/synctest, and lists in the order of names.
func Memory() bucket.Bucket { return &memory{objects: map[string]stored{}} }

type memory struct {
	mu      sync.Mutex
	objects map[string]stored
}

type stored struct {
	content  []byte
	modified time.Time
}

func (m *memory) String() string { return "memory://bucket" }

func (m *memory) Check(ctx context.Context) error { return ctx.Err() }

func (m *memory) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	data, err := io.ReadAll(content)
	if err := cmp.Or(bucket.CheckName(name), ctx.Err(), err); err != nil {
		return err
	}
	if size >= 0 && int64(len(data)) != size {
		return fmt.Errorf("the content does not have the stated size of %d bytes", size)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.objects[name] = stored{data, time.Now()}
	return nil
}

func (m *memory) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	if err := cmp.Or(bucket.CheckName(name), ctx.Err()); err != nil {
		return nil, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	object, ok := m.objects[name]
	if !ok {
		return nil, fmt.Errorf("get %s/%s: %w", m, name, bucket.ErrNotFound)
	}
	return io.NopCloser(bytes.NewReader(object.content)), nil
}

func (m *memory) Delete(ctx context.Context, name string) error {
	if err := cmp.Or(bucket.CheckName(name), ctx.Err()); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.objects, name)
	return nil
}

func (m *memory) List(ctx context.Context, prefix string) iter.Seq2[bucket.Object, error] {
	return func(yield func(bucket.Object, error) bool) {
		for _, object := range m.matching(prefix) {
			if ctx.Err() != nil {
				break
			}
			if !yield(object, nil) {
				return
			}
		}
		if err := cmp.Or(bucket.CheckPrefix(prefix), ctx.Err()); err != nil {
			yield(bucket.Object{}, err)
		}
	}
}

func (m *memory) Folders(ctx context.Context) (folders []string, err error) {
	for _, object := range m.matching("") {
		if folder, _, ok := strings.Cut(object.Name, "/"); ok {
			folders = append(folders, folder)
		}
	}
	slices.Sort(folders)
	return slices.Compact(folders), ctx.Err()
}

func (m *memory) matching(prefix string) (objects []bucket.Object) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for name, o := range m.objects {
		if strings.HasPrefix(name, prefix) {
			objects = append(objects, bucket.Object{Name: name, Size: int64(len(o.content)), Modified: o.modified})
		}
	}
	slices.SortFunc(objects, byName)
	return objects
}

func byName(a, b bucket.Object) int { return strings.Compare(a.Name, b.Name) }
