//go:build sdk

package sdk

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"syscall"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	_ "google.golang.org/grpc/health" // for healthCheckConfig
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"

	pb "tidemark/rpc/tidemarkv1"
)

// Generated stubs with the policy and the keepalive of the manual lose no append with the leader.
func TestPolicyOfTheManual(t *testing.T) {
	if *planted {
		t.Skip("it uses no SDK")
	}
	t.Parallel()
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGSTOP} {
		t.Run(signal.String(), func(t *testing.T) {
			t.Parallel()
			s := newStage(t, nil)
			s.start()
			stub := pb.NewTimelineServiceClient(dialAsTheManualSays(t, s.Endpoints()))
			const appends = 40
			for i := range uint64(appends) {
				if i == appends/2 {
					must(t, s.leader().Signal(signal))
				}
				reply, err := stub.Append(t.Context(), &pb.AppendRequest{Timeline: "conv/1", MessageId: fmt.Sprint(i)})
				must(t, err)
				if reply.GetSeqId() != i+1 {
					t.Fatalf("append %d has the SeqID %d", i+1, reply.GetSeqId())
				}
			}
		})
	}
}

func dialAsTheManualSays(t *testing.T, endpoints []string) *grpc.ClientConn {
	page, err := os.ReadFile("../../../docs/reference/clients.md")
	must(t, err)
	find := func(pattern string) string {
		found := regexp.MustCompile(pattern).FindSubmatch(page)
		if found == nil {
			t.Fatalf("the page has no %s", pattern)
		}
		return string(found[1])
	}
	millis := func(option string) time.Duration {
		n, err := strconv.ParseInt(find(option+`", ([\d_]+)`), 0, 64)
		must(t, err)
		return time.Duration(n) * time.Millisecond
	}
	var state resolver.State
	for _, endpoint := range endpoints {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: endpoint})
	}
	nodes := manual.NewBuilderWithScheme("nodes")
	nodes.InitialState(state)
	conn, err := grpc.NewClient("nodes:///tidemark",
		grpc.WithResolvers(nodes),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(find("(?s)```json\n(.*?)```")),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{
			Time: millis("keepalive_time_ms"), Timeout: millis("keepalive_timeout_ms"),
		}))
	must(t, err)
	t.Cleanup(func() { conn.Close() })
	return conn
}
