package gateway

import (
	"net/http"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/api/textstream"
	"tidemark/rpc"
	"tidemark/testbed/bubble"
)

func TestAFrontendHasItsUsersRightsAtAGateway(t *testing.T) {
	bubble.Run(t, testAFrontendHasItsUsersRightsAtAGateway)
}

func testAFrontendHasItsUsersRightsAtAGateway(t *testing.T) {
	r := &streamRoutes{tokenWorld: newTokenWorld(t, 3, func(string, *rpc.Options) {})}
	r.strict = r.attached("strict", func(*Options) {})
	r.site = r.attached("open", func(o *Options) { o.RestrictStreaming = false })
	r.invite("conv/1", tidemark.Join{User: "ann"}, tidemark.Join{User: "bob"})
	r.grant(tidemark.Grant{Subject: "frontend", Verbs: tidemark.AsUserVerbs, Scope: "conv/", AsUser: true})
	r.grant(tidemark.Grant{Subject: "frontend", Verbs: tidemark.VerbAppendAs, Scope: "conv/"})
	key, ann := r.key("frontend", "frontend", 0), r.token("ann", time.Hour)
	r.guarded, r.exposed = r.opened(r.strict, ann, "1"), r.opened(r.site, ann, "2")
	for sender, passes := range map[string]bool{"bob": true, "eve": false} {
		refusal := r.try("call", r.strict, key, sender, textstream.Type)
		if seen, _ := r.seen(); seen != passes {
			t.Errorf("the text of %s is seen: %v; the refusal is %q", sender, seen, refusal)
		}
	}
	for path, status := range map[string]int{
		"messages?reader=bob": http.StatusOK, "messages?reader=eve": http.StatusForbidden,
		"messages": http.StatusForbidden, "events": http.StatusForbidden, "events?reader=bob": http.StatusBadRequest,
	} {
		r.strict.want(status, "GET /v1/timelines/conv/1/"+path, "", "Authorization: Bearer "+key)
	}
	// This timeline could become a conversation while the gateway follows it.
	r.strict.want(http.StatusForbidden, "GET /v1/timelines/conv/2/events", "", "Authorization: Bearer "+key)
}
