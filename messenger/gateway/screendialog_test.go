package gateway

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// unreadOf describes the dialogs of a page.
func unreadOf(page *pb.SyncDialogsResponse) string {
	var words []string
	for _, d := range page.GetDialogs() {
		words = append(words, fmt.Sprint(d.GetTimeline(), ":", d.GetUnread(), ":", d.GetPreview().GetNewest().GetSeqId()))
	}
	return strings.Join(words, " ")
}

func TestTheFirstPageOfTheListHasTheDialogOfTheOpenConversation(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, nil)
		for i, id := range []tidemark.TimelineID{"conv/1", "conv/20", "conv/2", "other/1"} {
			w.invite(id, tidemark.Join{User: "bob"})
			w.append(id, i+1, 1)
		}
		w.invite("conv/ann", tidemark.Join{User: "ann"})
		const sync = `"sync_dialogs": {"user": "bob", "prefix": "conv/", "with_previews": true, %s}`
		const first, all = "conv/1:1:1", "conv/1:1:1 conv/20:2:2 conv/2:3:3"
		for _, c := range []struct{ open, limit, want string }{
			{"conv/2", `"max_bytes": 1`, first + " conv/2:3:3"},
			{"conv/1", `"max_bytes": 1`, first},
			{"conv/ann", `"max_bytes": 1`, first},
			{"other/1", `"max_bytes": 1`, first},
			{"", `"max_bytes": 1`, first},
			{"conv/2", `"max_bytes": 1, "consistency": {"local": {}}`, first},
			{"conv/2", `"max_bytes": 0`, all},
		} {
			for _, protocol := range []string{ProtobufProtocolV2, JSONProtocolV2} {
				d := w.site.dial(protocol)
				d.send(helloV2+`"frames": [{"id": 2, `+sync+`}, {"id": 3, "open": {"follow": {"timeline": %q}}}]`,
					w.token("bob", time.Hour), "bob", c.limit, c.open)
				d.read() // the welcome
				page := d.read().GetSyncDialogs()
				if got := unreadOf(page); got != c.want {
					t.Errorf("%q with %s: got %s, want %s", c.open, c.limit, got, c.want)
				}
				if d.story(); !page.GetHasMore() {
					continue
				}
				rest := d.ok(sync, fmt.Sprintf(`"sync_token": %q`, page.GetSyncToken())).GetSyncDialogs()
				if got := first + " " + unreadOf(rest); got != all {
					t.Errorf("%q with %s: the pages have %s, want %s", c.open, c.limit, got, all)
				}
			}
		}
	})
}
