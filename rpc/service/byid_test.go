package service_test

import (
	"fmt"
	"testing"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func TestIDsOfArchivedMessages(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		o := startOutage(t, 2, nil)
		around := func(timeline, id string) string {
			start := &pb.ReadRequest_AroundMessageId{AroundMessageId: id}
			page, err := o.Read(o.ctx, &pb.ReadRequest{Timeline: timeline, Start: start, Limit: 3})
			if err != nil {
				return why(err)
			}
			return fmt.Sprintf("%d %d-%d %d", page.OlderSeqId, page.FirstSeqId, page.LastSeqId, page.NextSeqId)
		}
		redact := func(timeline string) error {
			request := redaction(timeline, 0, "r")
			request.TargetMessageId = "m2"
			return errOf(o.Revise(o.ctx, request))
		}
		o.lose(cold(1))
		got := fmt.Sprintf("%s; %s; %s; %s; %s", around(cold(0), "m4"), why(redact(cold(0))),
			around(cold(1), "m5"), around(cold(1), "m2"), why(redact(cold(1))))
		// Without its run, a page has the side that is in the store.
		if want := "2 3-5 6; <nil>; 4 5-6 0; ARCHIVE_DAMAGED cold/1; ARCHIVE_DAMAGED cold/1"; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		if m := must(o.Read(o.ctx, from(cold(0), 2)))(t).Messages[0]; !m.GetRevision().GetRedacted() {
			t.Errorf("the message is %v", m)
		}
	})
}
