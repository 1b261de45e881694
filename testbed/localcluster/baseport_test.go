package localcluster

import (
	"net"
	"testing"
)

// Reserved ports are not given out again although nobody listens there yet, also beyond the first block.
func TestReservedPortsStayReserved(t *testing.T) {
	r, err := Reserve(12)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Release()
	for _, base := range []int{r.Base, r.Base + blockSize} {
		if other, err := ReserveAt(base, 1); err == nil {
			other.Release()
			t.Errorf("port %d was reserved twice", base)
		}
	}
	for port := r.Base; port < r.Base+120; port++ {
		if (port-r.Base)%10 != 3 && !isFree(loopback(port)) {
			t.Errorf("a server cannot listen on port %d", port)
		}
	}
}

func TestPortsInUseAreNotReserved(t *testing.T) {
	r, err := Reserve(1)
	if err != nil {
		t.Fatal(err)
	}
	stranger, err := net.Listen("tcp", loopback(r.Base+5))
	if err != nil {
		t.Fatal(err)
	}
	defer stranger.Close()
	r.Release()
	if _, err := ReserveAt(r.Base, 1); err == nil {
		t.Error("a port that is in use was reserved")
	}
}
