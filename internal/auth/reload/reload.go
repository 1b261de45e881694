// Package reload keeps a value, such as a certificate or a token, current with the files that it is parsed from.
//
// It compares contents. That works for every way to replace a file, such as the symbolic links of Kubernetes.
package reload

import (
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"tidemark/internal/files/textfile"
)

// Parse returns the value of the texts, which are in the order of the files. old is the value in force, or nil at the
// start. After an error, old stays in force.
type Parse[T any] func(old *T, texts []string) (*T, error)

// Files hold the last value that their contents gave. All methods are safe for concurrent use.
type Files[T any] struct {
	names []string
	parse Parse[T]
	// once marks the files that cannot be read twice, such as pipes.
	once    []bool
	current atomic.Pointer[T]
	readAt  atomic.Pointer[time.Time]

	mu    sync.Mutex
	texts []string
	state State
}

// State is the outcome of the last reading.
type State struct {
	// Names are the paths of the files, for messages.
	Names string
	// Changes counts how often new contents were put in force.
	Changes int
	// Broken says why the present contents are not in force; nil if they are.
	Broken error
}

// Source is a Files of any type.
type Source interface{ Reload() State }

// Open reads and parses the files.
func Open[T any](parse Parse[T], names ...string) (*Files[T], error) {
	f := &Files[T]{names: names, parse: parse, state: State{Names: strings.Join(names, " and ")}}
	for _, name := range names {
		f.once = append(f.once, !IsRepeatable(name))
	}
	if err := f.load(); err != nil {
		return nil, err
	}
	return f, nil
}

// IsRepeatable reports whether a file can be read again. A second read of a pipe is empty, or waits for ever.
func IsRepeatable(name string) bool {
	info, err := os.Stat(name)
	return err != nil || info.Mode().IsRegular()
}

// maxAge bounds what frequent calls of Current cost. It is shorter than the pause before a retry of a call.
const maxAge = 20 * time.Millisecond

// Current returns the value, after reading the files unless that has just happened. It returns the same pointer
// until the contents change. A call does not wait for another one that is reading.
func (f *Files[T]) Current() *T {
	if time.Since(*f.readAt.Load()) >= maxAge && f.mu.TryLock() {
		defer f.mu.Unlock()
		f.state.Broken = f.load()
	}
	return f.current.Load()
}

// Reload puts the files in force if they have changed.
func (f *Files[T]) Reload() State {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.state.Broken = f.load()
	return f.state
}

func (f *Files[T]) load() error {
	f.readAt.Store(new(time.Now()))
	old := f.current.Load()
	texts := make([]string, len(f.names))
	for i, name := range f.names {
		if old != nil && f.once[i] {
			texts[i] = f.texts[i]
			continue
		}
		text, err := textfile.Read(name)
		if err != nil {
			return err
		}
		texts[i] = string(text)
	}
	if old != nil && slices.Equal(texts, f.texts) {
		return nil
	}
	next, err := f.parse(old, texts)
	if err != nil {
		return err
	}
	if old != nil {
		f.state.Changes++
	}
	f.texts = texts
	f.current.Store(next)
	return nil
}
