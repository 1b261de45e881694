package model

import (
	"net/http"
	"sync"

	"tidemark/gateway"
	"tidemark/internal/testbed/bubble"
)

// gatewayServer runs a gateway of the live cluster. It keeps its address.
type gatewayServer struct {
	address string
	stop    func()
}

func newGateway(w *world) *gatewayServer {
	g := &gatewayServer{address: "127.0.0.1:0"}
	g.start(w)
	w.t.Cleanup(func() { g.stop() })
	return g
}

func (g *gatewayServer) start(w *world) {
	o := gateway.DefaultOptions()
	o.Endpoints = w.live.cluster.Addresses()
	o.Credentials = w.live.credentials(w, "gateway")
	o.DialOptions = append(o.DialOptions, bubble.DialOption(w.t))
	handler := must(gateway.New(w.ctx, o))
	listener := must(bubble.ListenAt(w.t, g.address))
	g.address = listener.Addr().String()
	server := &http.Server{Handler: handler}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(handler.Listener(listener)) }) // it ends with an error in any case
	g.stop = sync.OnceFunc(func() {
		server.Close()
		handler.Close()
		serving.Wait()
	})
}
