// Package overload decides who is served first when there is not enough for all, and who is not served. It knows
// amounts and clients, and nothing of what is asked. docs/reference/overload.md describes the rules for operators.
package overload

import (
	"net"
	"net/netip"
)

// Class says how urgent work is. A lower value goes first.
type Class uint8

const (
	// Cluster is what keeps the cluster running: status, membership and access.
	Cluster Class = iota
	// Write is appends, acknowledgements and other changes.
	Write
	// Sync is what a device needs to be up to date: syncs and tails.
	Sync
	// History is all other reads.
	History
	// Import is the loading of old messages.
	Import
	// Bulk is the change feed, audits and backups.
	Bulk
	classes
)

// Client is who asks for something. The zero value is the node itself.
type Client struct {
	Class Class
	// Principal is empty without authentication.
	Principal string
	// Network is a result of NetworkOf, or zero if it is not known.
	Network netip.Prefix
}

// NetworkOf returns the /24 or /48 of an address HOST:PORT, or zero if it has no IP address. That is what one customer
// of a provider commonly has to itself, or shares with its neighbours.
func NetworkOf(address string) netip.Prefix {
	parsed, _ := netip.ParseAddrPort(address)
	return networkOf(parsed.Addr())
}

// NetworkOfAddr is NetworkOf for the address of a connection.
func NetworkOfAddr(address net.Addr) netip.Prefix {
	tcp, _ := address.(*net.TCPAddr)
	return networkOf(tcp.AddrPort().Addr())
}

func networkOf(ip netip.Addr) netip.Prefix {
	ip, bits := ip.Unmap(), 48
	if ip.Is4() {
		bits = 24
	}
	network, _ := ip.Prefix(bits)
	return network
}
