package localcluster

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
)

// FreeAddresses chooses ports in [firstPort, lastPort]. The range lies below the ports that systems
// use for outgoing connections, so the port of a stopped node stays free until the node starts
// again. The range is divided into blocks. A process owns a block by listening on its first port;
// other processes then leave the rest of the block alone, even if nobody listens there.
const (
	firstPort = 20_000
	lastPort  = 31_999
	blockSize = 100
	blocks    = (lastPort - firstPort + 1) / blockSize
)

// owned are the blocks of this process.
var owned struct {
	sync.Mutex
	// locks are the listeners that own blocks. They stay open until the process ends.
	locks []net.Listener
	// blocks are the first ports of the blocks.
	blocks []int
	// next is the next port to return, and end the end of its block.
	next, end int
	// taken are the addresses that were returned and not released.
	taken map[string]bool
}

// FreeAddresses returns n addresses on loopback that nobody listens on. No other call, in any
// process, returns them until this process ends or releases them. Their ports are consecutive, as
// those of a node are by default, so n must be less than 100.
func FreeAddresses(n int) ([]string, error) {
	owned.Lock()
	defer owned.Unlock()
	if owned.taken == nil {
		owned.taken = make(map[string]bool)
	}
	var addresses []string
	for tries := 0; len(addresses) < n; tries++ {
		if tries == 100*n {
			return nil, errors.New("found no free ports on 127.0.0.1")
		}
		if owned.next == owned.end {
			if err := nextBlock(); err != nil {
				return nil, err
			}
			addresses = nil
		}
		address := loopback(owned.next)
		owned.next++
		if owned.taken[address] || !isFree(address) {
			addresses = nil
			continue
		}
		addresses = append(addresses, address)
	}
	for _, address := range addresses {
		owned.taken[address] = true
	}
	return addresses, nil
}

// isFree is false if a program that does not know the blocks listens at the address.
func isFree(address string) bool {
	listener, err := net.Listen("tcp", address)
	return err == nil && listener.Close() == nil
}

// ReleaseAddresses allows FreeAddresses to return the addresses again.
func ReleaseAddresses(addresses ...string) {
	owned.Lock()
	defer owned.Unlock()
	for _, address := range addresses {
		delete(owned.taken, address)
	}
}

// nextBlock continues in a new block or, if other processes own all of them, in one of this
// process.
func nextBlock() error {
	for _, block := range rand.Perm(blocks) {
		first := firstPort + block*blockSize
		lock, err := net.Listen("tcp", loopback(first))
		if err != nil {
			continue
		}
		owned.locks, owned.blocks = append(owned.locks, lock), append(owned.blocks, first)
		owned.next, owned.end = first+1, first+blockSize
		return nil
	}
	if len(owned.blocks) > 0 {
		first := owned.blocks[rand.IntN(len(owned.blocks))]
		owned.next, owned.end = first+1, first+blockSize
		return nil
	}
	return errors.New("found no free ports on 127.0.0.1")
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
