package main

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/e2e/sdk"
)

func (d *driver) bench(r sdk.Request) (sdk.Line, error) {
	duration := time.Duration(r.Millis) * time.Millisecond
	ctx, cancel := context.WithTimeout(context.Background(), duration+time.Minute)
	defer cancel()
	payload := make([]byte, r.PayloadBytes)
	if !r.Unary {
		return load(r, duration, func(timeline string) error {
			draft := client.Draft{Timeline: tidemark.TimelineID(timeline), Sender: "driver", Payload: payload}
			_, err := d.client.Append(ctx, draft)
			return err
		})
	}
	conn, err := grpc.NewClient(r.Endpoint, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return sdk.Line{}, err
	}
	defer conn.Close()
	stub := pb.NewTimelineServiceClient(conn)
	return load(r, duration, func(timeline string) error {
		_, err := stub.Append(ctx,
			&pb.AppendRequest{Timeline: timeline, MessageId: uuid.NewString(), Sender: "driver", Payload: payload})
		return err
	})
}

func load(r sdk.Request, duration time.Duration, appendTo func(timeline string) error) (sdk.Line, error) {
	var count atomic.Uint64
	var group sync.WaitGroup
	errs := make([]error, r.InFlight)
	begin := time.Now()
	for i := range errs {
		group.Go(func() {
			for errs[i] == nil && time.Since(begin) < duration {
				errs[i] = appendTo(r.Prefix + strconv.FormatUint(count.Add(1)%sdk.BenchTimelines, 10))
			}
		})
	}
	group.Wait()
	return sdk.Line{Count: count.Load(), Seconds: time.Since(begin).Seconds()}, errors.Join(errs...)
}
