package device

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/device/internal/record"
	"tidemark/device/internal/settings"
	pb "tidemark/rpc/tidemarkv1"
)

// This file adds dialogs to the model. It tells the device no more than the protocol promises.

// modelToken has the dialogs that its holder has got.
type modelToken map[string]*pb.Dialog

// modelSession is what a gateway knows of a connection.
type modelSession struct {
	// noticed has the dialogs at the last notice, or is nil before the first sync.
	noticed modelToken
	// calls are the names of its requests.
	calls []string
	// forgot says that the app has called Forget.
	forgot bool
	// v2 is nil in version 1.
	v2 *modelSession2
	// follows has the kind of each subscription, and where its backlog ends. posted is how far channels were noticed.
	follows map[string]*pb.Follow
	posted  map[string]uint64
}

func isAboutDialogs(f *pb.DeviceFrame) bool {
	return f.GetSyncDialogs() != nil || f.GetUpdateDialogs() != nil
}

func (m *model) nextVersion() uint64 {
	m.version++
	return m.version
}

func (m *model) dialogs() modelToken {
	all := modelToken{}
	for id, l := range m.logs {
		own, has := l.cursors[me]
		if !has || m.refuses(id) || !tidemark.TimelineID(id).HasDialogs() {
			continue
		}
		c := m.listed(id, &pb.ListCursorsRequest{WithPreviews: true})
		until, muted := m.mutes[id]
		d := &pb.Dialog{
			Timeline: id, Role: c.Preview.Role, FirstSeqId: l.first, LastSeqId: l.last(), ReadSeqId: own.read,
			FloorSeqId: own.floor, Unread: c.GetUnread(), Muted: muted, Pinned: own.pinned, MarkedUnread: own.marked,
			HiddenBeforeSeqId: l.cursors[hiddenReader].floor, Attributes: own.attributes, Version: own.version,
			Preview: c.Preview, UnreadMentions: c.UnreadMentions, NextMentionSeqId: c.NextMentionSeqId,
		}
		for _, e := range l.entries {
			if l.isMain(e) {
				d.ActiveAt = e.ServerTime
			}
		}
		if c.Preview.Newest.GetSeqId() != l.last() {
			d.Digest = m.digest(id, l.last())
		}
		if until > 0 {
			d.MutedUntil = timestamppb.New(time.UnixMilli(until))
		}
		m.addTerms(d, l)
		addScale(d, l)
		d.JoinedAt, d.SettingsVersion, d.Rewinds = own.joinedAt, own.settingsVersion, own.rewinds
		all[id] = d
	}
	return all
}

