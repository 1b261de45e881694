//go:build !tidemark_nogrpc

package device

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/coder/websocket"
	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
)

func TestNextAttemptGoesElsewhere(t *testing.T) {
	called := make(chan string, 3)
	handler := func(name, elsewhere string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			called <- name
			bye := &pb.Problem{Metadata: map[string]string{"elsewhere": elsewhere}}
			encoded, _ := proto.Marshal(&pb.GatewayFrame{Content: &pb.GatewayFrame_Goodbye{Goodbye: bye}})
			if conn, err := websocket.Accept(w, r, nil); err == nil {
				_ = conn.Write(t.Context(), websocket.MessageBinary, encoded)
				conn.CloseRead(t.Context())
			}
		}
	}
	plain := httptest.NewServer(handler("plain", ""))
	defer plain.Close()
	second := httptest.NewTLSServer(handler("second", plain.URL))
	defer second.Close()
	first := httptest.NewTLSServer(handler("first", second.URL))
	defer first.Close()
	dial, got := WebSocket(first.Client(), first.URL), []string{}
	for range 3 {
		conn, err := dial(t.Context())
		if err == nil {
			_, err = conn.Receive(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		conn.Close()
		got = append(got, <-called)
	}
	if want := []string{"first", "second", "first"}; !slices.Equal(got, want) {
		t.Errorf("called %v, want %v", got, want)
	}
}

func TestPartsOfAFrameCountAsLife(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if conn, err := websocket.Accept(w, r, nil); err == nil {
			unfinished, _ := conn.Writer(t.Context(), websocket.MessageBinary)
			_, _ = unfinished.Write(make([]byte, 16<<10))
			conn.CloseNow()
		}
	}))
	defer server.Close()
	conn, err := WebSocket(nil, server.URL)(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	parts := 0
	if _, err := conn.Receive(context.WithValue(t.Context(), partRead{}, func() { parts++ })); err == nil || parts == 0 {
		t.Errorf("%d parts were told before the error %v", parts, err)
	}
}
