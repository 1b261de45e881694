//go:build linux

package run

import (
	"context"
	"fmt"
	"net"
	"slices"

	"google.golang.org/grpc"

	"tidemark/client"
	"tidemark/jepsen/workload"
)

// connectPartial adds a door for each of the first nodes, if the options ask for it. Its client reaches neither that
// node nor, from five nodes on, the next one. Every other door reaches one node less, which is no majority. The caller
// holds mu.
func (r *run) connectPartial() error {
	endpoints := r.host.Endpoints()
	if !r.Partial || len(endpoints) < 3 {
		return nil
	}
	for i := range endpoints {
		turned, hidden := slices.Concat(endpoints[i:], endpoints[:i]), (len(endpoints)-1)/2+i%2
		dial := func(ctx context.Context, address string) (net.Conn, error) {
			if slices.Contains(turned[:hidden], address) {
				return nil, fmt.Errorf("this client has no route to %s", address)
			}
			return r.host.Dial(ctx, address)
		}
		sdk, err := r.newClient(r.host, turned[hidden:], client.WithDialOptions(grpc.WithContextDialer(dial)))
		if err != nil {
			return err
		}
		r.free = append(r.free, &workload.Door{Name: fmt.Sprintf("partial-%d", i+1), SDK: sdk})
	}
	return nil
}
