package device

import (
	"maps"
	"slices"
	"sync"

	"tidemark/device/internal/record"
)

// Wipe removes everything from a store that is not in use, as a logout does.
func Wipe(store Store) error { return store.Commit(&Batch{Deletes: [][2]string{{"", record.LastKey}}}) }

// Memory is a Store that forgets everything with its process. The zero value is empty.
type Memory struct {
	mu     sync.RWMutex
	values map[string][]byte
	// keys are sorted.
	keys []string
}

func (m *Memory) span(first, last string) (from, to int) {
	from, _ = slices.BinarySearch(m.keys, first)
	to, _ = slices.BinarySearch(m.keys, last+"\x00")
	return from, max(from, to)
}

// Scan implements Store.
func (m *Memory) Scan(first, last string, visit func(key string, value []byte) error) error {
	m.mu.RLock()
	defer m.mu.RUnlock()
	from, to := m.span(first, last)
	for _, key := range m.keys[from:to] {
		if err := visit(key, m.values[key]); err != nil {
			return err
		}
	}
	return nil
}

// Commit implements Store.
func (m *Memory) Commit(b *Batch) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, deleted := range b.Deletes {
		from, to := m.span(deleted[0], deleted[1])
		for _, key := range m.keys[from:to] {
			delete(m.values, key)
		}
		m.keys = slices.Delete(m.keys, from, to)
	}
	if m.values == nil {
		m.values = map[string][]byte{}
	}
	for _, key := range slices.Sorted(maps.Keys(b.Puts)) {
		if at, found := slices.BinarySearch(m.keys, key); !found {
			m.keys = slices.Insert(m.keys, at, key)
		}
		m.values[key] = b.Puts[key]
	}
	return nil
}
