package model

import (
	"fmt"
	"iter"
	"math"
	"slices"
	"time"

	"tidemark"
	"tidemark/device"
)

// viewer is a phone or a tablet while its user looks at a room.
type viewer struct {
	*device.Device
	user     user
	receipts iter.Seq[map[string]device.Marks]
	// shown is toNames or toCounts, once the receipts were judged.
	shown crossing
}

func (p *phone) seenTimer(id roomID) tidemark.Timer {
	// Without a dialog nothing keeps the timer up to date, so the phone leaves it to the room.
	if t := now(p.Window(p.ctx, string(id), 0, 0)).Timeline; t.TimerSeconds != nil && t.Dialog.Exists {
		return tidemark.Timer{Given: *t.TimerSeconds > 0, Seconds: *t.TimerSeconds}
	}
	return tidemark.Timer{}
}

func termsOf(t device.Timeline) terms {
	shown := terms{level: t.NotificationLevel, direct: t.Direct, collapsed: t.CollapsedThreads, replies: t.UnreadReplies}
	shown.channel, shown.quiet = t.Channel, t.QuietReactions
	shown.limits = must(tidemark.NewReactionLimits(t.ReactionsPerUser, t.ReactionKeys...))
	if t.TimerSeconds != nil {
		shown.timer = time.Duration(*t.TimerSeconds) * time.Second
	}
	return shown
}

// owesTerms reports whether a Timeline has an unsent mark of the main line, or an unsent choice of a thread.
func owesTerms(t device.Timeline) bool {
	return t.UnsentRead > 0 || len(t.UnsentFollows) > 0
}

func (p *phone) changeTerms(id string, c dialogChange) error {
	switch c.action {
	case readingMain:
		return p.MarkMainRead(id, uint64(c.seq))
	case following:
		return p.FollowThread(id, uint64(c.root))
	case leaving:
		return p.LeaveThread(id, uint64(c.root))
	default:
		var until time.Time
		if c.until != 0 {
			until = c.until.Go()
		}
		return p.SetNotificationLevel(id, c.level, until)
	}
}

// setBlock does so without a network.
func (p *phone) setBlock(w *world, other user, on bool) {
	w.log(w.live, "%s blocks %s: %v", p, other, on)
	p.SetOnline(false)
	if on {
		check(p.Block(string(other)))
		p.blocked[other] = true
	} else {
		check(p.Unblock(string(other)))
	}
	p.SetOnline(true)
}

// threads returns the list of unread threads in a room.
func (p *phone) threads(id roomID) (list []tidemark.Thread) {
	for _, t := range now(p.Threads(p.ctx)) {
		if roomID(t.Timeline) == id {
			list = append(list, tidemark.Thread{
				Root: seqID(t.Root), Unread: t.Unread, UnreadMentions: t.UnreadMentions,
				NextMention: seqID(t.NextMention), FirstUnread: seqID(t.FirstUnread), Last: seqID(t.Last),
			})
		}
	}
	return list
}

// compareTerms compares the lists of threads and of blocks.
func (p *phone) compareTerms(ref *reference) error {
	for _, r := range ref.rooms {
		if err := r.compareThreads(p.String(), p.user, p.threads(r.id), tidemark.MaxThreadPage); err != nil {
			return err
		}
	}
	if got, want := fmt.Sprint(now(p.Blocks(p.ctx))), fmt.Sprint(ref.blockedBy(p.user)); got != want {
		return fmt.Errorf("%s has the blocks %s; want %s", p, got, want)
	}
	return nil
}

// compareFlags requires that a phone flags the messages of blocked users, and no others.
func (p *phone) compareFlags(ref *reference, r *room) error {
	window := now(p.Window(p.ctx, string(r.id), 0, math.MaxInt))
	for _, m := range window.Messages {
		want := ref.blocks[block{p.user, user(tidemark.UserOf(m.GetSender()))}]
		if slices.Contains(window.Blocked, m.GetSeqId()) != want {
			return fmt.Errorf("%s flags %v of %s; the sender of %d is blocked: %v", p, window.Blocked, r.id, m.GetSeqId(), want)
		}
	}
	return nil
}
