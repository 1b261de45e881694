package gateway

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"tidemark"
	"tidemark/client"
)

// The audit trail has each change of access in the same log entry as the change. Every tail of the hub follows it, so
// the gateway receives a change before the messages after it, whichever node sends those.

// trailReader is how far the gateway has acted on the audit trail.
type trailReader struct {
	// mu is held while a change is applied to the sessions. The other tails must wait for that before they go on.
	mu    sync.Mutex
	heard tidemark.SeqID
	// removals is heard for the removal trail. removalsHeard is closed and replaced when it grows.
	removals      tidemark.SeqID
	removalsHeard chan struct{}
	// history is the one in which the trails were opened. It is set before the hub starts, and zero without trails.
	history tidemark.History
	// changed has a token while idle sessions may wait for a check.
	changed chan struct{}
}

// ErrNewHistory is the cause with which the gateway of a cluster with certificates fails after a recovery or a restore.
// Its sessions may rely on grants and participants that are lost. Close it, and call New again.
var ErrNewHistory = errors.New("the cluster was recovered or restored")

// outdated reports whether the cluster has left the history of the trails.
func (t *trailReader) outdated(own *client.Client) bool {
	return !t.history.IsZero() && own.Position().History != t.history
}

func trailError(err error) error {
	switch {
	case errors.Is(err, tidemark.ErrDiverged), errors.Is(err, tidemark.ErrHistoryChanged):
		return fmt.Errorf("%w: %w", ErrNewHistory, err)
	case errors.Is(err, tidemark.ErrPermissionDenied):
		return fmt.Errorf("cannot follow the audit trail for revocations, which needs the verb audit: %w", err)
	}
	return fmt.Errorf("cannot follow the audit trail for revocations: %w", err)
}

// endOf returns the last SeqId of a trail, or 0 in a cluster without certificates.
func (g *Gateway) endOf(ctx context.Context, trail tidemark.TimelineID) (tidemark.SeqID, error) {
	if !g.cluster.secure {
		return 0, nil
	}
	tail, err := g.cluster.own.Tail()
	if err != nil {
		return 0, err
	}
	defer tail.Close()
	if _, err := tail.Follow(trail, client.FromNow()); err != nil {
		return 0, err
	}
	event, err := tail.Next(ctx)
	if err = errors.Join(err, event.Err); err != nil {
		return 0, trailError(err)
	}
	return event.Last, nil
}

// hear takes an event of the audit trail. When it returns, each session that a change concerns sends nothing more
// until it is checked. Only the first tail that brings a record counts.
func (g *Gateway) hear(event *client.TailEvent) {
	t := &g.trail
	t.mu.Lock()
	defer t.mu.Unlock()
	if event.Trimmed > t.heard+1 { // anything may have been in there
		t.heard = event.Trimmed - 1
		g.apply(anyChange)
	}
	for i := range event.Messages {
		if act := &event.Messages[i]; act.SeqID > t.heard {
			t.heard = act.SeqID
			if c, changes := changeOf(act); changes {
				g.apply(c)
			}
		}
	}
}

// change is what an act may have changed. If the act's text can be read in several ways, it covers all of them.
type change struct {
	// users are those whom it concerns, or nil for all. key, unless it is empty, selects the sessions of an API key.
	users []string
	key   string
	// credentials says that tokens may have ended.
	credentials bool
	// grants says that verbs have changed on timelines that begin with scope, and narrows that some may be lost.
	grants, narrows bool
	scope           string
	// ofReadMarks says that only the right to receipts has changed, which no device needs to know.
	ofReadMarks bool
}

var anyChange = change{credentials: true, grants: true, narrows: true}

const (
	// withdrawnKeyAct says that the issuer of tokens has withdrawn a signing key, and restoreAct that the cluster has
	// gone back to a backup.
	withdrawnKeyAct = "issuer-key.withdrawn"
	restoreAct      = "restore"
)

