package gateway

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

var errNoTags = fmt.Errorf("%w: a node does not know tags", tidemark.ErrUpgradeIncomplete)

// isAboutTags reports whether a request is one that Welcome.knows_tags invites.
func isAboutTags(request any) bool {
	switch r := request.(type) {
	case *pb.CountTagsRequest:
		return true
	case *pb.ReadRequest:
		return len(r.GetTags()) > 0 || r.GetWithoutReactions() || r.GetWithoutReplies() || r.GetWithSummaries() ||
			r.GetWithPreviousDigests()
	case *pb.UpdateDialogsRequest:
		return slices.ContainsFunc(r.GetUpdates(), func(u *pb.DialogUpdate) bool { return len(u.GetReadTags()) > 0 })
	}
	return false
}

// unlessTooOld gives devices one error for an older node, which knows neither the call nor the fields. It names an
// unknown field by its number.
func unlessTooOld(request any, err error) error {
	if err == nil {
		return nil
	}
	path := itemError(err).GetMetadata()["field"] // a node's error is a status, and no *tidemark.InvalidError
	field := path[strings.LastIndexByte(path, '.')+1:]
	switch unknown := strings.HasPrefix(field, "field ") || status.Code(err) == codes.Unimplemented; {
	case unknown && isAboutTerms(request):
		return errNoTerms
	case unknown && isAboutTags(request):
		return errNoTags
	}
	return err
}
