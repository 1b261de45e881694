package record

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	pb "tidemark/rpc/tidemarkv1"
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

// A key is a letter and a name. No name has a control character, and all are below LastKey.
const (
	AccountKey     = "a"
	BlocksKey      = "b"
	TimelinePrefix = "t"
	OutboxPrefix   = "o"
	PreviewPrefix  = "p"
	ShelfPrefix    = "i"
	LastKey        = "\xff"
)

// MessageKey returns the key of an entry.
func MessageKey(timeline string, seq uint64) string {
	return fmt.Sprintf("m%s\x01%016x", timeline, seq)
}

// SummaryKey returns the key of a message's summary.
func SummaryKey(timeline string, seq uint64) string { return "s" + MessageKey(timeline, seq)[1:] }

// OutboxKey returns the key of an operation.
func OutboxKey(order uint64) string { return fmt.Sprintf("%s%016x", OutboxPrefix, order) }

// Account is the record at AccountKey.
type Account struct {
	// Layout counts the migrations that the store has had.
	Layout  int    `json:"layout"`
	Reader  string `json:"reader"`
	History string `json:"history"`
	// SaltKey is the random secret that salts are made from, or empty before the first one.
	SaltKey string `json:"salt_key,omitempty"`
	// Listed says that the whole list was read once.
	Listed bool `json:"listed,omitempty"`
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
	// Mentions says that the stored list counts mentions. OffsetMillis is the cluster's clock minus the device's.
	Mentions     bool  `json:"mentions,omitempty"`
	OffsetMillis int64 `json:"offset_millis,omitempty"`
	// Terms says that the store has the format with timers, collapsed threads, levels and blocks.
	Terms bool `json:"terms,omitempty"`
	// InboxReached is a SeqId of the inbox that the device's cursor may have although the stream stands before it.
	InboxReached uint64 `json:"inbox_reached,omitempty"`
	// Former are the readers whose store this was before it was adopted.
	Former []string `json:"former,omitempty"`
}

// Migration adds to a batch what turns a store of one layout into the next.
type Migration func(Store, *Batch) error

// OpenAccount reads the account, or creates it. Each migration is one transaction with its number.
func OpenAccount(store Store, reader string, c Config) (a Account, err error) {
	migrations := c.Migrations
	found := false
	err = store.Scan(AccountKey, AccountKey, func(_ string, value []byte) error {
		found = true
		return Decode(value, &a)
	})
	switch {
	case err != nil:
		return a, err
	case !found:
		a = Account{Layout: len(migrations), Reader: reader}
		return a, store.Commit(&Batch{Puts: map[string][]byte{AccountKey: Encode(a)}})
	case a.Reader != reader && (!c.AdoptCopy || !strings.HasPrefix(a.Reader, c.User+"#")):
		return a, fmt.Errorf("%w: %s", ErrOtherAccount, a.Reader)
	case a.Layout > len(migrations) || a.Layout < 0:
		return a, fmt.Errorf("%w: its layout is %d, and this one knows %d", ErrNewer, a.Layout, len(migrations))
	}
	for _, migrate := range migrations[a.Layout:] {
		a.Layout++
		batch := &Batch{Puts: map[string][]byte{AccountKey: Encode(a)}}
		if err := migrate(store, batch); err != nil {
			return a, err
		}
		if err := store.Commit(batch); err != nil {
			return a, err
		}
	}
	return a, nil
}

// Decode reads a record. Its error wraps ErrCorrupt.
func Decode(value []byte, into any) error {
	if err := json.Unmarshal(value, into); err != nil {
		return fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	return nil
}

// Encode returns a record as it is stored.
func Encode(v any) []byte {
	encoded, _ := json.Marshal(v) // the types of this package always can
	return encoded
}

// MaxRemembered bounds Timeline.Recalled, Timeline.Withdrawn and account.Quit.
const MaxRemembered = 256

// Remember returns a copy of a list that ends with a name.
func Remember(names []string, name string) []string {
	names = append(Without(names, name), name)
	return names[max(0, len(names)-MaxRemembered):]
}

// Without returns a copy of a list that lacks a name.
func Without(names []string, name string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(other string) bool { return other == name })
}

// FormatHistory returns a history as Account has it.
func FormatHistory(h *pb.History) string {
	return h.GetClusterId() + "/" + strconv.Itoa(int(h.GetEpoch()))
}

// ParseHistory is the reverse. It returns nil unless the history names a cluster.
func ParseHistory(history string) *pb.History {
	at := strings.LastIndexByte(history, '/')
	epoch, err := strconv.ParseUint(history[at+1:], 10, 32)
	if at <= 0 || err != nil {
		return nil
	}
	return &pb.History{ClusterId: history[:at], Epoch: uint32(epoch)}
}
