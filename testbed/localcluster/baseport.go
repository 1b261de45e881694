package localcluster

import (
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
)

// baseOffset is how far a chosen base port is above the first port of its block. The first ports of further blocks
// are then at base + 10·i + 3, where no server of a local cluster listens.
const baseOffset = 7

// Reservation is a range of ports on loopback that Reserve and FreeAddresses leave alone, in every process, until it
// is released or this process ends.
type Reservation struct {
	// Base is the first port.
	Base  int
	locks []net.Listener
}

// Reserve chooses a base port for n nodes, with ten ports each, on which nobody listens.
func Reserve(n int) (*Reservation, error) {
	for _, block := range rand.Perm(blocks) {
		base := firstPort + block*blockSize + baseOffset
		if base+10*n-1 > lastPort {
			continue
		}
		if r, err := ReserveAt(base, n); err == nil {
			return r, nil
		}
	}
	return nil, fmt.Errorf("found no %d free ports in a row between %d and %d on 127.0.0.1", 10*n, firstPort, lastPort)
}

// ReserveAt reserves the ports of n nodes from base. It fails if one of them is in use or reserved. Of a base that
// Reserve cannot have chosen, it only checks that the ports are free now.
func ReserveAt(base, n int) (*Reservation, error) {
	r, end := &Reservation{Base: base}, base+10*n
	var locked []int
	if base%blockSize == baseOffset && base > firstPort && base < lastPort {
		for port := base - baseOffset; port < end; port += blockSize {
			lock, err := net.Listen("tcp", loopback(port))
			if err != nil {
				r.Release()
				return nil, fmt.Errorf("reserve the ports from %d: %w", base, err)
			}
			r.locks, locked = append(r.locks, lock), append(locked, port)
		}
	}
	for port := base; port < end; port++ {
		if !slices.Contains(locked, port) && !isFree(loopback(port)) {
			r.Release()
			return nil, fmt.Errorf("port %d is in use", port)
		}
	}
	return r, nil
}

// Release lets others have the ports.
func (r *Reservation) Release() {
	for _, lock := range r.locks {
		lock.Close()
	}
	r.locks = nil
}
