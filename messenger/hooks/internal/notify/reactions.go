package notify

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/internal/delivery"
)

// reacts reports whether a message gives a reaction. m may be nil.
func reacts(m *client.Message) bool {
	r := hook.ReactionOf(m)
	return r.Target != 0 && !r.Removed
}

// reactionID is the same for a reaction and for the message that takes it back. It is a hash, because the journal must
// have no content.
type reactionID uint32

func reactionIDOf(m *client.Message) reactionID {
	sum := sha256.Sum256([]byte(tidemark.UserOf(m.Sender) + "\n" + hook.ReactionOf(m).Key))
	return reactionID(binary.BigEndian.Uint32(sum[:]))
}

// findAuthors returns the users who wrote the messages to which some changes react, if the hook wants reactions.
func (s *Notifier) findAuthors(ctx context.Context, changes []client.Change) (map[ref]string, error) {
	if !s.Options.Wants(hook.TypeReacted) {
		return nil, nil
	}
	authors := map[ref]string{}
	for i := range changes {
		if c := &changes[i]; reacts(c.Message) && len(c.Inboxes()) > 0 {
			authors[ref{c.Timeline, hook.ReactionOf(c.Message).Target}] = ""
		}
	}
	targets := slices.Collect(maps.Keys(authors))
	users := make([]string, len(targets))
	calls, ctx := errgroup.WithContext(ctx)
	calls.SetLimit(delivery.ReadsAtOnce)
	for i, target := range targets {
		calls.Go(func() (err error) {
			users[i], err = s.authorOf(ctx, target)
			return err
		})
	}
	err := calls.Wait()
	for i, target := range targets {
		authors[target] = users[i]
	}
	return authors, err
}

// authorOf returns no user for a message that is gone or cannot be read. It does not wait for an archive that is
// unavailable, because one reaction to an old message would then stop all notifications.
func (s *Notifier) authorOf(ctx context.Context, target ref) (string, error) {
	brief, cancel := context.WithTimeout(ctx, maxFeedWait)
	defer cancel()
	m, err := s.Cluster.Get(brief, target.timeline, target.seq)
	if errors.Is(err, tidemark.ErrArchiveUnavailable) {
		return "", nil
	}
	if errors.Is(err, context.DeadlineExceeded) {
		m, err = s.Cluster.Get(ctx, target.timeline, target.seq)
	}
	if hook.IsGone(err) || hook.IsDamaged(err) || errors.Is(err, tidemark.ErrPermissionDenied) {
		return "", nil
	}
	if err != nil || !hasContent(&m) {
		return "", err
	}
	return tidemark.UserOf(m.Sender), nil
}

// takeReaction queues a reaction for the author of its target, or ends the one that a change takes back.
func (u *worker) takeReaction(c *client.Change, from origin, authors map[ref]string) {
	r := hook.ReactionOf(c.Message)
	target := ref{c.Timeline, r.Target}
	if !r.Removed {
		if author := authors[target]; author != "" {
			u.queue.addReaction(c, from.before, author)
		}
		return
	}
	id := reactionIDOf(c.Message)
	for _, w := range u.queue.reactions[target] {
		w.gone = w.gone || w.reaction == id && w.seq < c.SeqID
	}
	for n, a := range u.journal.holders[c.Timeline] {
		for i := 0; n.reacted == r.Target && i < len(n.shown); i++ {
			if m := &n.shown[i]; m.reaction == id && m.seq < c.SeqID {
				m.recalled = true
				u.suspects.add(a.user, hint{timeline: c.Timeline}, from, true)
			}
		}
	}
}
