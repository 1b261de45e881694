package rpc_test

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/fsm"
	"tidemark/rpc"
	"tidemark/rpc/service"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// heldBack is a store whose cluster has at most a feature level.
type heldBack struct {
	service.Store
	level *atomic.Uint32
}

func (h heldBack) Level() uint32 { return min(h.Store.Level(), h.level.Load()) }

func atBaseLevel(s service.Store) service.Store {
	h := heldBack{s, new(atomic.Uint32)}
	h.level.Store(fsm.BaseLevel)
	return h
}

func TestOneGateHoldsAllCallsBelowTheBaseLevel(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var level atomic.Uint32
		level.Store(fsm.Level)
		c := startSecureWith(t, 3, rpctest.Options{
			Server: func(_ string, o *rpc.Options) { o.Store = heldBack{o.Store, &level} },
		})
		sdk, ctx := c.admin, t.Context()
		routes := c.appendRoutes(c.signIn("root", tidemark.Grant{Verbs: tidemark.VerbAdmin}))
		must(sdk.Append(ctx, client.Draft{Timeline: "conv/1"}))(t)
		routes["multiplex"](&pb.AppendRequest{Timeline: "conv/1", MessageId: "opens the stream"})
		must(sdk.Cluster().Status(ctx))(t)

		level.Store(fsm.BaseLevel - 1)
		only := func(_ any, err error) error { return err }
		for name, err := range map[string]error{
			"a read":  only(sdk.Read(ctx, "conv/1")),
			"an ack":  only(sdk.Ack(ctx, "bob", client.AckItem{Timeline: "conv/1", Read: 1})),
			"a grant": only(sdk.Access().Grant(ctx, tidemark.Grant{Subject: "a", Verbs: tidemark.VerbRead})),
		} {
			if !errors.Is(err, tidemark.ErrUpgradeIncomplete) || !strings.Contains(err.Error(), "0.5 or earlier") {
				t.Errorf("%s: %v", name, err)
			}
		}
		for name, send := range routes {
			if got := send(&pb.AppendRequest{Timeline: "conv/2", MessageId: name}); got != "UPGRADE_INCOMPLETE" {
				t.Errorf("an append by %s: %q", name, got)
			}
		}
		must(sdk.Cluster().Status(ctx))(t)

		level.Store(fsm.BaseLevel)
		if _, err := sdk.Timeline(ctx, "conv/2"); !errors.Is(err, tidemark.ErrTimelineNotFound) {
			t.Errorf("a refused append has changed something: %v", err)
		}
	})
}
