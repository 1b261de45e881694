package rush

import (
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

// These are the times and bounds of package device.
const (
	syncGap                   = 200 * time.Millisecond
	greetingBytes, fewEntries = 32 << 10, 64
	listBytes                 = 256 << 10
)

// listing is what a connection knows of the list of conversations.
type listing struct {
	// resumes says that a sync is the first request, and inboxAsked that the phone has asked where the inbox ends
	// since the last sync.
	resumes, inboxAsked bool
	// listed says that the list was asked for.
	listed    bool
	pageToken string
	// changed asks for another sync, at syncAt or later.
	changed bool
	syncAt  time.Time
}

// beginListing has a phone that has been connected before ask for its state first.
func (p *phone) beginListing() {
	p.link.listing = listing{resumes: p.history != nil && !p.link.greeted}
}

// askFirst sends the request whose answer all others wait for.
func (p *phone) askFirst(now time.Time) {
	l := p.link
	if l.resumes {
		p.syncDialogs(greetingBytes, now)
		return
	}
	l.greeted = false
	l.inboxAsked = true
	p.ask(cursorsRequest(p.name, false, p.inbox.id),
		question{kind: counting, answered: func(f *pb.GatewayFrame) {
			l.greeted = true
			p.history = f.GetListCursors().GetHistory()
		}})
}

// list asks for the next part of the user's conversations, if one is due.
func (p *phone) list(now time.Time) {
	l := p.link
	switch complete := l.listed && l.pageToken == ""; {
	case !l.live || l.busy[counting]:
	case complete && !l.changed || p.inbox.announced > p.inbox.complete:
	case p.syncToken == "" && !l.inboxAsked:
		p.askFirst(now)
	case !complete || l.isDue(l.syncAt, now):
		p.syncDialogs(listBytes, now)
	}
}

func (p *phone) endList() {
	if !p.startedAt.IsZero() {
		p.started(time.Since(p.startedAt))
		p.startedAt = time.Time{}
	}
}

func syncRequest(request *pb.SyncDialogsRequest) *pb.DeviceFrame {
	return &pb.DeviceFrame{Request: &pb.DeviceFrame_SyncDialogs{SyncDialogs: request}}
}

func (p *phone) syncDialogs(maxBytes uint32, now time.Time) {
	l := p.link
	request := &pb.SyncDialogsRequest{User: p.name, SyncToken: l.pageToken, WithPreviews: true, MaxBytes: maxBytes}
	if l.pageToken == "" {
		request.SyncToken = p.syncToken
		l.changed = false
		l.syncAt = now.Add(syncGap)
	}
	l.listed = true
	l.pageToken = ""
	p.ask(syncRequest(request), question{kind: counting, answered: p.takeSync, failed: func() { l.listed = false }})
}

func (p *phone) takeSync(f *pb.GatewayFrame) {
	l, page := p.link, f.GetSyncDialogs()
	l.resumes = false
	p.blocksVersion = page.GetBlocksVersion()
	if page.GetFromStart() {
		p.syncToken = ""
	}
	if l.greeted = l.inboxAsked || !p.isAheadOfInbox(page); !l.greeted {
		l.listed = false
		return
	}
	for _, d := range page.GetDialogs() {
		p.takeCursor(&pb.Cursor{
			Timeline: d.GetTimeline(), LastSeqId: d.GetLastSeqId(), ReadSeqId: d.GetReadSeqId(),
			Preview: d.GetPreview(),
		})
	}
	if page.GetHasMore() {
		l.pageToken = page.GetSyncToken()
		return
	}
	p.syncToken = page.GetSyncToken()
	l.inboxAsked = false
	p.endList()
}

// isAheadOfInbox reports whether the device layer would drop an answer, and read its inbox first.
func (p *phone) isAheadOfInbox(page *pb.SyncDialogsResponse) bool {
	var behind uint64
	for _, d := range page.GetDialogs() {
		if t := p.thread(d.GetTimeline()); t != nil {
			behind += d.GetLastSeqId() - min(d.GetLastSeqId(), t.complete)
		}
	}
	return page.GetFromStart() || page.GetHasMore() || !p.link.live && behind > fewEntries
}

func (p *phone) takeDialogsChanged(news *pb.DialogsChanged) {
	l := p.link
	l.changed = true
	l.watchDue = l.watchDue || news.GetAccess() && p.onScreen != nil && !l.version2
}
