package device

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// This file adds collapsed threads, blocks and the deletions of former participants to the model.

const hiddenReader = me + "#" + ledger.HiddenDevice

func (l *modelLog) isMain(e *pb.Message) bool {
	return record.IsAloud(e) && (!l.collapsed || e.ThreadSeqId == 0)
}

// repliesRead returns the SeqId up to which no reply is unread in a collapsed conversation, or else 0.
func (l *modelLog) repliesRead() uint64 {
	if !l.collapsed {
		return 0
	}
	return max(l.cursors[me].replies, l.settled)
}

func (l *modelLog) isUnread(e *pb.Message) bool {
	c, root := l.cursors[me], e.ThreadSeqId
	switch {
	case !record.IsAloud(e) || e.GetRevision().GetRedacted() || tidemark.UserOf(e.Sender) == me:
		return false
	case l.isMain(e):
		return e.SeqId > c.read && (root == 0 || e.SeqId > l.settled)
	}
	return c.follows[root] > 0 && e.SeqId >= c.follows[root] &&
		e.SeqId > max(l.repliesRead(), c.tags[tidemark.ThreadTag(tidemark.SeqID(root))])
}

// follow has the user follow a thread from a SeqId on, or leave it with 0.
func (m *model) follow(l *modelLog, root, from uint64) {
	if c, has := l.cursors[me]; has && l.collapsed && (c.follows[root] == 0) != (from == 0) {
		c.follows, c.version = maps.Collect(maps.All(c.follows)), m.nextVersion()
		c.follows[root] = from
		l.cursors[me] = c
	}
}

// noteArrival takes a new message, which may make the user a follower, and end a hide.
func (m *model) noteArrival(l *modelLog, e *pb.Message) {
	if e.ThreadSeqId != 0 && (tidemark.UserOf(e.Sender) == me || TagsOf(e).Has("@"+me) && m.mentions(e)) {
		m.follow(l, e.ThreadSeqId, e.SeqId)
	}
	if l.isMain(e) || l.isUnread(e) {
		l.lastShown = e.SeqId
	}
}

// mentions reports whether a message counts as a mention of the user.
func (m *model) mentions(e *pb.Message) bool {
	return TagsOf(e).Mention(me) && !slices.Contains(m.blocks, tidemark.UserOf(e.Sender))
}

func (m *model) unreadThreads(l *modelLog) (all []*pb.Thread) {
	for _, e := range slices.Backward(l.visible()) {
		if l.isMain(e) || !l.isUnread(e) {
			continue
		}
		at := slices.IndexFunc(all, func(th *pb.Thread) bool { return th.RootSeqId == e.ThreadSeqId })
		if at < 0 {
			at = len(all)
			all = append(all, &pb.Thread{RootSeqId: e.ThreadSeqId, LastSeqId: e.SeqId, ActiveAt: e.ServerTime})
		}
		all[at].Unread++
		all[at].FirstUnreadSeqId = e.SeqId
		if m.mentions(e) {
			all[at].UnreadMentions++
			all[at].NextMentionSeqId = e.SeqId
		}
	}
	return all
}

// addTerms gives a dialog what a cluster with terms adds. It has room for one thread.
func (m *model) addTerms(d *pb.Dialog, l *modelLog) {
	newest := d.Preview.Newest
	wasCollapsed := newest.GetThreadSeqId() != 0 && newest.SeqId <= l.settled
	d.Hidden = d.HiddenBeforeSeqId > l.lastShown && (newest == nil || wasCollapsed) && d.Unread == 0
	if d.Muted {
		d.NotificationLevel = cmp.Or(l.level, pb.NotificationLevel_NOTIFICATION_LEVEL_MENTIONS)
	}
	if !l.collapsed {
		return
	}
	all := m.unreadThreads(l)
	d.Threads = &pb.DialogThreads{ReadSeqId: l.repliesRead(), Count: uint64(len(all)), Latest: all[:min(len(all), 1)]}
	for _, th := range all {
		d.Threads.Unread += th.Unread
		d.Threads.UnreadMentions += th.UnreadMentions
	}
}

// collapse changes the setting. The replies so far count for nobody once it is off.
func (w *world) collapse(id string, on bool) {
	l := w.cluster.logs[id]
	if l.collapsed && !on {
		l.settled = l.last()
	}
	l.collapsed = on
}

