package cli

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"

	"tidemark/testbed/rpctest"
)

func TestHealthAsksTheEndpointsOfItsCommandLine(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	node, state := grpc.NewServer(), health.NewServer()
	grpc_health_v1.RegisterHealthServer(node, state)
	go node.Serve(listener)
	defer node.Stop()
	s := &shell{t: t, endpoint: listener.Addr().String()}
	s.quiet("health", "ok")
	state.Shutdown()
	s.want(1, "health", s.endpoint+" is not ready")
	s.quiet("health --live", "ok")

	s.endpoint = rpctest.Start(t, 1, rpctest.Options{Secure: true}).Addresses()[0]
	s.quiet("health --live", "ok")
	s.endpoint += "," + hangingUp(t)
	s.want(1, "health --live", "does not answer")

	local := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.URL) }))
	defer local.Close()
	s.want(0, "health --http-listen "+local.Listener.Addr().String(), "/readyz", "--endpoints has no effect")
}
