package bubble

import (
	"errors"
	"net"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"
)

func TestHTTPInVirtualTime(t *testing.T) { Run(t, testHTTPInVirtualTime) }
func testHTTPInVirtualTime(t *testing.T) {
	server := StartHTTP(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { time.Sleep(time.Hour) }), nil)
	began := time.Now()
	response, err := server.Client().Get(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if took := time.Since(began); took != time.Hour {
		t.Errorf("the request took %v", took)
	}
}

func TestEachBubbleHasItsOwnNetwork(t *testing.T) {
	t.Parallel()
	var address string
	RunAlone(t, func(t *testing.T) { address = Listen(t).Addr().String() })
	RunAlone(t, func(t *testing.T) {
		if _, err := Dial(t, address); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("a dial to the port of another bubble: %v", err)
		}
	})
}

func TestOtherTestsGetTheKernel(t *testing.T) {
	t.Parallel()
	l := Listen(t)
	defer l.Close()
	conn, err := Dial(t, l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, ok := conn.(*net.TCPConn); !ok || Contains(t) {
		t.Errorf("the connection is a %T, and Contains is %v", conn, Contains(t))
	}
}

// A race detector that cannot bear this crashes here nearly always, and in a test of a cluster only rarely.
func TestTimersFireOnSeveralThreadsAtOnce(t *testing.T) {
	RunAlone(t, func(t *testing.T) {
		began := time.Now()
		var waiters sync.WaitGroup
		for range 8 {
			waiters.Go(func() {
				for range 20_000 {
					if fired := <-time.After(0); !fired.Equal(began) {
						t.Errorf("a timer that was due at %v fired at %v", began, fired)
						return
					}
				}
			})
		}
		waiters.Wait()
	})
}
