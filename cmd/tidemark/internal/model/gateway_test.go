package model

import (
	"net/http"
	"sync"

	"tidemark/messenger/gateway"
	"tidemark/testbed/bubble"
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

// Each of these users has a device that speaks version 2 of the protocol, and one that speaks version 1. The tablet
// is the older one, except for withOldPhone.
var withOldestTablet, withOldPhone = users[0], users[2]

// webClient reaches the gateway. That of a released device offers only version 1 of the protocol.
func (w *world) webClient(released bool) *http.Client {
	transport := &http.Transport{DialContext: bubble.Dialer(w.t)}
	if released {
		return &http.Client{Transport: version1{transport}}
	}
	return &http.Client{Transport: transport}
}

type version1 struct{ http.RoundTripper }

func (v version1) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Sec-WebSocket-Protocol", gateway.ProtobufProtocol)
	return v.RoundTripper.RoundTrip(r)
}

func (g *gatewayServer) start(w *world) {
	o := gateway.DefaultOptions()
	o.Endpoints = w.live.cluster.Addresses()
	o.Credentials = w.live.credentials(w, "gateway")
	o.DialOptions = append(o.DialOptions, bubble.DialOption(w.t))
	o.ReceiptCountsAbove = smallRoom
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
