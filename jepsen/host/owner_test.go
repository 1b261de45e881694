//go:build linux

package host

import (
	"net"
	"os"
	"testing"
)

func TestFarSocket(t *testing.T) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	far, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer far.Close()
	near, err := listener.AcceptTCP()
	if err != nil {
		t.Fatal(err)
	}
	defer near.Close()

	inode := farSocket(near)
	if want := searchSocket(near); inode != want || !hasSocket(os.Getpid(), inode) {
		t.Errorf("got the inode %q; the table has %q", inode, want)
	}
	if _, ok := askForSocket(near); !ok {
		t.Log("this kernel answers no question about one socket")
	}
	far.Close()
	if inode := farSocket(near); inode != "" {
		t.Errorf("a closed end has the inode %q", inode)
	}
}