// changeOf reads a record of the audit trail. It reports false for an act that changes nobody's access.
func changeOf(act *client.Message) (c change, changes bool) {
	outcome := act.Attributes["outcome"]
	text := strings.TrimSuffix(string(act.Payload), ": "+outcome)
	read := false
	switch act.Type {
	case tidemark.GrantVerbs.String(), tidemark.RevokeVerbs.String():
		c, read = changeOfGrant(text, act.Type == tidemark.RevokeVerbs.String())
	case tidemark.AssignRole.String(), tidemark.UnassignRole.String(): // a role may allow, and deny
		c = change{users: textsAfter(text, " of "), grants: true, narrows: true}
		read = len(c.users) > 0
	case tidemark.RevokePrincipal.String():
		c = change{users: textsAfter(text, " of "), credentials: true}
		for i, name := range c.users {
			c.users[i] = tidemark.UserOf(name) // it may name a device
		}
		read = len(c.users) > 0
	case tidemark.RotateKey.String(), tidemark.RevokeKey.String():
		c = change{credentials: true}
		c.key, read = strings.CutPrefix(text, "key ")
	case withdrawnKeyAct:
		return change{credentials: true}, true
	case restoreAct:
		return anyChange, true
	default:
		return c, false
	}
	if !read {
		c = anyChange
	}
	return c, outcome != "refused"
}

// changeOfGrant reads tidemark.Grant.String:
// "allow|deny VERBS everywhere|on SCOPE|below SCOPE [for participants] to SUBJECT".
func changeOfGrant(text string, revoked bool) (c change, read bool) {
	words := strings.SplitN(text, " ", 4)
	subjects := textsAfter(text, " to ")
	if len(words) < 4 || len(subjects) == 0 {
		return c, false
	}
	c = change{grants: true, narrows: (words[0] == "deny") != revoked}
	switch words[2] {
	case "everywhere":
	case "on", "below":
		c.scope, _, _ = strings.Cut(words[3], " to ") // the shortest reading covers the others
		c.scope, _, _ = strings.Cut(c.scope, " for participants")
	default:
		return c, false
	}
	if !slices.ContainsFunc(subjects, func(subject string) bool { return strings.HasPrefix(subject, "role:") }) {
		c.users = subjects
	}
	return c, words[0] == "deny" || words[0] == "allow"
}

// textsAfter returns the rest of a text after each occurrence of a separator. Names may contain the separator.
func textsAfter(text, separator string) (rests []string) {
	for {
		at := strings.Index(text, separator)
		if at < 0 {
			return rests
		}
		rests = append(rests, text[at+len(separator):])
		text = text[at+1:]
	}
}

// concernsKey reports whether the change may be about the API key with a name. The name of a token's key is empty.
func (c *change) concernsKey(name string) bool {
	return c.key == "" || name != "" && (c.key == name || strings.HasPrefix(c.key, name+", "))
}

// apply marks the sessions that a change concerns. Those that it names are checked at once. The others are checked
// when they have something to send, or in their turn.
func (g *Gateway) apply(c change) {
	g.accessChanges.Add(1)
	sessions := g.sessionsOfAll(c.users)
	for _, s := range sessions {
		s.doubt(&c, c.users != nil || c.key != "")
	}
	switch {
	case !c.grants || c.ofReadMarks:
	case c.users == nil:
		g.everybody.add(sessions, true)
	default:
		g.named.add(sessions, true)
	}
	if c.users == nil && c.key == "" {
		select {
		case g.trail.changed <- struct{}{}:
		default:
		}
	}
}

// sessionsOfAll returns the sessions of some users, or of all users for nil.
func (g *Gateway) sessionsOfAll(users []string) (sessions []*session) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, user := range users {
		sessions = append(sessions, g.users[user]...)
	}
	if users == nil {
		for _, ofUser := range g.users {
			sessions = append(sessions, ofUser...)
		}
	}
	return sessions
}
