//go:build linux

package run

import (
	"context"
	"fmt"
	"net"
	"net/http"

	"tidemark/jepsen/nemesis"
)

// startGateways starts the gateways of the run, and adds their nemeses.
func (r *run) startGateways() error {
	for i := range r.Gateways {
		g, err := r.host.StartGateway(fmt.Sprint("g", i+1))
		if err != nil {
			return err
		}
		r.gateways, r.env.Gateways.Addresses = append(r.gateways, g), append(r.env.Gateways.Addresses, g.Address)
	}
	if len(r.gateways) > 0 {
		r.nemeses = append(r.nemeses, nemesis.OfGateways(r.gateways)...)
		r.env.Gateways.Client = &http.Client{Transport: &http.Transport{
			DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
				return r.host.Dial(ctx, address)
			},
			DisableKeepAlives: true,
		}}
	}
	return nil
}

// stopGateways kills the gateways. It is a failure of the run if one has ended by itself.
func (r *run) stopGateways() {
	for _, g := range r.gateways {
		r.troubles.note("gateway-ended", g.Name, g.Close())
	}
}
