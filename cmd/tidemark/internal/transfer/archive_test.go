package transfer_test

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// connectCold starts a node with messages of bob in each of a, cold and z. While failure holds an error, reads and
// revisions of cold get it. Every page has one message at most, as pages may be short while the archive is down.
func connectCold(t *testing.T) (c *client.Client, failure *atomic.Pointer[error]) {
	failure = &atomic.Pointer[error]{}
	fail := func(ctx context.Context, r any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
		read, _ := r.(*pb.ReadRequest)
		revise, _ := r.(*pb.ReviseRequest)
		if err := failure.Load(); err != nil && read.GetTimeline()+revise.GetTimeline() == "cold" {
			return nil, *err
		}
		if read != nil {
			read.Limit = 1
		}
		return next(ctx, r)
	}
	cluster := rpctest.Start(t, 1, rpctest.Options{Server: func(_ string, o *rpc.Options) {
		o.ServerOptions = append(o.ServerOptions, grpc.ChainUnaryInterceptor(fail))
	}})
	c, err := client.New(cluster.Addresses(), client.WithDialOptions(bubble.DialOption(t)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	for _, timeline := range []tidemark.TimelineID{"a", "a", "cold", "cold", "z", "z"} {
		if _, err := c.Append(t.Context(), client.Draft{Timeline: timeline, Sender: "bob"}); err != nil {
			t.Fatal(err)
		}
	}
	return c, failure
}

// failsClearly checks that run ends with each error of the archive. It then ends an outage while run waits.
func failsClearly(t *testing.T, failure *atomic.Pointer[error], run func(context.Context) error) {
	t.Helper()
	for _, want := range []error{tidemark.ErrArchiveDamaged, tidemark.ErrArchiveUnavailable} {
		failure.Store(&want)
		ctx, cancel := context.WithTimeout(t.Context(), 4500*time.Millisecond)
		err := run(ctx)
		cancel()
		if !errors.Is(err, want) || errors.Is(err, tidemark.ErrCorrupt) || errors.Is(err, tidemark.ErrOutcomeUnknown) {
			t.Fatalf("got %v, want %v", err, want)
		}
	}
	time.AfterFunc(3*time.Second, func() { failure.Store(nil) })
	if err := run(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestExportWithAFailingArchive(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, failure := connectCold(t)
		failsClearly(t, failure, func(ctx context.Context) error {
			summary, err := new(transfer.Export).Run(ctx, c, exchange.NewWriter(&bytes.Buffer{}))
			if err != nil && !strings.Contains(err.Error(), `"cold"`) || err == nil && summary.Messages != 6 ||
				len(summary.Trimmed)+len(summary.Deleted) > 0 {
				t.Errorf("got %+v, %v", summary, err)
			}
			return err
		})
	})
}
