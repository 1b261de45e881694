package client_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/rpc"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// A node without a leader refuses each attempt after a while. Whenever the deadline falls, the write was not sent.
func TestWriteWithoutAMajorityIsNotSent(t *testing.T) {
	bubble.Run(t, testWriteWithoutAMajorityIsNotSent)
}
func testWriteWithoutAMajorityIsNotSent(t *testing.T) {
	const latency = 100 * time.Millisecond
	cluster := rpctest.Start(t, 3, rpctest.Options{Server: func(_ string, o *rpc.Options) {
		o.ServerOptions = append(o.ServerOptions, grpc.ChainUnaryInterceptor(
			func(ctx context.Context, req any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
				time.Sleep(latency)
				return handle(ctx, req)
			}), grpc.ChainStreamInterceptor(
			func(srv any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
				time.Sleep(latency)
				return handle(srv, stream)
			}))
	}})
	alone := cluster.Followers()[0]
	alone.Isolate()
	awaitUnready(t, alone)
	time.Sleep(4 * time.Second) // for three seconds, the node holds writes back for the next leader
	var callers sync.WaitGroup
	for _, name := range []string{"append", "ack"} {
		for timeout := time.Second; timeout < 1400*time.Millisecond; timeout += 40 * time.Millisecond {
			write := uses[name](t, dialReal(t, []string{alone.Address}, client.WithoutDiscovery()))
			callers.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				err := write(ctx)
				_, notSent := errors.AsType[*client.NotSentError](err)
				if !notSent || !errors.Is(err, tidemark.ErrNoLeader) {
					t.Errorf("%s within %v: %v", name, timeout, err)
				}
			})
		}
	}
	callers.Wait()
}
