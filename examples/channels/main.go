// Channels shows a channel of stock grpc-go to all nodes of a secure cluster; docs/reference/clients.md explains its
// settings. The programs beside it do the same in other languages. Each line of standard input is a command:
//
//	append TIMELINE ID   appends a message, and prints its SeqId
//	sync TIMELINE...     makes a local read, and prints how many of the timelines have messages
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	_ "google.golang.org/grpc/health" // Without it, gRPC ignores healthCheckConfig.
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"

	pb "tidemark/rpc/tidemarkv1"
)

// bearer sends a key with each call.
type bearer string

func (bearer) RequireTransportSecurity() bool { return true }

func (b bearer) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return map[string]string{"authorization": "Bearer " + string(b)}, nil
}

func connect() (*grpc.ClientConn, error) {
	trust, trustErr := credentials.NewClientTLSFromFile(os.Getenv("TIDEMARK_CA"), "")
	key, keyErr := os.ReadFile(os.Getenv("TIDEMARK_TOKEN_FILE"))
	policy, policyErr := os.ReadFile("tidemark.json")
	if err := errors.Join(trustErr, keyErr, policyErr); err != nil {
		return nil, err
	}
	var state resolver.State
	for endpoint := range strings.SplitSeq(os.Getenv("TIDEMARK_ENDPOINTS"), ",") {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: endpoint})
	}
	nodes := manual.NewBuilderWithScheme("nodes")
	nodes.InitialState(state)
	reconnect := grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: 20 * time.Second}
	reconnect.Backoff.MaxDelay = time.Second
	return grpc.NewClient("nodes:///",
		grpc.WithResolvers(nodes),
		grpc.WithAuthority(os.Getenv("NODES_NAME")),
		grpc.WithTransportCredentials(trust),
		grpc.WithPerRPCCredentials(bearer(strings.TrimSpace(string(key)))),
		grpc.WithDefaultServiceConfig(string(policy)),
		grpc.WithDefaultCallOptions(grpc.MaxRetryRPCBufferSize(8<<20)),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}),
		grpc.WithConnectParams(reconnect))
}

func run(ctx context.Context, timelines pb.TimelineServiceClient, line string) (uint64, error) {
	switch words := strings.Fields(line); {
	case len(words) == 3 && words[0] == "append":
		reply, err := timelines.Append(ctx, &pb.AppendRequest{Timeline: words[1], MessageId: words[2]})
		return reply.GetSeqId(), err
	case len(words) > 1 && words[0] == "sync":
		local := &pb.Consistency_Local_{Local: &pb.Consistency_Local{}}
		request := &pb.SyncRequest{Consistency: &pb.Consistency{Level: local}}
		for _, id := range words[1:] {
			request.Have = append(request.Have, &pb.SyncPosition{Timeline: id, Start: &pb.SyncPosition_AfterSeqId{}})
		}
		reply, err := timelines.Sync(ctx, request)
		return uint64(len(reply.GetTimelines())), err
	}
	return 0, fmt.Errorf("%q is no command", line)
}

func main() {
	channel, err := connect()
	if err != nil {
		log.Fatal(err)
	}
	timelines := pb.NewTimelineServiceClient(channel)
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 8<<20)
	for lines.Scan() {
		result, err := run(context.Background(), timelines, lines.Text())
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(result)
	}
}
