package bridge

import (
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// connect opens the next socket, and returns the hello on it.
func (a *app) connect(protocol string) (received, *pb.DeviceFrame) {
	open := a.next("socketOpen")
	a.notice("socketOpened", map[string]any{"socket": open.Socket, "protocol": protocol})
	frame := &pb.DeviceFrame{}
	want(a.t, proto.Unmarshal(a.next("socketSend").Data, frame), nil)
	return open, frame
}

func (a *app) push(socket int64, f *pb.GatewayFrame) {
	a.notice("socketReceived", map[string]any{"socket": socket, "data": must.Get(proto.Marshal(f))})
}

func TestTheAppSuppliesTokensAndSockets(t *testing.T) {
	for _, protocol := range subprotocols {
		withApp(t, func(t *testing.T, a *app) {
			a.do("open", a.options(`,"tokens":true`))
			status := a.start("status", "")
			a.notice("answer", map[string]any{"question": a.next("token").Question, "error": "no session"})
			a.shows(status, "NO_TOKEN")
			a.notice("answer", map[string]any{"question": a.next("token").Question, "token": "secret"})
			open, hello := a.connect(protocol)
			want(t, open.URL, "wss://g.example/v1/connect")
			want(t, open.Protocols[0], "tidemark.v2.proto")
			want(t, hello.GetHello().GetToken(), "secret")
			want(t, len(hello.Frames) > 0, protocol == subprotocol2)
			welcome := &pb.GatewayFrame_Welcome{Welcome: &pb.Welcome{User: "ann", HeartbeatMillis: 25000}}
			a.push(open.Socket, &pb.GatewayFrame{Id: hello.Id, Content: welcome})
			a.shows(status, `"phase":"online"`)
			a.fails("search", `"request":{"query":"tide"}`, "UNSUPPORTED")
			a.fails("sync", `"timeoutMillis":10`, "DEADLINE_EXCEEDED")
			a.start("suspend", "")
			want(t, a.await(func(m received) bool { return m.Type == "socketClose" || m.ID == a.lastID }).Socket, open.Socket)
		})
	}
}

func TestAGoodbyeNamesTheNextGatewayButKeepsTLS(t *testing.T) {
	withApp(t, func(t *testing.T, a *app) {
		a.do("open", a.options(""))
		open, _ := a.connect(subprotocol2)
		for named, next := range map[string]string{
			"https://h.example": "wss://h.example", "http://h.example": "wss://g.example", "junk": "wss://g.example",
		} {
			goodbye := &pb.Problem{Title: "OVERLOADED", Status: 503, Metadata: map[string]string{"elsewhere": named}}
			a.push(open.Socket, &pb.GatewayFrame{Content: &pb.GatewayFrame_Goodbye{Goodbye: goodbye}})
			a.notice("socketClosed", map[string]any{"socket": open.Socket})
			open, _ = a.connect(subprotocol2)
			want(t, open.URL, next+"/v1/connect")
		}
	})
}

func TestABadSocketIsReplaced(t *testing.T) {
	withApp(t, func(t *testing.T, a *app) {
		a.do("open", a.options(""))
		status := a.start("status", "")
		a.notice("socketClosed", map[string]any{"socket": a.next("socketOpen").Socket, "error": "untrusted"})
		a.shows(status, "untrusted")
		a.notice("socketOpened", map[string]any{"socket": a.next("socketOpen").Socket, "protocol": ""})
		a.shows(status, "subprotocol")
		open, _ := a.connect(subprotocol2)
		for range 3 * maxUnreadFrames {
			a.notice("socketReceived", map[string]any{"socket": open.Socket, "data": []byte{0xff}})
		}
		for socket := range open.Socket {
			want(t, a.next("socketClose").Socket, socket+1)
		}
		a.next("socketOpen")
	})
}

func TestAttemptsDoNotPileUp(t *testing.T) {
	for _, options := range []string{"", `,"tokens":true`} {
		withApp(t, func(t *testing.T, a *app) {
			a.start("open", a.options(options))
			time.Sleep(time.Hour)
			a.start("setOnline", `"online":false`)
			synctest.Wait()
			a.do("stats", "")
			want(t, len(a.skipped), 2) // the two results
		})
	}
}

// A full gateway says goodbye and closes at once, before the app has taken the hello.
func TestARefusalBeforeTheHelloIsObeyed(t *testing.T) {
	withApp(t, func(t *testing.T, a *app) {
		a.do("open", a.options(""))
		goodbye := &pb.Problem{Title: "OVERLOADED", Status: 503, RetryAfterMillis: new(uint32(50_000))}
		open := a.next("socketOpen")
		for range 20 {
			refused := time.Now()
			a.notice("socketOpened", map[string]any{"socket": open.Socket, "protocol": subprotocol2})
			a.push(open.Socket, &pb.GatewayFrame{Content: &pb.GatewayFrame_Goodbye{Goodbye: goodbye}})
			a.notice("socketClosed", map[string]any{"socket": open.Socket})
			synctest.Wait()
			open = a.next("socketOpen")
			if waited := time.Since(refused); waited < 50*time.Second {
				t.Fatalf("the device comes again after %v", waited)
			}
		}
	})
}
