package sim

import (
	"context"
	"errors"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/authn"
	"tidemark/internal/auth/pki"
	"tidemark/internal/query"
	"tidemark/jepsen/internal/scenario"
	"tidemark/rpc/service"
)

// aloneFaults are those of Options.removals.
var aloneFaults = []fault{
	{"kill-alone", func(n *nemesis) (string, func()) { return n.backAlone(false) }},
	{"power-alone", func(n *nemesis) (string, func()) { return n.backAlone(true) }},
}

// aloneTime is long enough for several looks at a node.
const aloneTime = 700 * time.Millisecond

// backAlone ends all processes. Each node then runs alone for a moment, so that no leader tells it what is committed,
// and ends again. It is over when it returns, so that a run has many.
func (n *nemesis) backAlone(power bool) (string, func()) {
	nodes := n.some(len(n.cluster.Nodes))
	// A snapshot flushes the store. Without one, a crash could only go back to a store without any text.
	for _, node := range nodes {
		node.takeSnapshot()
	}
	time.Sleep(time.Second + time.Duration(n.rng.Int64N(int64(2*time.Second))))
	n.kill(nodes, power)
	for _, node := range nodes {
		n.boot(node)
		time.Sleep(aloneTime)
		n.kill([]*Node{node}, power)
	}
	for _, node := range nodes {
		n.boot(node)
	}
	return names(nodes), nil
}

// admin is the name in the certificate of the clients of a cluster with security.
const admin = "admin"

// signIn gives a call its caller, as a door does: the holder of a key, or else the admin.
func (p *instance) signIn(ctx context.Context, key string) (context.Context, error) {
	if p.auth == nil {
		return ctx, nil
	}
	var proof authn.Proof
	if key != "" {
		proof.Authorization = "Bearer " + key
	}
	certificate := &pki.Identity{Name: admin, NotBefore: time.Unix(1, 0), NotAfter: time.Now().AddDate(1, 0, 0)}
	caller, err := p.auth.Authenticate(&authn.Connection{From: "client", Certificate: certificate}, proof)
	return authn.WithCaller(ctx, caller), err
}

// The following methods implement scenario.Guard.

func (s *scenarioCalls) changeAccess(change tidemark.AccessChange) error {
	_, err := writeOnce(s, func(ctx context.Context, s *service.Service) (any, error) {
		return s.ChangeAccess(ctx, &change)
	})
	return err
}

func (s *scenarioCalls) CreateKey(_ context.Context, name string, user tidemark.Principal) (string, error) {
	key := tidemark.NewAPIKey()
	return key, s.changeAccess(tidemark.AccessChange{
		Action: tidemark.CreateKey, Name: name, Principal: user, Hash: tidemark.HashAPIKey(key),
	})
}

func (s *scenarioCalls) RevokeKey(_ context.Context, name string) error {
	return s.changeAccess(tidemark.AccessChange{Action: tidemark.RevokeKey, Name: name})
}

func (s *scenarioCalls) SetGrant(_ context.Context, g tidemark.Grant, given bool) error {
	if given {
		return s.changeAccess(tidemark.AccessChange{Action: tidemark.GrantVerbs, Grant: g})
	}
	return s.changeAccess(tidemark.AccessChange{Action: tidemark.RevokeVerbs, Grant: g})
}

func (s *scenarioCalls) SetParticipants(
	_ context.Context, timeline tidemark.TimelineID, change tidemark.ParticipantChange,
) error {
	_, err := writeOnce(s, func(ctx context.Context, s *service.Service) (any, error) {
		return s.SetParticipants(ctx, &fsm.SetParticipants{Timeline: timeline, Change: change})
	})
	return err
}

func (s *scenarioCalls) Admits(ctx context.Context, node, key string, timeline tidemark.TimelineID) (bool, error) {
	at := scenario.At{Node: node, Local: true}
	err := s.readAt(ctx, at, func(ctx context.Context, p *instance, consistency service.Consistency) error {
		ctx, err := p.signIn(ctx, key)
		if err != nil {
			return err
		}
		r := query.Range{Timeline: timeline, Seq: 1, Limit: 1}
		page, err := p.service.Read(ctx, &service.ReadRequest{Range: r, Consistency: consistency})
		page.Release()
		return err
	})
	if errors.Is(err, tidemark.ErrUnauthenticated) || errors.Is(err, tidemark.ErrPermissionDenied) {
		return false, nil
	}
	return err == nil, err
}
