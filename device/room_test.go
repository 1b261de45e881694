package device

import (
	"testing"

	pb "tidemark/rpc/tidemarkv1"
)

func TestMarksOfAUserWhoHasJoinedLaterSayWhereTheyBegin(t *testing.T) {
	r := newRoom()
	r.mark(&pb.Cursor{Reader: "bob", DeliveredSeqId: 3, ReadSeqId: 3, FromSeqId: 4}, 0)
	if got := r.marks["bob"]; got != (Marks{From: 4}) {
		t.Errorf("the mark of the join is a receipt: %+v", got)
	}
	r.mark(&pb.Receipt{Reader: "bob#phone", DeliveredSeqId: 5, FromSeqId: 4}, 9)
	if got := r.marks["bob"]; got != (Marks{Delivered: 5, From: 4}) {
		t.Errorf("after a receipt the marks are %+v", got)
	}
	r.count(&pb.ReceiptCounts{Highest: []*pb.UserMarks{{User: "cy", ReadSeqId: 7, FromSeqId: 6}}})
	if got := r.marks["cy"]; got != (Marks{Delivered: 7, Read: 7, From: 6}) {
		t.Errorf("the highest marks are %+v", got)
	}
}
