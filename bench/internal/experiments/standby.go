package experiments

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/testbed/measure"
)

func (c *commands) standby() suite.Experiment {
	const rate, near, far, down = 5000, "nearby", "200 ms away", "down"
	variant := func(name string, roundTrip time.Duration) suite.Variant {
		return suite.Variant{Name: name, Load: func(ctx context.Context, t *suite.Turn) error {
			kill, err := startStandby(ctx, t, roundTrip)
			if err == nil && name == down {
				err = kill()
			}
			if err != nil {
				return err
			}
			var report struct{ Runs []measure.Run }
			err = t.Bench(ctx, t.Driver, &report, "append", "--modes", "sdk", "--callers", "256",
				fmt.Sprint("--rate=", rate), "--duration", c.duration.String())
			for _, run := range report.Runs {
				t.RecordTime("p50", run.Latency.P50)
				t.RecordTime("p99", run.Latency.P99)
			}
			return err
		}}
	}
	return suite.Experiment{
		Name: "standby",
		Method: fmt.Sprintf("`tidemark bench append` makes %s appends a second for %v on three new voters. They reach "+
			"their standby through a proxy, which adds the round trip.", count(rate), c.duration),
		Cluster:   suite.Cluster{Nodes: 3},
		Variants:  []suite.Variant{variant(near, 0), variant(far, 200*time.Millisecond), variant(down, 0)},
		Reference: near, Rounds: 5, WithoutBaseline: true,
		Goals: []suite.Goal{
			{Figure: "p99", Variant: far, Over: near, AtMost: 1.2},
			{Figure: "p99", Variant: down, Over: near, AtMost: 1.2},
		},
	}
}

// startStandby returns when a standby at some distance keeps up.
func startStandby(ctx context.Context, t *suite.Turn, roundTrip time.Duration) (kill func() error, err error) {
	proxy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	t.Defer(proxy.Close)
	node, err := t.Join()
	if err != nil {
		return nil, err
	}
	t.Nodes = t.Nodes[:len(t.Nodes)-1] // it is no endpoint
	node.Args = append(node.Args, "--standby", "--raft-advertise", proxy.Addr().String())
	if err := node.Start(); err != nil {
		return nil, err
	}
	t.Defer(node.Kill)
	go forwardLate(proxy, node.RaftListen, roundTrip/2)
	ctx, cancel := context.WithTimeout(ctx, suite.Patience)
	defer cancel()
	return node.Kill, node.WaitReady(ctx)
}

// forwardLate forwards connections until the listener closes, and delays each direction.
func forwardLate(l net.Listener, address string, delay time.Duration) {
	for {
		caller, err := l.Accept()
		if err != nil {
			return
		}
		callee, err := net.Dial("tcp", address)
		if err != nil {
			caller.Close()
			continue
		}
		go copyLate(callee, caller, delay)
		go copyLate(caller, callee, delay)
	}
}

func copyLate(to, from net.Conn, delay time.Duration) {
	type packet struct {
		data []byte
		due  time.Time
	}
	inFlight := make(chan packet, 1024)
	go func() {
		defer close(inFlight)
		for buffer := make([]byte, 64<<10); ; {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			inFlight <- packet{bytes.Clone(buffer[:n]), time.Now().Add(delay)}
		}
	}()
	defer to.Close()
	for p := range inFlight {
		time.Sleep(time.Until(p.due))
		_, _ = to.Write(p.data) // the other direction notices a broken connection, and closes from
	}
}
