package pebblestore

import (
	"hash/maphash"
	"sync/atomic"

	"tidemark"
)

const (
	// scansPerListing is after how many scans of its cursors a user's devices are listed. That takes several seeks.
	scansPerListing = 6
	// maxKnownDevices bounds the look-ups that replace one scan.
	maxKnownDevices = 4
)

// knownDevices has the devices of one user. Their cursors can then be looked up, which the cache of rows answers. A
// scan for them asks each table on the disk.
type knownDevices struct {
	// index is the applied index from which scans counts, and names holds.
	index uint64
	scans int
	// names may have devices whose cursors are gone.
	names []tidemark.ReaderID
}

// get returns the devices of a user in a view that is not older than that of the last call, or false if the caller
// must scan.
func (k *knownDevices) get(v *view, user tidemark.ReaderID) (names []tidemark.ReaderID, known bool, err error) {
	if !isUser(user) || v.store.newDevices.slot(string(user)).Load() > k.index {
		*k = knownDevices{index: v.index}
	}
	if k.scans++; k.scans == scansPerListing {
		if k.names, err = v.devicesOf(tidemark.Principal(user), maxKnownDevices+1); err != nil {
			*k = knownDevices{}
		}
	}
	return k.names, k.scans >= scansPerListing && len(k.names) <= maxKnownDevices, err
}

func (k *knownDevices) size() (bytes int) {
	const stringBytes = 16
	for _, name := range k.names {
		bytes += stringBytes + len(name)
	}
	return bytes
}

// newDevices has for each user an applied index from which on none of its devices has got a new cursor. Users share
// slots. It is safe for concurrent use.
type newDevices [1 << 14]atomic.Uint64

var deviceSeed = maphash.MakeSeed()

func (n *newDevices) slot(user string) *atomic.Uint64 {
	return &n[maphash.String(deviceSeed, user)%uint64(len(n))]
}

// note is called by the batch after an applied index, when it makes a cursor.
func (n *newDevices) note(reader tidemark.ReaderID, after uint64) {
	if !isUser(reader) {
		n.slot(reader.User()).Store(after + 1)
	}
}

func (n *newDevices) setAll(index uint64) {
	for i := range n {
		n[i].Store(index)
	}
}
