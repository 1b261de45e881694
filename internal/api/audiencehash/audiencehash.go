// Package audiencehash is the hash by which a device compares the participants of a conversation across a restore.
// GatewayFrame.participants_hash describes it. Devices store it, so it never changes.
package audiencehash

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"

	pb "tidemark/rpc/tidemarkv1"
)

// Of returns "" if the page is nil, or more pages follow. Of a plain recipient set it covers only the version.
func Of(page *pb.ListParticipantsResponse) string {
	if page == nil || page.GetNextPageToken() != "" {
		return ""
	}
	hash := sha256.New()
	for _, p := range page.GetParticipants() {
		fmt.Fprintln(hash, p.GetUser(), p.GetFirstSeqId(), p.GetJoinedAt().AsTime().UnixMilli())
	}
	if len(page.GetParticipants()) == 0 {
		fmt.Fprint(hash, page.GetRecipientsVersion())
	}
	return base64.StdEncoding.EncodeToString(hash.Sum(nil)[:18])
}
