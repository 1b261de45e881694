package server

import (
	"os"
	"runtime"
)

// heapRoom is the least garbage between two collections of a server that follows the change feed.
const heapRoom = 16 << 20

// keepHeapRoom makes collections rarer until release is called, unless GOGC is set. Such a server keeps little, and the
// runtime collects whenever that has doubled. The block only counts as live heap: nothing writes to it or scans it.
func keepHeapRoom() (release func()) {
	var block []byte
	if os.Getenv("GOGC") == "" {
		block = make([]byte, heapRoom)
	}
	return func() { runtime.KeepAlive(block) }
}
