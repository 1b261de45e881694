package rush

import (
	"net/http"
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

// These are the times and bounds of package device.
const (
	syncGap, dialogsRetry     = 200 * time.Millisecond, time.Minute
	greetingBytes, fewEntries = 32 << 10, 64
	listPage, listBytes       = 400, 256 << 10
)

// listing is what a connection knows of the list of conversations.
type listing struct {
	// dialogs says that the list comes by sync_dialogs. Otherwise the phone tries that at retryAt, unless it is zero.
	dialogs bool
	retryAt time.Time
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

// beginListing decides how the list comes. A phone that has been connected before asks for its state first.
func (p *phone) beginListing(dialogs bool) {
	if !dialogs {
		p.syncToken = ""
	}
	p.link.listing = listing{dialogs: dialogs, resumes: dialogs && p.history != nil && !p.link.greeted}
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
	case !l.dialogs && !complete:
		p.listCursors()
	case !l.dialogs:
		p.probeDialogs(now)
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
	p.terms = l.version2 && page.BlocksVersion != nil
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

// isTooOld reports whether a problem, which may be nil, says that the cluster is older than its gateway.
func isTooOld(problem *pb.Problem) bool {
	return problem.GetTitle() == "UPGRADE_INCOMPLETE" || problem.GetStatus() == http.StatusNotImplemented
}

func (p *phone) fallBack(now time.Time) {
	if p.link.dialogs {
		p.beginListing(false)
		p.link.retryAt = now.Add(dialogsRetry)
	}
}

// probeDialogs asks now and then whether the cluster has got dialogs.
func (p *phone) probeDialogs(now time.Time) {
	if l := p.link; !l.retryAt.IsZero() && l.isDue(l.retryAt, now) {
		l.retryAt = now.Add(dialogsRetry)
		p.ask(syncRequest(&pb.SyncDialogsRequest{User: p.name, MaxBytes: 1}),
			question{kind: counting, answered: func(*pb.GatewayFrame) { p.beginListing(true) }})
	}
}

func (p *phone) takeDialogsChanged(news *pb.DialogsChanged, now time.Time) {
	l := p.link
	l.changed = true
	l.watchDue = l.watchDue || news.GetAccess() && p.onScreen != nil && !l.version2
	if !l.retryAt.IsZero() {
		l.retryAt = now
	}
}

func (p *phone) listCursors() {
	l := p.link
	request := cursorsRequest(p.name, true)
	request.GetListCursors().PageSize = listPage
	request.GetListCursors().PageToken = l.pageToken
	l.listed = true
	l.pageToken = ""
	p.ask(request, question{kind: counting, failed: func() { l.listed = false }, answered: func(f *pb.GatewayFrame) {
		p.takeCursors(f)
		if l.pageToken = f.GetListCursors().GetNextPageToken(); l.pageToken == "" {
			p.endList()
		}
	}})
}
