//go:build linux

package run

import (
	"context"
	"fmt"
	"net/http"
	"sync"

	"tidemark/jepsen/internal/jsonfile"
	"tidemark/jepsen/internal/participation"
	"tidemark/jepsen/workload"
)

// startParty has the participants of the run chat until the load ends, and then judges what they have received.
func (r *run) startParty(ctx context.Context, clients *sync.WaitGroup) error {
	if r.Participants == 0 {
		return nil
	}
	forming, cancel := context.WithTimeout(ctx, formTimeout)
	defer cancel()
	// Users keep their connections. With a new one for each call, the relays on loopback take all processor time.
	transport := &http.Transport{DialContext: r.dial, MaxIdleConnsPerHost: 2 * r.Participants}
	gateways := workload.Gateways{Addresses: r.env.Gateways.Addresses, Client: &http.Client{Transport: transport}}
	party, err := workload.NewParty(forming, r.env, r.operator, gateways, r.Participants)
	if err != nil {
		return err
	}
	clients.Go(func() {
		defer transport.CloseIdleConnections()
		record, err := party.Run(ctx)
		if err != nil {
			r.troubles.note("not-recovered", "participants", err)
			return
		}
		r.troubles.note("not-saved", "participants", jsonfile.Write(r.path(participation.File), record))
		r.troubles.add(participation.Check(record)...)
		r.partyRecalled = record.Recalled()
		counts := record.Counts()
		r.partyCounts = counts.String()
		if counts.Idle() {
			r.troubles.note("nothing-done", "participants", fmt.Errorf("they had only %s", counts))
		}
	})
	return nil
}
