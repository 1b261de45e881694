package raftnode

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/standby"
	"tidemark/raftnode/peer"
)

// This file and sighting.go are the old site's part of the fence, and herald.go is the new site's. See DESIGN.md.

const (
	// fenceInterval is the pause between two attempts to reach the other site. Three steps of PeerTimeout may follow
	// it, and the old site must stop within ten seconds.
	fenceInterval = 2 * time.Second
	// relayPrefix begins a Consult that forwards a notice. The answer is relayDisproved, or empty.
	relayPrefix, relayDisproved = "fence/notice ", "disproved"
)

// Fence stops a node whose cluster was replaced by a promoted standby. It uses the Raft port by itself. Its methods are
// for a further channel, such as storage that both sites share, and are safe for concurrent use.
type Fence struct {
	// env is not embedded, because the type is public.
	env      *environment
	dir      string
	cluster  *datadir.Cluster
	members  *memberView
	registry *peer.FileRegistry
	roster   *standby.Roster
	verdicts *standby.Verdicts
	herald   *herald
	// secured says that the cluster has certificates. notary is nil if they cannot check signatures.
	secured bool
	notary  standby.Notary
	// arrivals has a notice that has come by the Raft port, until judgeArrivals takes it.
	arrivals chan arrivedNotice
	// sightings has what a handshake has shown, until judgeSightings takes it.
	sightings chan sighting
	// superseded is the error with which the node ends, or nil.
	superseded atomic.Pointer[error]

	// link is set once the node listens.
	link fenceLink
}

// fenceLink is how both parts of the fence reach other nodes.
type fenceLink struct {
	mux       *peer.Mux
	clients   *peer.Clients
	addresses *peerAddresses
	consult   func(ctx context.Context, id string, question []byte) ([]byte, error)
}

// arrivedNotice is an authentic notice about this node's cluster.
type arrivedNotice struct {
	standby.Statement
	data []byte
	// live says that it comes from the promoted cluster itself, which is therefore running.
	live bool
}

// Fence returns the node's fence.
func (n *Node) Fence() *Fence { return n.fence }

// openFence reads the files of both parts. secured is nil for a cluster without certificates.
func (n *Node) openFence(secured peer.TLS) (err error) {
	f := &Fence{
		env: n.environment, dir: n.dir.Path(), cluster: n.cluster, members: n.members, registry: n.registry,
		roster: n.standbys, secured: secured != nil,
		arrivals: make(chan arrivedNotice, 1), sightings: make(chan sighting, 1),
	}
	f.notary, _ = secured.(standby.Notary)
	if f.verdicts, err = standby.OpenVerdicts(f.dir); err != nil {
		return err
	}
	f.herald = &herald{environment: n.environment, dir: n.dir, members: n.members, notary: f.notary, link: &f.link}
	n.fence = f
	return f.herald.open()
}

// Notice returns the notice of this cluster's promotion, and the history that it has replaced. The notice is nil if the
// cluster began otherwise.
func (f *Fence) Notice() (replaced tidemark.History, notice []byte) { return f.herald.notice() }

// Replaceable returns this node's history, and reports whether a notice could concern it.
func (f *Fence) Replaceable() (own tidemark.History, ok bool) {
	own = f.cluster.History()
	return own, !own.Cluster.IsZero() && len(f.roster.Lags()) > 0
}

// MissesStandby reports whether a standby has not answered this node's last question, and so may have been promoted.
func (f *Fence) MissesStandby() bool {
	for _, lag := range f.roster.Lags() {
		if lag.Silent {
			return true
		}
	}
	return false
}

// Heed judges a notice that was left for this node's history. It returns nil if the node may go on. If the error wraps
// ErrSuperseded, the node ends by Config.Fatal. Any other error says that ctx or the node has ended before the verdict.
func (f *Fence) Heed(ctx context.Context, notice []byte) error {
	if err := f.superseded.Load(); err != nil {
		return *err
	}
	if arrived, ok := f.admit(notice); ok {
		return f.judge(ctx, arrived)
	}
	return nil
}