// tellCleared adds what a former participant has cleared and hidden to the attributes of an inbox entry.
func (m *model) tellCleared(l *modelLog, said map[string]string) {
	if l.keptFloor > 0 {
		said["floor_seq_id"], said["hidden_before_seq_id"] = fmt.Sprint(l.keptFloor), fmt.Sprint(l.keptHidden)
	}
	m.tell(said)
}

func (m *model) clear(l *modelLog, u *pb.DialogUpdate) {
	if !l.removed {
		floors := map[string]uint64{me: max(u.FloorSeqId, u.HideBeforeSeqId), hiddenReader: u.HideBeforeSeqId}
		for reader, floor := range floors {
			c := l.cursors[reader]
			c.floor = max(c.floor, min(floor, l.last()+1))
			c.marked = c.marked && c.floor == l.cursors[reader].floor
			l.cursors[reader] = c
		}
		return
	}
	l.keptHidden = max(l.keptHidden, u.HideBeforeSeqId)
	l.keptFloor = max(l.keptFloor, u.FloorSeqId, l.keptHidden)
	m.tellCleared(l, map[string]string{"event": tidemark.EventCleared, "timeline": u.Timeline})
}

// modelBlocks is how many users the model lets the user block.
const modelBlocks = 3

func (m *model) updateBlocks(block, unblock []string) (reason string) {
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(m.blocks, block))))
	all = slices.DeleteFunc(all, func(user string) bool { return slices.Contains(unblock, user) })
	if len(all) > modelBlocks {
		return "INVALID_ARGUMENT"
	}
	if !slices.Equal(all, m.blocks) {
		m.blocks, m.blocksVersion = all, m.nextVersion()
	}
	return ""
}

func (d *dice) useThreads() {
	id, seq := d.somewhere()
	if seq == 0 {
		return
	}
	root, user := 1+(seq-1)%3, []string{"bob", "carol", "dave", "erin"}[d.IntN(4)]
	switch n := d.IntN(24); {
	case n < 5 && d.cluster.dialogs()[id] == nil && !d.cluster.refuses(id):
		d.markElsewhere(id, 0, 1)
	case n < 5:
		d.collapse(id, d.IntN(6) > 0)
	case n < 12:
		d.post(id, "bob", fmt.Sprint("thread/", root), []string{"@alice", "@all", "other"}[d.IntN(3)])
	case n < 15:
		d.do(input{Do: "mark_main_read", Timeline: id, Last: seq})
	case n < 18:
		d.do(input{Do: []string{"follow_thread", "leave_thread"}[d.IntN(2)], Timeline: id, Last: root})
	case n < 19:
		d.update(id, DialogUpdate{Muted: new(true), NotificationLevel: tidemark.NotificationLevel(1 + d.IntN(4))})
	case n < 22:
		d.do(input{Do: []string{"block", "block", "unblock"}[d.IntN(3)], ID: user})
	case n < 23:
		d.cluster.updateBlocks([]string{user}, nil)
	default:
		d.cluster.updateBlocks(nil, []string{user})
	}
}

// checkTerms compares the blocks, the level and the unread threads of a settled device with the cluster's.
func (w *world) checkTerms(t Timeline, d *pb.Dialog) {
	var threads []Thread
	for _, th := range w.cluster.unreadThreads(w.cluster.logs[t.ID]) {
		threads = append(threads, Thread{
			Timeline: t.ID, Root: th.RootSeqId, Unread: th.Unread, UnreadMentions: th.UnreadMentions,
			NextMention: th.NextMentionSeqId, FirstUnread: th.FirstUnreadSeqId,
			Last: th.LastSeqId, ActivityMillis: record.MillisOf(th.ActiveAt),
		})
	}
	w.require(slices.Equal(t.UnreadThreads, threads) && int(t.NotificationLevel) == int(d.NotificationLevel),
		"%s with %v, and the cluster has %v and %v", describeTimeline(t), t.UnreadThreads, threads, d)
	w.require(slices.Equal(w.Blocks(), w.cluster.blocks), "%v are blocked, want %v", w.Blocks(), w.cluster.blocks)
}
