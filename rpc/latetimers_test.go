package rpc_test

import (
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/longstop"
)

func TestALateTimerWithholdsOnlyItsMessage(t *testing.T) { bubble.Run(t, testALateTimerWithholds) }
func testALateTimerWithholds(t *testing.T) {
	var clock longstop.Clock
	c, ctx := startSecureWith(t, 1, clock.Options()), within(t)
	must(c.admin.SetParticipants(ctx, "conv/1", tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}}))(t)
	for _, seconds := range []uint32{0, 3600, 1 << 30} {
		draft := client.Draft{Timeline: "conv/1", Sender: "ann", Payload: []byte("text")}
		draft.Timer = tidemark.Timer{Given: true, Seconds: seconds}
		must(c.admin.Append(ctx, draft, client.FanOut()))(t)
	}
	must(c.admin.Revise(ctx, "conv/1", 2, client.Content{Payload: []byte("edit")}))(t)
	clock.Pass(c.Cluster)
	accepting := c.client(c.Certificates.AsAdmin, client.WithWithheld())
	for _, id := range []tidemark.TimelineID{"conv/1", "inbox/bob"} {
		wantTexts(t, "a page", must(accepting.Read(ctx, id))(t).Messages, "text", "withheld", "text", "withheld")
		wantTexts(t, "a released reader's page", must(c.admin.Read(ctx, id))(t).Messages, "text")
	}
}