// Dismisses reports whether a notice is known to be of no consequence: the standby that it names has followed this
// cluster since, or an operator has overruled it. A notice that Heed ignores may still be true, because the cluster may
// have removed the standby, or may distrust its certificate.
func (f *Fence) Dismisses(ctx context.Context, notice []byte) bool {
	_, s, err := standby.ParseNotice(notice)
	if err != nil {
		return false
	}
	if f.verdicts.Disproved(s) || f.verdicts.Overruled(s) {
		return true
	}
	seen, met := f.registry.Seen(s.Standby)
	return met && seen.Incarnation == s.Incarnation && f.stillFollows(ctx, s)
}

// admit reports whether a notice is authentic, and names a standby of this cluster. It does not wait for the network.
func (f *Fence) admit(data []byte) (arrivedNotice, bool) {
	notice, s, err := standby.ParseNotice(data)
	if own, ok := f.Replaceable(); !ok || err == nil && s.Replaced() != own {
		return arrivedNotice{}, false
	}
	if err == nil {
		seen, met := f.registry.Seen(s.Standby)
		if _, isStandby := f.roster.Lags()[s.Standby]; !isStandby || !met || seen.Incarnation != s.Incarnation {
			return arrivedNotice{}, false
		}
		err = f.authenticate(notice, s.Standby)
	}
	if err != nil {
		f.env.failures.Warn(f.env.logger, "notice", "ignoring a notice of a promotion that is not authentic",
			"error", err)
	}
	return arrivedNotice{Statement: s, data: data}, err == nil
}

func (f *Fence) authenticate(notice standby.Notice, signer string) error {
	switch {
	case !f.secured:
		return nil
	case f.notary == nil:
		return errors.New("the TLS of this node checks no signatures")
	}
	return notice.SignedBy(f.notary, signer)
}

// judge ends the node, unless a member can disprove the notice.
func (f *Fence) judge(ctx context.Context, n arrivedNotice) error {
	if f.verdicts.Disproved(n.Statement) || !n.live && f.verdicts.Overruled(n.Statement) {
		return nil
	}
	ctx, cancel := f.env.bound(ctx)
	defer cancel()
	disproved := f.anyMember(n.Standby, func(id string) bool {
		if id == f.env.cfg.NodeID {
			return f.stillFollows(ctx, n.Statement)
		}
		// That also spreads the notice to those who reach neither the new site nor its archive.
		return f.disprovedBy(ctx, id, relayPrefix+string(n.data))
	})
	switch {
	case disproved:
		f.dismiss(n.Statement)
		return nil
	case ctx.Err() != nil || f.env.ctx.Err() != nil:
		return fmt.Errorf("judge the notice of a promotion: %w", errors.Join(ctx.Err(), context.Cause(f.env.ctx)))
	}
	return f.supersede(n.Standby, n.Successor().String())
}

// anyMember calls ask for all members but one at once, waits for each call, and reports whether any returned true.
func (f *Fence) anyMember(except string, ask func(id string) bool) bool {
	var found atomic.Bool
	var asking sync.WaitGroup
	for _, m := range f.members.peers() {
		asking.Go(func() {
			if m.ID != except && ask(m.ID) {
				found.Store(true)
			}
		})
	}
	asking.Wait()
	return found.Load()
}

// disprovedBy sends a question to another member, and reports whether the answer is relayDisproved.
func (f *Fence) disprovedBy(ctx context.Context, id, question string) bool {
	ctx, cancel := f.link.clients.Within(ctx, f.env.cfg.PeerTimeout*3/2, 2*peer.DialRoundTrips)
	defer cancel()
	answer, err := f.link.consult(ctx, id, []byte(question))
	return err == nil && string(answer) == relayDisproved
}

// stillFollows reports whether the standby has been in this cluster since the state that was promoted. A promoted
// directory never returns, so the statement is then about a copy.
func (f *Fence) stillFollows(ctx context.Context, s standby.Statement) bool {
	seen, _ := f.registry.Seen(s.Standby)
	return s.Age > 0 && seen.Age > s.Age || f.shakesHands(ctx, s.Standby)
}

// shakesHands reports whether a member accepts a connection now.
func (f *Fence) shakesHands(ctx context.Context, id string) bool {
	server, ok := membership.Find(f.members.configuration(), id)
	if !ok {
		return false
	}
	ctx, cancel := f.link.clients.Within(ctx, f.env.cfg.PeerTimeout, peer.DialRoundTrips)
	defer cancel()
	// The handshake compares the history and the data directory.
	conn, err := f.link.mux.Dial(ctx, peer.KindGRPC, id, string(server.Address))
	if err == nil {
		conn.Close()
	}
	return err == nil
}

