package server

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/localcluster"
)

// The status stays 200: reads, and the trims that free space, must still reach the node.
func TestReadinessSaysThatAFullDiskRefusesAppends(t *testing.T) {
	t.Parallel()
	n := startLonely(t, 10*lonelyReserve)
	port, err := n.server.openHTTP()
	if err != nil {
		t.Fatal(err)
	}
	defer port.close(t.Context())
	says := func(refused bool) func(context.Context) error {
		return func(ctx context.Context) error {
			if err := n.read(client.Linearizable())(ctx); err != nil {
				return err
			}
			status, body, err := localcluster.Get(ctx, http.DefaultClient, n.server.cfg.HTTPListen, "/readyz")
			if err != nil {
				return err
			}
			if status != http.StatusOK || strings.Contains(string(body), "appends are refused") != refused {
				return errors.New(string(body))
			}
			return nil
		}
	}
	n.until("append", nil, n.append)
	n.free.Store(2 * lonelyReserve)
	n.until("append with little room", tidemark.ErrDiskFull, n.append)
	n.until("/readyz with little room", nil, says(true))
	n.free.Store(10 * lonelyReserve)
	n.until("/readyz with room again", nil, says(false))
	n.end()
}
