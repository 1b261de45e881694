package gateway

import (
	"bufio"
	"bytes"
	"net/http"
	"strings"
	"testing"

	"github.com/coder/websocket"
	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

const badSignal = `"signal": {"timelines": ["a"], "payload": "is typing!"}`

// wantOutcomes reads the answers to the ids from 1 on. A success has an empty title.
func (d *device) wantOutcomes(titles ...string) {
	d.t.Helper()
	for i, want := range titles {
		if f := d.next(); f.GetId() != uint64(i+1) || f.GetProblem().GetTitle() != want {
			d.t.Fatalf("got %v, want %q for %d", f, want, i+1)
		}
	}
}

func TestARequestWithABadFieldFailsAlone(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := newWorld(t, 1, rpctest.Options{}).gateway(nil)
		const hello, invalid = `"hello": {"user": "u", "device": "d"}`, "INVALID_ARGUMENT"
		connect := func(protocol string) *device {
			d := s.dial(protocol)
			d.ask(hello)
			return d
		}
		d := connect(JSONProtocol)
		for fields, cause := range map[string]string{badSignal: "base64", `"read": {"colour": 1}`: "colour"} {
			if p := d.ask("%s", fields).GetProblem(); p.GetTitle() != invalid || !strings.Contains(p.GetDetail(), cause) {
				t.Fatalf("%s: got %v", fields, p)
			}
		}

		// A bad append neither holds up the next one, nor lets it pass one that must come again.
		d = s.dial(JSONProtocolV2)
		const good, bad = `"append": {"timeline": "a", "message_id": "m"}`, `"append": {"payload": "!"}`
		d.write(`"id": 1, %s, "frames": [{"id": 2, %s}, {"id": 3, "after": 2, %s},
			{"id": 4, "after": 99, %[2]s}, {"id": 5, "after": 4, %[3]s}]`, hello, bad, good)
		d.wantOutcomes("", invalid, "", "NOT_ATTEMPTED", "NOT_ATTEMPTED")

		d = connect(ProtobufProtocolV2)
		leave := func(id uint64, timeline string, parts ...*pb.DeviceFrame) *pb.DeviceFrame {
			return &pb.DeviceFrame{Id: id, Request: &pb.DeviceFrame_Unsubscribe{Unsubscribe: timeline}, Frames: parts}
		}
		encoded := must.Get(proto.Marshal(leave(1, "??", leave(2, "a"), leave(3, "??"))))
		noUTF8 := bytes.ReplaceAll(encoded, []byte("??"), []byte("\xff\xff"))
		must.Get(0, d.conn.Write(within(t), websocket.MessageBinary, noUTF8))
		d.wantOutcomes(invalid, "", invalid)

		for _, fields := range []string{badSignal, `"id": "x"`, `"id": 1, "history": 1, ` + good, `"id": 1, "report": 1`} {
			d = connect(JSONProtocolV2)
			d.write("%s", fields)
			d.goodbye(invalid, 1007)
		}

		body := "{" + hello + "}\n" + `{"id": 2, ` + badSignal + "}"
		s.want(http.StatusBadRequest, "POST "+streamPath, body)
		response := s.request("POST "+streamPathV2, body)
		defer response.Body.Close()
		stream := &streamDevice{t: t, lines: bufio.NewScanner(response.Body)}
		for data := ""; !strings.Contains(data, "base64"); {
			data = string(stream.data())
		}
	})
}

func TestAHelloOfAnotherUserNamesBoth(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := secureWorld(t, 1)
		d := w.gateway(nil).dial(JSONProtocol)
		d.send(`"hello": {"device": "d", "user": "bob", "token": %q}`, w.key("a", "ann", 0))
		got := d.goodbye("PERMISSION_DENIED", 1008).GetDetail()
		if !strings.Contains(got, `signs in "ann", and the device says "bob"`) {
			t.Errorf("got %q", got)
		}
	})
}
