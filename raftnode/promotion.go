package raftnode

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/standby"
	"tidemark/raftnode/peer"
)

// Promotion says what it would mean to make a standby a cluster of its own. Its times are of the cluster clock.
type Promotion struct {
	// Self is the only peer to pass to Recover.
	Self Peer
	// Answering and Silent are the other members. A promotion is unsafe while any of them answers: a voter may lead
	// or have a longer log, and another standby may have been promoted.
	Answering, Silent []Peer
	// Causes has the error of each silent member, by its id. It may be a fault of this machine, such as a name that it
	// cannot resolve.
	Causes map[string]error
	// Index is the last entry that the standby has.
	Index uint64
	// Complete is a time before which the cluster has acknowledged nothing that the standby lacks.
	Complete time.Time
	// Heard is when the standby last heard a leader. It is not before Complete, or zero if it is unknown.
	Heard time.Time
	// Unfinished says that an earlier promotion was interrupted, so the node cannot start as a standby again.
	Unfinished bool
	// Copy says that the directory is a copy of the standby's. Its promotion leaves no notice for the old site.
	Copy bool
	// Damage is the result of CheckFiles. A promotion does without these files.
	Damage []error
}

// PlanPromotion examines a stopped standby, and tries to reach the other members. It changes no data. It fails as
// Recover does, and for a node that is no standby or has never caught up.
func PlanPromotion(ctx context.Context, cfg Config) (p Promotion, err error) {
	err = withStoppedNode(&cfg, func(dir *Directory, logs Logs) error {
		if err := p.measure(&cfg, dir, logs); err != nil {
			return err
		}
		if _, p.Unfinished, err = datadir.ReadRecovery(dir.Path()); err != nil {
			return err
		}
		p.Damage = CheckFiles(dir.Path())
		members, err := lastMembers(dir, logs, cfg.Machine)
		if err != nil {
			return err
		}
		self := slices.IndexFunc(members, func(m Peer) bool { return m.ID == cfg.NodeID })
		if self < 0 {
			return fmt.Errorf("%w: the standby %s was removed from its cluster", tidemark.ErrMemberNotFound, cfg.NodeID)
		}
		p.Self = Peer{ID: cfg.NodeID, Address: members[self].Address}
		p.probe(ctx, &cfg, slices.Delete(members, self, self+1))
		return ctx.Err() // an interrupted probe proves no silence
	})
	return p, err
}

// measure sets Index, Copy and the times.
func (p *Promotion) measure(cfg *Config, dir *Directory, logs Logs) error {
	contact, marked, err := standby.ReadMark(dir.Path())
	switch {
	case err != nil:
		return err
	case !marked:
		return fmt.Errorf("node %s is no standby: it was promoted already, or has joined without --standby", cfg.NodeID)
	case !datadir.MayHaveCaughtUp(dir):
		return fmt.Errorf("the standby %s has never caught up with its cluster: restore a backup instead", cfg.NodeID)
	}
	stamp, err := lastStamp(cfg, logs)
	if err != nil {
		return err
	}
	p.Copy = isCopy(dir, contact)
	p.Index = max(logs.LastIndex(), cfg.Machine.Applied().Index)
	// The log says more in a busy cluster and after a crash, and the contact in an idle cluster.
	p.Complete = slices.MaxFunc([]time.Time{stamp.Go(), contact.Complete}, time.Time.Compare)
	// A much older contact is from an earlier outage.
	if contact.Heard.After(p.Complete.Add(-standby.Interval)) {
		p.Heard = slices.MaxFunc([]time.Time{contact.Heard, p.Complete}, time.Time.Compare)
	}
	return nil
}

// isCopy reports whether another directory has made a standby's last contact.
func isCopy(dir *Directory, c standby.Contact) bool {
	here := standby.ContactOf(dir)
	return (c.Home != 0 && c.Home != here.Home) || (c.Born != 0 && here.Born != 0 && c.Born != here.Born)
}

