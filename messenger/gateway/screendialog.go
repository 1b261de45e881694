package gateway

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// A device shows no message before its dialog, and the pages of a sync come in no useful order. The conversation that
// a device opens with its first sync would so wait for up to the whole list.

const (
	// screenDialogTime bounds how long the first answer waits for that dialog.
	screenDialogTime = 250 * time.Millisecond
	// screenDialogBytes bounds the dialog, together with those of the timelines whose ids begin with its id.
	screenDialogBytes = 32 << 10
)

// addScreenDialog gives a page that is not the last one the dialog of the first conversation that later steps open. The
// dialog still comes in its own page if it has changed, so a failure only costs time.
func (s *session) addScreenDialog(asked *pb.SyncDialogsRequest, page *pb.SyncDialogsResponse, later []step) {
	at := slices.IndexFunc(later, func(st step) bool { return st.GetOpen() != nil })
	// With a weaker consistency, a later page could be older than the dialog.
	if at < 0 || !page.GetHasMore() || asked.GetConsistency() != nil {
		return
	}
	timeline := later[at].GetOpen().GetFollow().GetTimeline()
	id := tidemark.TimelineID(timeline)
	isOpen := func(d *pb.Dialog) bool { return d.GetTimeline() == timeline }
	if id.Validate("timeline") != nil || !id.HasDialogs() || !id.SelectedBy(asked.GetPrefix()) ||
		slices.ContainsFunc(page.GetDialogs(), isOpen) || slices.Contains(page.GetRemoved(), timeline) {
		return
	}
	// No call reads one dialog. ListDialogs would look at all that the user has, and this looks at 1,000 at most.
	request := &pb.SyncDialogsRequest{
		User: asked.GetUser(), Prefix: timeline, WithPreviews: asked.GetWithPreviews(), MaxBytes: screenDialogBytes,
	}
	reply := &pb.SyncDialogsResponse{}
	ctx, cancel := context.WithTimeout(s.callContext(), screenDialogTime)
	defer cancel()
	err := s.gateway.cluster.Invoke(ctx, pb.TimelineService_SyncDialogs_FullMethodName, request, reply)
	// The page's history and blocks must hold for the dialog too.
	if err != nil || !proto.Equal(reply.GetHistory(), page.GetHistory()) ||
		reply.GetBlocksVersion() != page.GetBlocksVersion() {
		return
	}
	if i := slices.IndexFunc(reply.GetDialogs(), isOpen); i >= 0 && proto.Size(reply.Dialogs[i]) <= screenDialogBytes {
		page.Dialogs = append(page.Dialogs, reply.Dialogs[i])
	}
}
