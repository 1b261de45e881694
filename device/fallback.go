package device

import (
	"maps"
	"slices"
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

// Where the gateway or the cluster has no dialogs, each connection puts the list together from the user's cursors,
// those of hiddenDevice, and the messages of the settings. Updates of dialogs wait.

// dialogsRetry is how often a device asks whether the cluster has got dialogs.
const dialogsRetry = time.Minute

func lacksDialogs(p *pb.Problem) bool {
	return p.GetTitle() == "UPGRADE_INCOMPLETE" || p.GetStatus() == 501
}

func (r *Replica) fallBack() {
	r.relist()
	r.link.listing = listing{retryAt: r.now.Add(dialogsRetry)}
}

func (r *Replica) listWithoutDialogs() {
	switch l := r.link; {
	case !l.listed || l.pageToken != "":
		r.listCursors()
	case l.retryAt.IsZero():
	case r.now.Before(l.retryAt):
		r.wakeAt(l.retryAt)
	default:
		l.retryAt = r.now.Add(dialogsRetry)
		r.ask(counting, syncFrame(&pb.SyncDialogsRequest{User: r.config.User, MaxBytes: 1}), func(f *pb.GatewayFrame) {
			if f.GetSyncDialogs() != nil {
				l.listing = listing{dialogs: true}
			}
		})
	}
}

// doubtCursors follows a sign that the list has changed. With dialogs, the gateway says so itself.
func (l *link) doubtCursors() { l.listed = l.listed && l.dialogs }

// listCursors asks for one page of the user's conversations.
func (r *Replica) listCursors() {
	l := r.link
	if l.pageToken == "" {
		r.beginList()
	}
	frame := cursorsRequest(r.config.User, nil)
	request := frame.GetListCursors()
	request.PageSize = maxCursors
	request.PageToken = l.pageToken
	if l.hasPreviews() {
		addPreviews(request)
	}
	l.pageToken = ""
	r.ask(counting, frame, func(f *pb.GatewayFrame) {
		page := f.GetListCursors()
		if page == nil {
			l.listed = false
			r.cursorsFailed(request, f.GetProblem())
			return
		}
		r.takeHistory(page.GetHistory())
		l.learnVersion(page)
		for _, c := range page.GetCursors() {
			r.takeListed(c)
		}
		if l.pageToken = page.GetNextPageToken(); l.pageToken == "" {
			r.endCursors()
		}
	})
}

func (r *Replica) endCursors() {
	for _, id := range slices.Sorted(maps.Keys(r.link.unlisted)) {
		if t := r.change(id); t != nil {
			r.takeUnlisted(t, true)
		}
	}
	if settings := r.timelines[r.settings()]; settings != nil && settings.Priority > Background {
		r.takeMutes(r.read(settings, everything)...) // they may have come before their conversations
	}
	r.endList()
}

// takeMutes takes the newest setting among some messages for each conversation.
func (r *Replica) takeMutes(messages ...*pb.Message) {
	newest := map[*timeline]DialogUpdate{}
	for _, m := range messages {
		if t := r.mutedBy(m.GetTimeline(), m.GetType()); t != nil && !r.link.dialogs {
			newest[t] = muteOf(m.GetPayload())
		}
	}
	for t, u := range newest {
		if *u.Muted != t.Dialog.Muted { // a setting does not say when its mute ends
			r.change(t.ID).Dialog = t.Dialog.with(u)
		}
	}
}

// mayBeHidden reports whether another device may have hidden the timeline. Only an empty one can be. Without
// previews, only one with no entry at all is known to be empty.
func (t *timeline) mayBeHidden(previews bool) bool {
	return t.Listed && !t.hiddenAsked && t.HiddenAt < t.Floor && t.Newest == nil && t.Unread == 0 &&
		(t.Floor > 1 || t.Complete == 0) && (previews || t.Announced < t.Floor)
}

func (r *Replica) askHidden(timelines []*timeline) {
	var ids []string
	for _, t := range timelines {
		ids = append(ids, t.ID)
	}
	r.ask(counting, cursorsRequest(r.hiddenReader(), ids), func(f *pb.GatewayFrame) {
		if f.GetListCursors() == nil && mayPass(f.GetProblem()) {
			r.pause(f.GetProblem())
			return
		}
		for _, t := range timelines {
			t.hiddenAsked = true
		}
		for _, c := range f.GetListCursors().GetCursors() {
			r.takeHidden(c.GetTimeline(), c.GetFloorSeqId())
		}
	})
}

// learnVersion looks for a field that came with previews and participants.
func (l *link) learnVersion(page *pb.ListCursorsResponse) {
	if !l.modern && len(page.GetCursors()) > 0 && page.GetCursors()[0].GetFirstSeqId() > 0 {
		l.modern = true
		l.listed = false // what was listed so far has no previews
	}
}
