package gateway

import (
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/testbed/bubble"
	"tidemark/internal/testbed/must"
	"tidemark/rpc"
	"tidemark/rpc/service"
	"tidemark/rpc/switchboard"
)

// opaqueStore does not show which store it wraps, so it cannot list blocks.
type opaqueStore struct{ service.Store }

func (s opaqueStore) SeenBy(v query.Viewer) query.Sight {
	return struct{ query.Sight }{s.Store.SeenBy(v)}
}

// A program of an earlier release may wrap the store.
func TestABlockInAWrappedStoreConcernsNobodyElse(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, func(_ string, o *rpc.Options) { o.Store = struct{ service.Store }{o.Store} })
		w.invite("conv/1", tidemark.Join{User: "ann"}, tidemark.Join{User: "bob"}, tidemark.Join{User: "cat"})
		w.append("conv/1", 1, 1)
		ann, cat := w.screen(w.site, "ann", JSONProtocolV2), w.screen(w.site, "cat", JSONProtocolV2)
		time.Sleep(switchboard.DefaultSettleTime + 2*time.Second) // in virtual time

		ann.ok(blockBob)
		ann.hears("")
		w.signal("bob", "conv/1")
		ann.hears("")
		cat.hears("bob")
	})
}

func TestAnOpaqueStoreLetsNothingPassABlock(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, func(_ string, o *rpc.Options) { o.Store = opaqueStore{o.Store} })
		w.grant(tidemark.Grant{Subject: tidemark.Everyone.Subject(), Verbs: tidemark.VerbRead, Scope: "presence/"})
		w.invite("conv/1", tidemark.Join{User: "ann"}, tidemark.Join{User: "bob"}, tidemark.Join{User: "cat"})
		w.append("conv/1", 1, 1)
		other := w.attached("other", nil)
		ann, cat := w.screen(other, "ann", JSONProtocolV2), w.screen(w.site, "cat", JSONProtocolV2)
		bob := w.greeted(w.site, "bob")
		time.Sleep(switchboard.DefaultSettleTime + 2*time.Second)
		seesAnn := func(want uint32) {
			t.Helper()
			got := must.Get(other.cluster.presence(within(t), w.token("bob", time.Hour), []string{"ann"})).GetUsers()
			if len(got) != 1 || got[0].GetDevices() != want {
				t.Errorf("bob gets %v, want %d devices", got, want)
			}
		}

		bob.ok(`"watch": {"presence": ["ann"]}`)
		bob.hears("ann=1")
		seesAnn(1)
		w.signal("bob", "conv/1")
		ann.hears("bob")
		cat.hears("bob")

		ann.ok(blockBob)
		bob.hears("ann=0")
		seesAnn(0)
		w.signal("bob", "conv/1")
		ann.hears("")
		cat.hears("bob")
	})
}
