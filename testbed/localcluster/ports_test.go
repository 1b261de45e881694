package localcluster

import (
	"net/netip"
	"slices"
	"testing"
)

// An address is returned once, until it is released.
func TestFreeAddresses(t *testing.T) {
	var all []string
	for range 50 {
		addresses, err := FreeAddresses(5)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, addresses...)
	}
	slices.Sort(all)
	if distinct := slices.Compact(slices.Clone(all)); len(distinct) != 250 {
		t.Errorf("%d of 250 addresses are distinct", len(distinct))
	}
	ReleaseAddresses(all...)
	if len(owned.taken) != 0 {
		t.Errorf("%d addresses are taken after all were released", len(owned.taken))
	}
}

// Commands such as bench look for a node's HTTP port two above its client port. Four does not divide a block.
func TestAddressesOfOneCallAreConsecutive(t *testing.T) {
	for range blockSize {
		addresses, err := FreeAddresses(4)
		if err != nil {
			t.Fatal(err)
		}
		defer ReleaseAddresses(addresses...)
		first := int(netip.MustParseAddrPort(addresses[0]).Port())
		for i, address := range addresses {
			if address != loopback(first+i) {
				t.Fatalf("got %v", addresses)
			}
		}
	}
}
