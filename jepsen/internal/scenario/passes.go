package scenario

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"sync"

	"tidemark"
)

const (
	// gateRoom is what a pass allows its user to read.
	gateRoom tidemark.TimelineID = "removal/gate"
	// validPasses is how many passes wait for their withdrawal. Each is therefore valid for some seconds, which
	// include the state that a crash may take a node back to.
	validPasses = 4
	// maxPasses bounds the keys and grants that a long run leaves.
	maxPasses = 1000
)

// Way says how a pass is withdrawn.
type Way string

// The ways.
const (
	KeyRevoked         Way = "key revoked"
	GrantRevoked       Way = "grant revoked"
	ParticipantRemoved Way = "participant removed"
)

var ways = []Way{KeyRevoked, GrantRevoked, ParticipantRemoved}

// Pass is the access of one user to one room. It is withdrawn once, and never given again.
type Pass struct {
	User tidemark.Principal
	Way  Way
	// Mark is the SeqID of a message of the removal room that was sent after the withdrawal was acknowledged, or 0.
	// A node that lacks that message may refuse the pass because it does not know it yet.
	Mark tidemark.SeqID `json:",omitempty"`

	key string
}

func (p *Pass) grant() tidemark.Grant {
	return tidemark.Grant{Subject: tidemark.Subject(p.User), Verbs: tidemark.VerbRead, Scope: string(gateRoom)}
}

// passes issues passes, and withdraws them in the same order. Only watched may be called concurrently.
type passes struct {
	stage *Stage
	users int

	mu        sync.Mutex
	issued    []Pass
	withdrawn int
}

// prepare creates the room and the grant for its participants, and reports whether it did before the load ended.
func (p *passes) prepare(ctx context.Context) bool {
	s := p.stage
	return s.insist(ctx, func(ctx context.Context) error {
		if _, err := s.Cluster.Append(ctx, draft(gateRoom, "welcome", "remover")); err != nil {
			return err
		}
		return s.Guard.SetGrant(ctx, tidemark.Grant{
			Subject: tidemark.Everyone.Subject(), Verbs: tidemark.VerbRead, Scope: string(gateRoom), Participants: true,
		}, true)
	})
}

// issue tries to add one pass if there are too few. A user whose pass is in doubt is not used again.
func (p *passes) issue(ctx context.Context) {
	if len(p.issued)-p.withdrawn >= validPasses {
		return
	}
	if p.users++; p.users > maxPasses {
		return
	}
	pass := Pass{User: tidemark.Principal(fmt.Sprint("pass-", p.users)), Way: ways[p.users%len(ways)]}
	guard := p.stage.Guard
	err := write(ctx, func(ctx context.Context) (err error) {
		if pass.key, err = guard.CreateKey(ctx, string(pass.User), pass.User); err != nil {
			return err
		}
		if pass.Way != ParticipantRemoved {
			return guard.SetGrant(ctx, pass.grant(), true)
		}
		return guard.SetParticipants(ctx, gateRoom, tidemark.ParticipantChange{Add: []tidemark.Join{{User: pass.User}}})
	})
	if err != nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.issued = append(p.issued, pass)
}

// withdraw takes the oldest valid pass away. It returns its number if that was acknowledged, and else 0.
func (p *passes) withdraw(ctx context.Context) int {
	if p.withdrawn == len(p.issued) {
		return 0
	}
	pass := p.issued[p.withdrawn]
	guard := p.stage.Guard
	err := write(ctx, func(ctx context.Context) error {
		switch pass.Way {
		case KeyRevoked:
			return guard.RevokeKey(ctx, string(pass.User))
		case GrantRevoked:
			return guard.SetGrant(ctx, pass.grant(), false)
		}
		return guard.SetParticipants(ctx, gateRoom, tidemark.ParticipantChange{Remove: []tidemark.Principal{pass.User}})
	})
	p.mu.Lock()
	defer p.mu.Unlock()
	p.withdrawn++
	if err != nil {
		return 0
	}
	return p.withdrawn
}

func (p *passes) mark(number int, seq tidemark.SeqID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.issued[number-1].Mark = seq
}

// watched yields the numbers and keys of the two passes that were withdrawn last, and of the next one.
func (p *passes) watched() iter.Seq2[int, string] {
	p.mu.Lock()
	defer p.mu.Unlock()
	first := max(0, p.withdrawn-2)
	some := slices.Clone(p.issued[first:min(len(p.issued), p.withdrawn+1)])
	return func(yield func(int, string) bool) {
		for i, pass := range some {
			if !yield(first+i+1, pass.key) {
				return
			}
		}
	}
}
