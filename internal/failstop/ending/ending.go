// Package ending ends the process even if something else hangs.
package ending

import (
	"os"
	"sync"
	"time"
)

// Patience is how long Exit waits for its last reports. A log line can hang on a disk, or on a pipe
// that nobody reads.
const Patience = time.Second

// Exit ends the process with the status after all report functions have returned, or after
// Patience. It runs each function in its own goroutine, so that none waits for another. Exit does
// not return.
//
// A thread that waits for a disk inside the kernel may not react to signals. It then keeps the
// process, with its connections, alive until the kernel gives up the call.
func Exit(status int, tell ...func()) {
	time.AfterFunc(Patience, func() { os.Exit(status) })
	var told sync.WaitGroup
	for _, f := range tell {
		told.Go(f)
	}
	told.Wait()
	os.Exit(status)
}
