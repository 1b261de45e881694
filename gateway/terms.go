package gateway

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
	"tidemark/internal/api/settings"
	pb "tidemark/rpc/tidemarkv1"
)

var errNoTerms = fmt.Errorf("%w: a node does not know timers, collapsed threads, blocks and large conversations",
	tidemark.ErrUpgradeIncomplete)

// isAboutTerms reports whether a request is one that Welcome.knows_terms invites.
func isAboutTerms(request any) bool {
	switch r := request.(type) {
	case *pb.ListThreadsRequest, *pb.UpdateBlocksRequest, *pb.ListBlocksRequest:
		return true
	case *pb.AppendRequest:
		return hasTerms(r)
	case *pb.AppendBatchRequest:
		return slices.ContainsFunc(r.GetItems(), hasTerms)
	case *pb.ReadRequest:
		return r.GetWithoutExpired()
	case *pb.AckRequest:
		return slices.ContainsFunc(r.GetItems(), readsMainLine)
	case *pb.SyncRequest:
		return slices.ContainsFunc(r.GetAcks(), readsMainLine) || slices.ContainsFunc(r.GetHave(), catchesUp)
	case *pb.ListCursorsRequest:
		return r.CountsAbove != nil
	case *pb.UpdateDialogsRequest:
		return slices.ContainsFunc(r.GetUpdates(), func(u *pb.DialogUpdate) bool {
			return u.GetMainReadSeqId() > 0 || u.GetNotificationLevel() != 0 ||
				len(u.GetFollowThreads())+len(u.GetLeaveThreads()) > 0
		})
	case *pb.SetParticipantsRequest:
		return r.GetMessenger() || r.GetAddedBy() != "" || hasTerms(r.GetMessage()) || hasTermsSettings(r)
	}
	return false
}

// hasTermsSettings reports whether a request names a setting that came with the terms of messages, or later.
func hasTermsSettings(r *pb.SetParticipantsRequest) bool {
	m := r.ProtoReflect()
	return slices.ContainsFunc(settings.All, func(s settings.Setting) bool {
		return s.Level >= settings.LevelTerms && m.Has(m.Descriptor().Fields().ByName(protoreflect.Name(s.Field)))
	})
}

func hasTerms(r *pb.AppendRequest) bool {
	return r != nil && (r.TimerSeconds != nil || r.GetExpiresAt() != nil || r.GetAdvanceOwnLine())
}

func catchesUp(p *pb.SyncPosition) bool { return p.GetCatchUp() != nil }

func readsMainLine(item *pb.AckItem) bool { return item.GetMainReadSeqId() > 0 }

// readMarkOf returns the read mark to which an item or a mark raises a cursor, or 0.
func readMarkOf(m interface {
	GetReadSeqId() uint64
	GetMainReadSeqId() uint64
}) uint64 {
	return max(m.GetReadSeqId(), m.GetMainReadSeqId())
}
