package dialogs

import (
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Where the gateway or the cluster has no dialogs, each connection puts the list together from the user's cursors,
// those of HiddenDevice, and the messages of the settings. Updates of dialogs wait.

// FallBack goes on without dialogs, and tries them again later.
func (ds *Dialogs) FallBack() {
	ds.learnTerms(false)
	ds.link.Relist()
	ds.link.Dialogs, ds.link.Changed = false, false
	ds.listing = listing{retryAt: ds.ledger.Now.Add(link.DialogsRetry)}
}

func (ds *Dialogs) listWithoutDialogs() {
	switch l := ds.link; {
	case !l.HasState && !l.HasWholeInbox(): // held joins and removals come first
	case !l.Listed || ds.pageToken != "":
		ds.listCursors()
	case ds.retryAt.IsZero():
	case ds.ledger.Now.Before(ds.retryAt):
		ds.ledger.WakeAt(ds.retryAt)
	default:
		ds.retryAt = ds.ledger.Now.Add(link.DialogsRetry)
		probe := syncFrame(&pb.SyncDialogsRequest{User: ds.ledger.Config.User, MaxBytes: 1})
		ds.link.Ask(link.Counting, probe, func(f *pb.GatewayFrame) {
			if f.GetSyncDialogs() != nil {
				l.Dialogs, l.Listed, l.Changed = true, false, false
				ds.listing = listing{}
			}
		})
	}
}

// listCursors asks for one page of the user's conversations.
func (ds *Dialogs) listCursors() {
	l := ds.link
	if ds.pageToken == "" {
		ds.beginList()
	}
	frame := cursorsRequest(ds.ledger.Config.User, nil)
	request := frame.GetListCursors()
	request.PageSize = link.MaxCursors
	request.PageToken = ds.pageToken
	if l.HasPreviews() {
		addPreviews(request)
	}
	ds.pageToken = ""
	ds.link.Ask(link.Counting, frame, func(f *pb.GatewayFrame) {
		page := f.GetListCursors()
		if page == nil {
			l.Listed = false
			ds.cursorsFailed(request, f.GetProblem())
			return
		}
		ds.stream.TakeHistory(page.GetHistory())
		learnVersion(l, page)
		for _, c := range page.GetCursors() {
			ds.takeListed(c, nil)
		}
		if ds.pageToken = page.GetNextPageToken(); ds.pageToken == "" {
			ds.endCursors()
		}
	})
}

func (ds *Dialogs) endCursors() {
	ds.link.HasState = true
	for _, id := range ds.roll.end(ds.ledger, true) {
		if t := ds.ledger.Change(id); t != nil {
			ds.takeUnlisted(t, true)
		}
	}
	if settings := ds.ledger.Timelines[ds.ledger.Settings()]; settings != nil && settings.Priority > record.Background {
		// They may have come before their conversations.
		ds.stream.TakeMutes(ds.ledger.Read(settings, record.Everything)...)
	}
	ds.endList()
}

// MayBeHidden reports whether another device may have hidden the timeline. Only an empty one can be. Without
// previews, only one with no entry at all is known to be empty.
func MayBeHidden(t *ledger.Timeline, previews bool) bool {
	return t.Listed && !t.HiddenAsked && t.HiddenAt < t.Floor && t.Newest == nil && t.Unread == 0 &&
		(t.Floor > 1 || t.Complete == 0) && (previews || t.Announced < t.Floor)
}

// AskHidden asks whether another device has hidden these timelines.
func (ds *Dialogs) AskHidden(timelines []*ledger.Timeline) {
	var ids []string
	for _, t := range timelines {
		ids = append(ids, t.ID)
	}
	ds.link.Ask(link.Counting, cursorsRequest(ds.ledger.HiddenReader(), ids), func(f *pb.GatewayFrame) {
		if f.GetListCursors() == nil && link.MayPass(f.GetProblem()) {
			ds.link.Pause(f.GetProblem())
			return
		}
		for _, t := range timelines {
			t.HiddenAsked = true
		}
		for _, c := range f.GetListCursors().GetCursors() {
			ds.marks.TakeHidden(c.GetTimeline(), c.GetFloorSeqId())
		}
	})
}

// learnVersion looks for a field that came with previews and participants.
func learnVersion(l *link.Link, page *pb.ListCursorsResponse) {
	if !l.Modern && len(page.GetCursors()) > 0 && page.GetCursors()[0].GetFirstSeqId() > 0 {
		l.Modern = true
		l.Listed = false // what was listed so far has no previews
	}
}
