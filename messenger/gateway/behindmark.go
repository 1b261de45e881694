package gateway

import pb "tidemark/rpc/tidemarkv1"

// Replies in collapsed threads can be unread behind the read mark. A device of protocol version 1 need not send the
// mark that it has, so once another one has read the main line to the end, nothing would clear such a count. Version 1
// therefore keeps the rule that nothing is unread then. Devices that show threads take the replies from Dialog.threads,
// in either version.

// changesCounts reports whether clearCountsAtEnd needs the answer to a request decoded.
func (p protocol) changesCounts(r *pb.DeviceFrame) bool {
	return p == version1 && (r.GetSyncDialogs() != nil || r.GetListCursors() != nil)
}

// clearCountsAtEnd takes the counts from the dialogs and cursors whose read mark cannot rise.
func (p protocol) clearCountsAtEnd(answer *pb.GatewayFrame) {
	if p != version1 {
		return
	}
	for _, d := range answer.GetSyncDialogs().GetDialogs() {
		if d.GetReadSeqId() >= d.GetLastSeqId() {
			d.Unread, d.UnreadMentions = 0, 0
		}
	}
	for _, c := range answer.GetListCursors().GetCursors() {
		if c.GetUnread() > 0 && c.GetReadSeqId() >= c.GetLastSeqId() {
			c.Unread, c.UnreadMentions = new(uint64), 0
		}
	}
}

// readMarkOf returns the read mark to which an item or a mark raises a cursor, or 0.
func readMarkOf(m interface {
	GetReadSeqId() uint64
	GetMainReadSeqId() uint64
}) uint64 {
	return max(m.GetReadSeqId(), m.GetMainReadSeqId())
}