func (f *Fence) dismiss(s standby.Statement) {
	if f.verdicts.Disproved(s) {
		return
	}
	f.env.logger.Warn("a copy of a standby was promoted; this cluster goes on, because the standby still follows it",
		"standby", s.Standby)
	if err := f.verdicts.Disprove(s); err != nil {
		f.env.logger.Error("cannot record that the notice of a promotion is from a copy", "error", err)
	}
}

// supersede ends the node for good. It does not block.
func (f *Fence) supersede(id, successor string) error {
	err := standby.Superseded(id, successor)
	if !f.superseded.CompareAndSwap(nil, &err) {
		return err
	}
	go func() {
		ending := standby.Supersede(f.dir, id, successor)
		if seen, met := f.registry.Seen(id); met && errors.Is(standby.RefuseSuperseded(f.dir), ErrSuperseded) {
			ending = errors.Join(ending, f.verdicts.Obey(seen.Incarnation))
		}
		f.env.cfg.Fatal(ending)
	}()
	return err
}

// onNotice implements peer.Config.OnNotice. The message is a notice, or the history whose notice the dialer asks for.
func (f *Fence) onNotice(message []byte) (reply []byte) {
	if replaced, notice := f.herald.notice(); notice != nil && string(message) == noticeQuestion(replaced) {
		return notice
	}
	if len(message) > 0 && message[0] == '{' {
		if notice, ok := f.admitLive(message); ok {
			f.enqueue(notice)
		}
	}
	return nil
}

func noticeQuestion(h tidemark.History) string { return fmt.Sprintf("%v.%d", h.Cluster, h.Epoch) }

// admitLive is admit for a notice from the promoted cluster itself.
func (f *Fence) admitLive(data []byte) (arrivedNotice, bool) {
	arrived, ok := f.admit(data)
	arrived.live = true
	return arrived, ok
}

// enqueue drops the notice while another one waits. Its sender repeats it.
func (f *Fence) enqueue(n arrivedNotice) {
	select {
	case f.arrivals <- n:
	default:
	}
}

// answerRelay answers a member that forwards a notice, from what this node can find out by itself.
func (f *Fence) answerRelay(ctx context.Context, data []byte) []byte {
	arrived, ok := f.admit(data)
	if !ok {
		return nil
	}
	if f.verdicts.Disproved(arrived.Statement) || f.stillFollows(ctx, arrived.Statement) {
		f.dismiss(arrived.Statement)
		return []byte(relayDisproved)
	}
	f.enqueue(arrived)
	return nil
}

// judgeArrivals runs until the node stops, or has to.
func (f *Fence) judgeArrivals() {
	for {
		select {
		case n := <-f.arrivals:
			if f.judge(f.env.ctx, n) != nil {
				return
			}
		case <-f.env.ctx.Done():
			return
		}
	}
}

// askStandbys asks each silent standby for a notice, until the node stops. The new site may refuse this node's
// certificate, and may not reach this node.
func (f *Fence) askStandbys() {
	for pause.For(f.env.ctx, fenceInterval) {
		var asking sync.WaitGroup
		for _, m := range f.members.peers() {
			if f.roster.Lags()[m.ID].Silent {
				asking.Go(func() {
					if notice, ok := f.ask(m.ID); ok {
						f.enqueue(notice)
					}
				})
			}
		}
		asking.Wait()
	}
}

// ask returns the notice of a standby, if that has been promoted.
func (f *Fence) ask(id string) (arrivedNotice, bool) {
	server, ok := membership.Find(f.members.configuration(), id)
	if !ok {
		return arrivedNotice{}, false
	}
	address := f.link.addresses.locate(id, string(server.Address))
	ctx, cancel := f.link.clients.Within(f.env.ctx, f.env.cfg.PeerTimeout, peer.DialRoundTrips)
	defer cancel()
	reply, err := f.link.mux.Notify(ctx, address, []byte(noticeQuestion(f.cluster.History())))
	if err != nil || len(reply) == 0 {
		return arrivedNotice{}, false
	}
	return f.admitLive(reply)
}
