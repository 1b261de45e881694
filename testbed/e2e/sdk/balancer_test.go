//go:build sdk

package sdk

import (
	"fmt"
	"syscall"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/localcluster"
)

// The drivers have only the address of a balancer. It sends new connections to a node that serves, and leaves open
// ones where they are. After each fault another kind of work comes first, and has to find the way out by itself.
func TestOneAddress(t *testing.T) {
	scenario(t, func(s *stage) {
		backs := s.proxyPeers()
		s.start()
		s.setFronts(shut) // the addresses that the nodes advertise
		first, second, third := s.Nodes[0], s.Nodes[1], s.Nodes[2]
		balancer := startProxy(t, first.Listen, false)
		s.each(func(d *driver) error {
			_, err := d.call(Request{Op: Open, Endpoints: []string{balancer.address}})
			return err
		})
		s.each(s.warmUp)

		balancer.setTarget(second.Listen)
		s.drain(first)
		s.each(s.goOn)

		balancer.setTarget(third.Listen)
		must(t, second.Signal(syscall.SIGSTOP))
		s.each(readsPages)
		must(t, second.Signal(syscall.SIGCONT))
		s.each(s.goOn)

		must(t, second.WaitReady(s.context()))
		balancer.setTarget(second.Listen)
		for _, back := range backs {
			back.setFor(third.ID, dark)
		}
		backs[third].set(dark)
		s.each(s.hearsNews)
		s.each(s.goOn)
	})
}

func (s *stage) drain(node *localcluster.Node) {
	conn, err := signin.Credentials{}.Dial(node.Listen)
	must(s.tb, err)
	defer conn.Close()
	// A new cluster refuses a drain until the node knows that the others serve.
	must(s.tb, eventually(func() error {
		_, err := pb.NewClusterServiceClient(conn).Drain(s.context(), &pb.DrainRequest{NodeId: node.ID})
		return err
	}))
}

// hearsNews appends to the driver's timeline past the driver, and waits until its tail and its feed deliver that.
func (s *stage) hearsNews(d *driver) error {
	draft := client.Draft{Timeline: tidemark.TimelineID(d.timeline()), Payload: fmt.Append(nil, len(d.sent))}
	sent, err := s.admin.Append(s.context(), draft)
	if err != nil {
		return err
	}
	d.record(Result{SeqID: uint64(sent.SeqID), MessageID: string(sent.ID)})
	return s.exact(d)
}
