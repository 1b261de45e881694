// Package bubble runs tests of servers and clients in virtual time, where a busy machine changes no outcome.
//
// Run puts a test into a bubble of testing/synctest and gives it a loopback network in memory. Listen, Dialer and
// the other functions use that network for such a test, and the kernel's for any other. One harness therefore
// serves both kinds of test. Package rpctest is such a harness.
//
// The clock of a bubble moves only while all its goroutines wait for channels, timers, condition variables or wait
// groups. Work takes no time, so a loop that polls or retries must sleep. A goroutine that waits for a mutex or a
// real socket stops the clock: the test hangs, and -timeout shows where.
//
// Only tests may import it.
package bubble

import (
	"context"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"tidemark/testbed/simnet"
)

// grace is how long goroutines may outlive the cleanups of their test. After it they count as a leak.
const grace = time.Minute

// epoch is when each test begins. A bubble begins in the year 2000, where the dates of fixtures lie in the future.
var epoch = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

// networks maps the *testing.T of each running bubble to its *simnet.Loopback.
var networks sync.Map

// Test is the part of testing.TB that this package needs. Examples can provide it too.
type Test interface {
	Helper()
	Fatal(args ...any)
}

// Run runs test in a bubble, in parallel with other tests. The test must not call T.Run or T.Parallel.
func Run(t *testing.T, test func(*testing.T)) {
	t.Helper()
	t.Parallel()
	RunAlone(t, test)
}

// RunAlone is Run for a test that measures the whole process, such as its memory or its goroutines.
func RunAlone(t *testing.T, test func(*testing.T)) {
	t.Helper()
	RunBare(t, func(t *testing.T) {
		time.Sleep(time.Until(epoch))
		networks.Store(t, simnet.NewLoopback())
		t.Cleanup(func() {
			time.Sleep(grace)
			networks.Delete(t)
		})
		test(t)
	})
}

// RunBare is synctest.Test for a test that runs Raft, and brings its own network. A goroutine that outlives the test
// fails only that test, and one that Raft's library has left waiting fails none.
func RunBare(t *testing.T, test func(*testing.T)) {
	t.Helper()
	var label string
	defer func() { reportLeaks(t, label, recover()) }()
	synctest.Test(t, func(t *testing.T) {
		label = currentLabel()
		test(t)
	})
}

// Subtest is T.Run with Run. It returns before the subtest starts.
func Subtest(t *testing.T, name string, test func(*testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { Run(t, test) })
}

// Contains reports whether t runs in a bubble of this package.
func Contains(t Test) bool { return networkOf(t) != nil }

func networkOf(t Test) *simnet.Loopback {
	found, _ := networks.Load(t)
	network, _ := found.(*simnet.Loopback)
	return network
}

// Listen listens on a new port of the test's loopback network. The caller closes the listener.
func Listen(t Test) net.Listener {
	t.Helper()
	l, err := ListenAt(t, "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// ListenAt is net.Listen for TCP on the test's network.
func ListenAt(t Test, address string) (net.Listener, error) {
	if network := networkOf(t); network != nil {
		return network.Listen("tcp", address)
	}
	return net.Listen("tcp", address)
}

// Dialer returns net.Dialer.DialContext for the test's network.
func Dialer(t Test) func(ctx context.Context, network, address string) (net.Conn, error) {
	if network := networkOf(t); network != nil {
		return network.Dial
	}
	return new(net.Dialer).DialContext
}

// Dial is net.Dial for TCP on the test's network.
func Dial(t Test, address string) (net.Conn, error) {
	return Dialer(t)(context.Background(), "tcp", address)
}

// DialOption makes a gRPC client use the test's network.
func DialOption(t Test) grpc.DialOption {
	network := networkOf(t)
	if network == nil {
		return grpc.EmptyDialOption{}
	}
	return grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		return network.Dial(ctx, "tcp", address)
	})
}
