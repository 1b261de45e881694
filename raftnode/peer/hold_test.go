package peer

import (
	"crypto/tls"
	"net"
	"testing"
	"time"

	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

func TestAHeldPortSaysThatItsNodeIsStarting(t *testing.T) {
	address := must.Get(localcluster.FreeAddresses(1))[0]
	defer localcluster.ReleaseAddresses(address)
	release := must.Get(Hold(address, "n1"))
	defer release()
	dial := func() net.Conn {
		conn := must.Get(net.Dial("tcp", address))
		conn.SetDeadline(time.Now().Add(time.Minute))
		return conn
	}
	plain := dial()
	if a, err := readAnswer(plain); err != nil || a.reason != ReasonStopping || a.detail != heldDetail("n1") {
		t.Errorf("the answer is %+v: %v", a, err)
	}
	plain.Close()
	secured := tls.Client(dial(), &tls.Config{ServerName: "n1"})
	if err := secured.Handshake(); !isHeld(err) {
		t.Errorf("a dialer with TLS gets %v", err)
	}
	secured.Close()
	release()
	must.Get(listenTCP(address)).Close()
}
