package rpc

import (
	"tidemark"
	"tidemark/rpc/tidemarkv1"
)

func toThread(t *tidemark.Thread) *tidemarkv1.Thread {
	return &tidemarkv1.Thread{
		Timeline: string(t.Timeline), RootSeqId: uint64(t.Root), Unread: t.Unread, UnreadMentions: t.UnreadMentions,
		FirstUnreadSeqId: uint64(t.FirstUnread), LastSeqId: uint64(t.Last), ActiveAt: toTimestamp(t.ActiveTime),
		ReadSeqId: uint64(t.Read), Following: t.Following, Left: t.Left,
	}
}

func toDialogThreads(t *tidemark.DialogThreads) *tidemarkv1.DialogThreads {
	if t == nil {
		return nil
	}
	threads := &tidemarkv1.DialogThreads{
		Unread: t.Unread, UnreadMentions: t.UnreadMentions, ReadSeqId: uint64(t.Read), Count: t.Count,
	}
	for i := range t.Latest {
		threads.Latest = append(threads.Latest, toThread(&t.Latest[i]))
	}
	return threads
}