// syncDialogs has pages of two.
func (m *model) syncDialogs(r *pb.SyncDialogsRequest) *pb.SyncDialogsResponse {
	page, got, now := &pb.SyncDialogsResponse{History: m.history()}, modelToken{}, m.dialogs()
	form, at := fmt.Sprintf("%d/%d/%%d", m.epoch, m.grants), 0
	if _, err := fmt.Sscanf(r.SyncToken, form, &at); err != nil {
		page.FromStart = true
	} else {
		got = maps.Clone(m.tokens[at])
		for _, later := range m.tokens[at:] { // a dialog that came and went since is removed too
			for id := range later {
				if got[id] == nil && now[id] == nil {
					got[id] = later[id]
				}
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(m.logs)) {
		switch {
		case proto.Equal(m.withoutQuiet(got[id]), m.withoutQuiet(now[id])):
		case now[id] == nil:
			page.Removed = append(page.Removed, id)
			delete(got, id)
		case len(page.Dialogs) == 2:
			page.HasMore = true
		default:
			page.Dialogs = append(page.Dialogs, now[id])
			got[id] = now[id]
		}
	}
	page.BlocksVersion = new(m.blocksVersion)
	page.SyncToken = fmt.Sprintf(form, len(m.tokens))
	m.tokens = append(m.tokens, got)
	return page
}

func (m *model) mute(id string, muted bool, until int64) {
	if m.mutes[id] = until; !muted {
		delete(m.mutes, id)
	}
	if l := m.logs[id]; l != nil {
		l.level = 0
	}
	if m.dialogs()[id] != nil {
		c := m.logs[id].cursors[me]
		c.version = m.nextVersion()
		m.logs[id].cursors[me] = c
	}
}

func (m *model) hasPassed(until int64) bool { return until > 0 && until <= m.nowMillis }

// endMutes takes the time of the device.
func (m *model) endMutes(now int64) {
	m.nowMillis = now - m.behindMillis
	for _, id := range slices.Sorted(maps.Keys(m.mutes)) {
		if m.hasPassed(m.mutes[id]) {
			m.mute(id, false, 0)
		}
	}
}

func (m *model) updateDialogs(updates ...*pb.DialogUpdate) *pb.UpdateDialogsResponse {
	answer := &pb.UpdateDialogsResponse{}
	for _, u := range updates {
		before := m.settingsOf(u.Timeline)
		if reason := m.updateDialog(u); reason != "" {
			failed := &pb.TimelineError{Timeline: u.Timeline, Error: &pb.Error{Reason: reason}}
			answer.Failed = append(answer.Failed, failed)
		} else if m.settingsOf(u.Timeline) != before {
			c := m.logs[u.Timeline].cursors[me]
			c.settingsVersion++
			m.logs[u.Timeline].cursors[me] = c
		}
	}
	return answer
}

// settingsOf describes all whose changes the version of the settings counts.
func (m *model) settingsOf(id string) string {
	l := cmp.Or(m.logs[id], &modelLog{})
	c := l.cursors[me]
	return fmt.Sprint(m.mutes, l.level, c.pinned, c.marked, c.attributes, c.follows)
}

func (m *model) updateDialog(u *pb.DialogUpdate) (reason string) {
	d, attributes := m.dialogs()[u.Timeline], map[string]string{}
	maps.Copy(attributes, d.GetAttributes())
	maps.Copy(attributes, u.SetAttributes)
	for _, key := range u.RemoveAttributes {
		delete(attributes, key)
	}
	l := m.log(u.Timeline)
	switch {
	case l != nil && !l.barred && u.FloorSeqId+u.HideBeforeSeqId > 0:
		m.clear(l, u)
		return ""
	case m.refuses(u.Timeline):
		return "PERMISSION_DENIED"
	case d == nil || tidemark.AttributesFromMap(attributes).Size() > tidemark.MaxDialogAttributesBytes:
		return "INVALID_ARGUMENT"
	case (u.GetMuted() || u.NotificationLevel != 0) && !m.hasPassed(record.MillisOf(u.MutedUntil)):
		m.mute(u.Timeline, true, record.MillisOf(u.MutedUntil))
		l.level = u.NotificationLevel
	case u.Muted != nil && d.Muted:
		m.mute(u.Timeline, false, 0)
	}
	for _, root := range u.FollowThreads {
		m.follow(l, root, l.last()+1)
	}
	for _, root := range u.LeaveThreads {
		m.follow(l, root, 0)
	}
	c := m.logs[u.Timeline].cursors[me]
	c.attributes = attributes
	m.markTags(m.logs[u.Timeline], &c, u.ReadTags)
	if u.Pinned != nil {
		c.pinned = *u.Pinned
	}
	if u.MarkedUnread != nil {
		c.marked = *u.MarkedUnread
	}
	if c.pinned != d.Pinned || c.marked != d.MarkedUnread || !maps.Equal(attributes, d.Attributes) {
		c.version = m.nextVersion()
	}
	m.logs[u.Timeline].cursors[me] = c
	return ""
}

// noticeable returns the dialogs without what the inbox shows.
func (m *model) noticeable() modelToken {
	all := m.dialogs()
	for id, d := range all {
		if hasFanOut(id) {
			d.LastSeqId, d.Unread, d.ActiveAt, d.Preview.Newest = 0, 0, nil, nil
			d.UnreadMentions, d.NextMentionSeqId, d.Digest, d.Hidden = 0, 0, nil, false
		}
	}
	all["blocks"] = &pb.Dialog{Version: m.blocksVersion}
	return all
}

func dialogsChanged(access bool) *pb.GatewayFrame {
	news := &pb.DialogsChanged{Access: access}
	return &pb.GatewayFrame{Content: &pb.GatewayFrame_DialogsChanged{DialogsChanged: news}}
}

// notice has the gateway tell of changed dialogs.
func (w *world) notice() {
	w.cluster.endMutes(w.now)
	if w.session.noticed == nil || w.cluster.upgrading {
		return
	}
	now := w.cluster.noticeable()
	if !maps.EqualFunc(now, w.session.noticed, func(a, b *pb.Dialog) bool { return proto.Equal(a, b) }) {
		w.news = append(w.news, dialogsChanged(false))
	}
	w.session.noticed = now
	w.noticePosts()
}

// served keeps the session's own marks and settings from being noticed.
func (w *world) served(f *pb.DeviceFrame) {
	s, frame := &w.session, f.ProtoReflect()
	s.calls = append(s.calls, string(frame.WhichOneof(frame.Descriptor().Oneofs().Get(0)).Name()))
	w.require(s.v2 != nil || !isAboutGaps(f), "version 1 of the protocol lacks %v", f)
	if f.GetSyncDialogs() != nil || s.noticed != nil && (f.GetAck() != nil || f.GetUpdateDialogs() != nil) {
		s.noticed = w.cluster.noticeable()
	}
}

// bar takes the user's grant for a timeline away, or gives it back.
func (w *world) bar(id string, barred bool) {
	w.cluster.logs[id].barred = barred
	w.cluster.grants++
	w.push()
	if w.session.noticed != nil {
		w.news = append(w.news, dialogsChanged(true))
	}
}

func (w *world) update(id string, u DialogUpdate) {
	w.do(input{Do: "update_dialog", Timeline: id, Update: &u})
}

func (w *world) setMute(id string, muted bool) {
	w.do(input{Do: "submit", Operation: &Operation{
		Kind: Append, ID: w.newID(), Timeline: mySettings, Type: "mute/" + id, Payload: fmt.Append(nil, muted),
	}})
}

func (d *dice) changeDialog() {
	id, _ := d.somewhere()
	on := d.IntN(3) > 0
	u := []DialogUpdate{
		{Muted: &on},
		{Muted: new(true), MutedUntilMillis: d.now + []int64{900, 1e9}[d.IntN(2)]},
		{Pinned: &on},
		{MarkedUnread: &on},
		{Attributes: map[string]string{fmt.Sprint("k", d.IntN(2)): strings.Repeat("v", 300*d.IntN(3))}},
	}[d.IntN(5)]
	switch n := d.IntN(20); {
	case n < 7:
		d.update(id, u)
	case n < 9:
		d.setMute(id, on)
	case d.cluster.upgrading:
		d.cluster.upgrading = on
	case d.cluster.log(id) == nil || d.cluster.refuses(id):
	case d.cluster.dialogs()[id] == nil:
		d.markElsewhere(id, 0, 1)
	case n < 16:
		d.cluster.updateDialogs(settings.RequestOf(u, id))
	case n < 19:
		d.cluster.logs[id].title = d.newID()
	default:
		d.bar(id, true)
	}
}

// grantAll gives the grants back. A gateway ends no subscription for a lost grant after that.
func (d *dice) grantAll() {
	for _, id := range modelTimelines {
		if l := d.cluster.logs[id]; l != nil && l.barred {
			d.settle()
			d.bar(id, false)
		}
	}
}

// checkDialogs checks that a settled device has the cluster's list and totals, without another connection.
func (w *world) checkDialogs() {
	if !w.link.Up {
		return
	}
	var unread, badge uint64
	dialogs := w.cluster.dialogs()
	for id, d := range dialogs {
		t, until := w.ledger.Timelines[id], record.MillisOf(d.MutedUntil)
		if t == nil {
			w.require(w.session.forgot, "the device lacks %v", d)
			continue
		}
		w.checkTerms(t.Timeline, d)
		w.require(t.Listed && t.Unsent.IsZero() && t.Muted == d.Muted && t.MutedUntilMillis == until &&
			t.Pinned == d.Pinned && t.MarkedUnread == d.MarkedUnread && maps.Equal(t.DialogAttributes, d.Attributes) &&
			maps.Equal(t.Attributes, d.Preview.Attributes) && t.Hidden == d.Hidden,
			"dialog differs: %s, and the cluster has %v", describeTimeline(t.Timeline), d)
		w.checkUnread(id)
		w.checkListing(t.Timeline)
		_, follows := w.tails[id]
		w.require(follows || t.Priority == Background, "%s has no subscription", id)
		if unread += d.Unread; !d.Muted {
			badge += d.Unread
		}
	}
	got := TotalsOf(w.Timelines())
	w.require(got.Unread == unread && got.Badge == badge, "the totals are %+v, of %v", got, dialogs)
}
