//go:build linux

package run

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"sync"

	"tidemark/jepsen/nemesis"
	"tidemark/jepsen/workload"
)

// startGateways starts the gateways of the run, and adds their nemeses.
func (r *run) startGateways() error {
	for i := range r.Gateways {
		g, err := r.host.StartGateway(fmt.Sprint("g", i+1))
		if err != nil {
			return err
		}
		r.gateways, r.env.Gateways.Addresses = append(r.gateways, g), append(r.env.Gateways.Addresses, g.Address())
	}
	if len(r.gateways) > 0 {
		r.nemeses = append(r.nemeses, nemesis.OfGateways(r.gateways)...)
		r.env.Gateways.Token = r.host.Credentials().Token
		r.env.Gateways.Client = &http.Client{Transport: &http.Transport{DialContext: r.dial, DisableKeepAlives: true}}
	}
	return nil
}

func (r *run) dial(ctx context.Context, _, address string) (net.Conn, error) {
	return r.host.Dial(ctx, address)
}

// startDevices has the devices of the run chat until the load ends. What they find wrong fails the run.
func (r *run) startDevices(ctx context.Context, clients *sync.WaitGroup) error {
	if r.Devices == 0 {
		return nil
	}
	joining, cancel := context.WithTimeout(ctx, formTimeout)
	defer cancel()
	crowd, err := workload.NewCrowd(joining, r.env, r.operator, r.Devices)
	if err != nil {
		return err
	}
	clients.Go(func() {
		v := crowd.Run(ctx)
		r.Logger.Info("devices compared", "devices", r.Devices, "starts", v.Starts, "sent", v.Sent,
			"arrived", v.Arrived, "findings", len(v.Findings))
		for _, f := range v.Findings {
			r.troubles.note(f.Name, f.Where, f.Err)
		}
	})
	return nil
}

// stopGateways kills the gateways. It is a failure of the run if one has ended by itself.
func (r *run) stopGateways() {
	for _, g := range r.gateways {
		r.troubles.note("gateway-ended", g.Name, g.Close())
	}
}
