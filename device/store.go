package device

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
)

// Store keeps values by keys, in the order of their bytes. One account of one device has one. Its methods are safe for
// concurrent use.
type Store interface {
	// Scan calls visit for the keys from first to last, both included, until it fails. A value lasts for one call.
	Scan(first, last string, visit func(key string, value []byte) error) error
	// Commit makes all of a batch durable, or nothing of it.
	Commit(*Batch) error
}

// Batch is one transaction. Deletes come first.
type Batch struct {
	// Deletes has the first and the last key of each range.
	Deletes [][2]string
	Puts    map[string][]byte
}

// Errors of Open. After either, Wipe makes the store usable again: the cluster has everything but the outbox.
var (
	ErrCorrupt = errors.New("the local store is damaged")
	ErrNewer   = errors.New("the local store was written by a newer version")
)

// ErrOtherAccount refuses the store of another user or device.
var ErrOtherAccount = errors.New("the local store belongs to another account")

// A key is a letter and a name. No name has a control character, and all are below lastKey.
const (
	accountKey     = "a"
	timelinePrefix = "t"
	outboxPrefix   = "o"
	previewPrefix  = "p"
	lastKey        = "\xff"
)

func messageKey(timeline string, seq uint64) string {
	return fmt.Sprintf("m%s\x01%016x", timeline, seq)
}
func summaryKey(timeline string, seq uint64) string { return "s" + messageKey(timeline, seq)[1:] }
func outboxKey(order uint64) string                 { return fmt.Sprintf("%s%016x", outboxPrefix, order) }

// account is the record at accountKey.
type account struct {
	// Layout counts the migrations that the store has had.
	Layout  int    `json:"layout"`
	Reader  string `json:"reader"`
	History string `json:"history"`
	// SaltKey is the random secret that salts are made from, or empty before the first one.
	SaltKey string `json:"salt_key,omitempty"`
	// Missed says that a part of the inbox was skipped or trimmed, and the list has not been read since.
	Missed bool `json:"missed,omitempty"`
	// Quit has the conversations that the user has left by this device, the newest last. Restored says that the history
	// has changed since the list was compared with them.
	Quit     []string `json:"quit,omitempty"`
	Restored bool     `json:"restored,omitempty"`
	// Token is that of the last sync of the dialogs, or empty if the whole list has to be read. Forgotten has the
	// dialogs that it covers and the device has dropped. InboxMillis is when a sync last followed the inbox's cursor.
	Token       string   `json:"token,omitempty"`
	Forgotten   []string `json:"forgotten,omitempty"`
	InboxMillis int64    `json:"inbox_millis,omitempty"`
	// Mentions says that the last gateway knew tags. OffsetMillis is the cluster's clock minus the device's.
	Mentions     bool  `json:"mentions,omitempty"`
	OffsetMillis int64 `json:"offset_millis,omitempty"`
}

// Migration adds to a batch what turns a store of one layout into the next.
type Migration func(Store, *Batch) error

// openAccount reads the account, or creates it. Each migration is one transaction with its number.
func openAccount(store Store, reader string, migrations []Migration) (a account, err error) {
	found := false
	err = store.Scan(accountKey, accountKey, func(_ string, value []byte) error {
		found = true
		return decode(value, &a)
	})
	switch {
	case err != nil:
		return a, err
	case !found:
		a = account{Layout: len(migrations), Reader: reader}
		return a, store.Commit(&Batch{Puts: map[string][]byte{accountKey: encode(a)}})
	case a.Reader != reader:
		return a, fmt.Errorf("%w: %s", ErrOtherAccount, a.Reader)
	case a.Layout > len(migrations) || a.Layout < 0:
		return a, fmt.Errorf("%w: its layout is %d, and this one knows %d", ErrNewer, a.Layout, len(migrations))
	}
	for _, migrate := range migrations[a.Layout:] {
		a.Layout++
		batch := &Batch{Puts: map[string][]byte{accountKey: encode(a)}}
		if err := migrate(store, batch); err != nil {
			return a, err
		}
		if err := store.Commit(batch); err != nil {
			return a, err
		}
	}
	return a, nil
}

func decode(value []byte, into any) error {
	if err := json.Unmarshal(value, into); err != nil {
		return fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	return nil
}

// Wipe removes everything from a store that is not in use, as a logout does.
func Wipe(store Store) error { return store.Commit(&Batch{Deletes: [][2]string{{"", lastKey}}}) }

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
