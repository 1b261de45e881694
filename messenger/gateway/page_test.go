package gateway

import (
	"bytes"
	"reflect"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

func fullMessage(seq tidemark.SeqID, payloadBytes int) client.Message {
	return client.Message{
		Draft: client.Draft{
			Timeline: "a", ID: "id", Sender: "ann", Type: "text", Payload: bytes.Repeat([]byte{'x'}, payloadBytes),
			Attributes: map[string]string{"k": "v"}, ClientTime: time.Unix(1, 2),
		},
		SeqID: seq, ServerTime: time.Unix(3, 4), Digest: tidemark.Digest{5}, Silent: true,
		Source:   &tidemark.Source{Timeline: "b", SeqID: 6},
		Revision: &tidemark.Revision{Number: 7},
		Revises:  &tidemark.Revises{SeqID: 1, Number: 8, Superseded: true},
	}
}

func excerptOf(previous tidemark.Digest, messages ...client.Message) *excerpt {
	f := &feed{upstream: &client.Subscription{Timeline: "a"}, at: place{digest: previous}}
	return new(f.excerpt(&client.TailEvent{Messages: messages}))
}

// The sizes cross those at which the length of a field, or that of a WebSocket's frame, takes another byte.
func TestPageIsWhatTheLibrariesEncode(t *testing.T) {
	t.Parallel()
	pages := [][]client.Message{{{SeqID: 1, ServerTime: time.Unix(3, 4)}}, {fullMessage(2, 1), fullMessage(3, 1)}}
	for _, border := range []int{1 << 14, 1 << 16} {
		for size := border - 400; size < border; size += 20 {
			pages = append(pages, []client.Message{fullMessage(2, size)})
		}
	}
	for i, messages := range pages {
		for _, previous := range []tidemark.Digest{{}, {9}} {
			f := must.Get(excerptOf(previous, messages...).frame())
			want := &pb.GatewayFrame{
				Content: &pb.GatewayFrame_Messages{Messages: must.Get(relay.Messages(messages, previous))},
			}
			if got := must.Get(f.decoded()); !proto.Equal(got, want) {
				t.Fatalf("page %d is\n%.500v\nwant\n%.500v", i, got, want)
			}
			if !bytes.Equal(must.Get(f.encoded(asProtobuf))[0], ws.MustCompileFrame(ws.NewBinaryFrame(f.page.protobuf))) {
				t.Fatalf("page %d is no message of a WebSocket", i)
			}
		}
	}
}

func TestNarrowingLeavesTheMessagesOfOthers(t *testing.T) {
	t.Parallel()
	edit := func() *excerpt {
		m := fullMessage(3, 10)
		m.Source = nil
		return excerptOf(tidemark.Digest{}, m)
	}
	shared := edit()
	own := must.Get(shared.narrowed(2)[0].decoded()).GetMessages().GetMessages()[0]
	if len(own.GetPayload()) > 0 || !own.GetRevises().GetGone() {
		t.Errorf("a newcomer sees the edit of an older message: %v", own)
	}
	if !reflect.DeepEqual(shared, edit()) {
		t.Errorf("the others get %+v", shared.messages)
	}
}
