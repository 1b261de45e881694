package transfer_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/housekeeping"
	"tidemark/internal/exchange"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// connect starts a cluster of one node.
func connect(t *testing.T, more ...client.Option) (context.Context, *client.Client) {
	t.Helper()
	options := rpctest.Options{Housekeeping: func(_ string, o *housekeeping.Options) { o.Interval = 20 * time.Millisecond }}
	more = append(more, client.WithDialOptions(bubble.DialOption(t)))
	c, err := client.New(rpctest.Start(t, 1, options).Addresses(), more...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	return ctx, c
}

// exported returns the lines of an export.
func exported(t *testing.T, file io.Reader) (records []exchange.Record) {
	t.Helper()
	for lines := exchange.NewReader(file); ; {
		record, _, err := lines.NextRecord()
		if errors.Is(err, io.EOF) {
			return records
		}
		if err != nil {
			t.Fatal(err)
		}
		records = append(records, record)
	}
}

// Retention does not break an export that runs at the same time. The timeline begins with what is
// left, and can be verified from there.
func TestExportOfWhatIsTrimmedMeanwhile(t *testing.T) {
	bubble.Run(t, testExportOfWhatIsTrimmedMeanwhile)
}

func testExportOfWhatIsTrimmedMeanwhile(t *testing.T) {
	const messages, kept = 3000, 5
	ctx, c := connect(t)
	var last *client.Pending
	var err error
	for _, timeline := range []tidemark.TimelineID{"a", "b", "c"} {
		for n := range messages {
			if last, err = c.AppendAsync(ctx, client.Draft{Timeline: timeline, Payload: fmt.Append(nil, n)}); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := last.Wait(ctx); err != nil {
			t.Fatal(err)
		}
	}
	written := 0
	read := 0
	export := transfer.Export{
		Read: func() {
			if read++; read > 1 {
				return
			}
			// The first message of a was read.
			for timeline, first := range map[tidemark.TimelineID]tidemark.SeqID{"a": messages - kept + 1, "b": messages + 1} {
				if _, err := c.Trim(ctx, timeline, first); err != nil {
					t.Error(err)
				}
			}
		},
		Written: func() { written++ },
	}
	var file bytes.Buffer
	w := exchange.NewWriter(&file)
	summary, err := export.Run(ctx, c, w)
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	records := exported(t, &file)
	if len(records) != kept+1+messages || summary.Messages != kept+messages {
		t.Fatalf("%d lines, and %d messages in the summary; want %d, and a line for the empty timeline", len(records), summary.Messages, kept+messages)
	}
	if r := records[0]; r.Timeline != "a" || r.SeqID != messages-kept+1 || r.PreviousDigest == "" {
		t.Errorf("the first line is %+v", r)
	}
	if r := records[kept]; r.Timeline != "b" || r.SeqID != messages || !r.Trimmed || r.Digest == "" {
		t.Errorf("the line after the last one of a is %+v", r)
	}
	if r := records[kept+1]; r.Timeline != "c" || r.SeqID != 1 {
		t.Errorf("the line after that of b is %+v", r)
	}
	if written < 2 {
		t.Errorf("Written was called %d times for two timelines", written)
	}
	if want := []transfer.Beginning{{Timeline: "a", First: messages - kept + 1}, {Timeline: "b", First: messages + 1}}; !slices.Equal(summary.Trimmed, want) {
		t.Errorf("trimmed are %v, want %v", summary.Trimmed, want)
	}
}

// The listed size of an inbox leaves out the messages that it refers to, so many at a time could take any memory.
func TestExportReadsFewInboxesAtATime(t *testing.T) {
	t.Parallel()
	const inboxes, most = 32, 4
	var reads atomic.Int32
	ctx, c := connect(t, client.WithDialOptions(grpc.WithChainUnaryInterceptor(func(
		ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
		options ...grpc.CallOption,
	) error {
		if method == pb.TimelineService_Read_FullMethodName {
			reads.Add(1)
		}
		return invoke(ctx, method, request, reply, conn, options...)
	})))
	var to []tidemark.TimelineID
	for i := range inboxes {
		to = append(to, tidemark.TimelineID(fmt.Sprint(tidemark.InboxPrefix, "u", i)))
	}
	if _, err := c.Append(ctx, client.Draft{Timeline: "a"}, client.FanOutTo(to...)); err != nil {
		t.Fatal(err)
	}
	var ahead int32
	export := transfer.Export{Prefix: tidemark.InboxPrefix, Written: func() { ahead = cmp.Or(ahead, reads.Load()) }}
	summary, err := export.Run(ctx, c, exchange.NewWriter(io.Discard))
	if err != nil || summary.Messages != inboxes || ahead == 0 || ahead > most {
		t.Errorf("%d messages are exported, and %d inboxes were read before the first was written: %v",
			summary.Messages, ahead, err)
	}
}