// recordPromotion leaves what the node will tell the old site, if it is the standby itself. The state machine must not
// have the new history yet, unless an earlier attempt has recorded that.
func recordPromotion(cfg *Config, dir *Directory, logs Logs, epoch uint32) error {
	contact, marked, err := standby.ReadMark(dir.Path())
	if err != nil || !marked || isCopy(dir, contact) {
		return err
	}
	incarnation := datadir.IdentityOf(dir).Incarnation
	earlier, err := standby.ReadPromoted(dir.Path())
	if err != nil || earlier.Statement().Incarnation == incarnation {
		return err
	}
	members, err := lastMembers(dir, logs, cfg.Machine)
	if err != nil {
		return err
	}
	former := map[string]string{}
	for _, m := range members {
		if m.ID != cfg.NodeID {
			former[m.ID] = m.Address
		}
	}
	old := cfg.Machine.Applied().History
	return standby.NewPromoted(standby.Statement{
		ID: rand.Text(), Standby: cfg.NodeID, Incarnation: incarnation, Age: datadir.ReadAge(dir.Path()),
		Cluster: old.Cluster.String(), From: old.Epoch, To: epoch,
	}, former).Write(dir.Path())
}

// probeTimeout lets TCP repeat its first packet twice.
const probeTimeout = 5 * time.Second

// probe sorts the members by whether their Raft port accepts a connection. A frozen node therefore counts too.
func (p *Promotion) probe(ctx context.Context, cfg *Config, members []Peer) {
	p.Causes = map[string]error{}
	for _, m := range probeAll(ctx, cfg, members, func(net.Conn) bool { return false }) {
		if m.Err == nil {
			p.Answering = append(p.Answering, m.Peer)
		} else {
			p.Silent = append(p.Silent, m.Peer)
			p.Causes[m.ID] = m.Err
		}
	}
}

// Probed is what was found at the Raft address of a member.
type Probed struct {
	Peer
	// Err is nil if the address accepts a connection.
	Err error
	// Running says that a node answers there. Otherwise that may be a proxy, or a node that is frozen.
	Running bool
}

// ProbeMembers tries to reach the members of a stopped node's cluster, before Recover. The result has the node itself
// only if one runs at its address, as the original of a copied directory does. ProbeMembers changes no data, and fails
// as Recover does.
func ProbeMembers(ctx context.Context, cfg Config) (found []Probed, err error) {
	err = withStoppedNode(&cfg, func(dir *Directory, logs Logs) error {
		members, err := lastMembers(dir, logs, cfg.Machine)
		if err != nil {
			return err
		}
		found = slices.DeleteFunc(probeAll(ctx, &cfg, members, peer.IsNode), func(m Probed) bool {
			return m.ID == cfg.NodeID && !m.Running
		})
		return ctx.Err() // an interrupted probe proves no silence
	})
	return found, err
}

// probeAll dials all members at once. It attempts no handshake, so it needs no certificate.
func probeAll(ctx context.Context, cfg *Config, members []Peer, isNode func(net.Conn) bool) []Probed {
	dial := cfg.DialContext
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	found := make([]Probed, len(members))
	var probes sync.WaitGroup
	for i, m := range members {
		probes.Go(func() {
			conn, err := dial(ctx, "tcp", m.Address)
			if found[i] = (Probed{Peer: m, Err: err}); err == nil {
				defer conn.Close()
				defer context.AfterFunc(ctx, func() { conn.Close() })()
				found[i].Running = isNode(conn)
			}
		})
	}
	probes.Wait()
	return found
}

// lastMembers returns the members of the cluster that a stopped node has last run in, or was recovered to.
func lastMembers(dir *Directory, logs Logs, machine StateMachine) (members []Peer, err error) {
	recovery, err := recoveryOf(dir, logs, machine)
	if err != nil {
		return nil, err
	}
	c, err := membership.Decode(recovery.Membership)
	if err != nil {
		return nil, err
	}
	addresses, err := openPeerAddresses(dir.Path())
	if err != nil {
		return nil, err
	}
	for _, s := range c.Servers {
		address := addresses.locate(string(s.ID), string(s.Address))
		members = append(members, Peer{ID: string(s.ID), Address: address, NonVoter: s.Suffrage != raft.Voter})
	}
	return members, nil
}
