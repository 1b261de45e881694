package gateway

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"
	"golang.org/x/time/rate"

	"tidemark"
	"tidemark/internal/api/gatewayname"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

func TestRequestsInBothEncodings(t *testing.T) { bubble.Run(t, testRequestsInBothEncodings) }
func testRequestsInBothEncodings(t *testing.T) {
	s := newWorld(t, 1, rpctest.Options{}).gateway(nil)
	// A second device of the same user could get the first one's receipt among its answers.
	for user, protocol := range map[string]string{"alice": ProtobufProtocol, "bob": JSONProtocol} {
		d := s.dial(protocol)
		d.send(`"hello": {"user": %q, "device": %q}`, user, protocol)
		for i := range 10 { // unanswered requests keep their order
			d.send(`"append": {"timeline": %q, "message_id": "m%d"}`, protocol, i)
		}
		if f := d.next(); f.GetWelcome().GetUser() != user || f.GetWelcome().GetHeartbeatMillis() != 3_600_000 {
			t.Errorf("got %v", f)
		}
		for seq := range uint64(10) {
			if f := d.next(); f.GetAppend().GetSeqId() != seq+1 {
				t.Fatalf("got %v, want SeqId %d", f, seq+1)
			}
		}
		conflict := d.ask(`"append": {"timeline": %q, "message_id": "m0", "type": "x"}`, protocol).GetProblem()
		if conflict.GetTitle() != "MESSAGE_ID_CONFLICT" || strings.Contains(conflict.String(), "127.0.0.1") {
			t.Errorf("got %v", conflict)
		}
		d.ask(`"ack": {"reader": %q, "items": [{"timeline": %q, "read_seq_id": 9}]}`, user, protocol)
		d.ask(`"revise": {"timeline": %q, "seq_id": 10, "message_id": "r", "redact": true}`, protocol)
		synced := d.ask(`"sync": {"reader": %q, "have": [{"timeline": %q, "from_cursor": true}]}`, user, protocol)
		if news := synced.GetSync().GetTimelines(); len(news) != 1 || !news[0].Messages[0].Revision.GetRedacted() {
			t.Errorf("got %v", synced)
		}
		if !d.ask(`"ping": {}`).GetPong().GetClusterAvailable() || d.ask(`"hello": {}`).GetProblem() == nil {
			t.Error("a ping or a second hello is answered wrongly")
		}
	}
}

func TestPushes(t *testing.T) { bubble.Run(t, testPushes) }
func testPushes(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	one, other := w.gateway(nil), w.gateway(nil)
	must.Get(w.sdk.SetRecipients(within(t), "conv/1", tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/a"}}))
	var devices []*device
	for i, s := range []*site{one, other} {
		d := s.connect(`"user": "a", "device": "%d",
			"subscribe": [{"timeline": "inbox/a"}, {"timeline": "inbox/a/d"}]`, i)
		for caughtUp := 0; caughtUp < 3; caughtUp++ {
			d.read()
		}
		devices = append(devices, d)
	}
	for to, timeline := range map[string]string{
		`"users": ["a", "b"]`: "inbox/a", `"devices": ["a#d"]`: "inbox/a/d", `"timeline": "conv/1"`: "inbox/a",
		`"broadcast": true`: broadcastTimeline,
	} {
		body, key := `{"payload": "aGk=", `+to+"}", "Idempotency-Key: "+to
		one.want(http.StatusCreated, "POST /v1/push", body, key)
		other.want(http.StatusOK, "POST /v1/push", body, key)
		for _, d := range devices {
			got := d.next().GetMessages().GetMessages()
			if len(got) != 1 || got[0].Timeline != timeline || got[0].MessageId != to ||
				string(got[0].Payload) != "hi" {
				t.Errorf("%s: got %v", to, got)
			}
		}
	}
	for _, body := range []string{"{}", `{"broadcast": true, "users": ["a"]}`, `{"devices": ["a"]}`} {
		one.want(http.StatusBadRequest, "POST /v1/push", body, "Idempotency-Key: k")
	}
	one.want(http.StatusBadRequest, "POST /tidemark.v1.TimelineService/DeleteTimeline", `{"timeline": "conv/1"}`)
}

// events reads an event stream up to a line that has a text. It returns the last id, and the lines before.
func events(t *testing.T, lines *bufio.Scanner, text string) (id, all string) {
	t.Helper()
	for found := false; lines.Scan(); all += lines.Text() + "\n" {
		if given, ok := strings.CutPrefix(lines.Text(), "id: "); ok {
			id = given
		}
		if found = found || strings.Contains(lines.Text(), text); found && lines.Text() == "" {
			return id, all
		}
	}
	t.Fatalf("the stream ends without %q: %v\n%s", text, lines.Err(), all)
	return "", ""
}

// A device without WebSocket posts to one gateway and listens to another. It resumes wherever it likes.
func TestEventsResumeAtAnotherGateway(t *testing.T) {
	bubble.Run(t, testEventsResumeAtAnotherGateway)
}

func testEventsResumeAtAnotherGateway(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	one, other := w.gateway(nil), w.gateway(nil)
	w.append("a", 2, 1)
	const get = "GET /v1/events?timeline=a&timeline=b&newest=true&user=u&device=d"
	post := func(timeline, id string) {
		other.want(http.StatusCreated, "POST /v1/timelines/"+timeline+"/messages", "{}", "Idempotency-Key: "+id)
	}
	lines := bufio.NewScanner(one.request(get, "").Body)
	if id, _ := events(t, lines, "retry: "); id != "2,0" {
		t.Errorf("the stream begins at %s", id)
	}
	post("a", "live")
	id, _ := events(t, lines, `"live"`)
	one.Drain(t.Context(), 0)
	if _, said := events(t, lines, "STOPPING"); !strings.Contains(said, "retry: ") {
		t.Errorf("the stream ends with %s", said)
	}
	post("b", "away")
	refused := one.want(http.StatusOK, get, "", "Last-Event-ID: "+id, "Accept: text/event-stream")
	if !strings.Contains(refused, "STOPPING") || !strings.Contains(refused, "id: "+id) {
		t.Errorf("a draining gateway answers %s", refused)
	}
	lines = bufio.NewScanner(other.request(get, "", "Last-Event-ID: "+id).Body)
	if _, got := events(t, lines, `"away"`); strings.Count(got, "event: message") != 1 {
		t.Errorf("after the last event comes %s", got)
	}
	if got := other.want(http.StatusOK, get, "", "Last-Event-ID: 9,0"); !strings.Contains(got, "DIVERGED") {
		t.Errorf("a device that is ahead gets %s", got)
	}
	events(t, lines, "REPLACED")
}

func TestOperatorClosesASession(t *testing.T) { bubble.Run(t, testOperatorClosesASession) }
func testOperatorClosesASession(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	s := w.gateway(func(*Options) {})
	const hello = `"user": "alice", "device": %q`
	phone, laptop := s.connect(hello, "phone"), s.connect(hello, "laptop")
	w.awaitDevices("alice", 2)
	for _, want := range []bool{true, false} {
		if got := must.Get(w.sdk.Sessions().Close(within(t), "alice", "phone")).GetFound(); got != want {
			t.Errorf("found is %v, want %v", got, want)
		}
	}
	if p := phone.goodbye("CLOSED", 4004); p.RetryAfterMillis == nil {
		t.Errorf("the device may not come again: %v", p)
	}
	w.awaitDevices("alice", 1)
	if laptop.ask(`"ping": {}`).GetPong() == nil {
		t.Error("the other device was closed")
	}
}

func TestSessionsOfAUserAreBounded(t *testing.T) { bubble.Run(t, testSessionsOfAUserAreBounded) }
func testSessionsOfAUserAreBounded(t *testing.T) {
	s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.MaxDevices = 2 })
	const hello = `"user": "alice", "device": %q`
	first, second := s.connect(hello, "1"), s.connect(hello, "2")
	again := s.connect(hello, "2")
	if p := second.goodbye("REPLACED", 4000); p.RetryAfterMillis != nil {
		t.Errorf("got %v", p)
	}
	s.connect(hello, "3")
	first.goodbye("TOO_MANY_DEVICES", 4001)
	if again.ask(`"ping": {}`).GetPong() == nil {
		t.Error("a newer device was closed")
	}
	named := s.connect(`"user": "bob", "device": "1"`)
	for range 3 { // each takes the place of the one before
		events(t, bufio.NewScanner(s.request("GET /v1/events?timeline=a&user=bob", "").Body), "retry: ")
	}
	if named.ask(`"ping": {}`).GetPong() == nil {
		t.Error("streams without a name have closed a device")
	}
}

func TestSilentDeviceIsDropped(t *testing.T) { bubble.Run(t, testSilentDeviceIsDropped) }
func testSilentDeviceIsDropped(t *testing.T) {
	s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.Heartbeat = time.Second })
	if p := s.connect(`"user": "a", "device": "d"`).goodbye("SILENT", 4003); p.GetRetryAfterMillis() == 0 {
		t.Errorf("got %v", p)
	}
}

// Devices beyond the rate are each told another time, at the pace that the gateway takes.
func TestStampedeGetsSlots(t *testing.T) { bubble.Run(t, testStampedeGetsSlots) }
func testStampedeGetsSlots(t *testing.T) {
	s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.SessionRate = 5 })
	s.begins.SetLimit(0)
	s.connect(`"user": "a", "device": "d"`)
	var last uint32
	began := time.Now()
	for range 20 {
		last = s.dial(JSONProtocol).goodbye("OVERLOADED", 1013).GetRetryAfterMillis()
	}
	if slot := time.Since(began) + time.Duration(last)*time.Millisecond; slot < 19*200*time.Millisecond {
		t.Errorf("at 5 a second, the twentieth is told to come after %v", slot)
	}
}

// A device whose turn is near waits for it, and makes no second handshake.
func TestSessionWaitsForItsTurn(t *testing.T) { bubble.Run(t, testSessionWaitsForItsTurn) }
func testSessionWaitsForItsTurn(t *testing.T) {
	s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.SessionRate = 2 })
	s.begins.Allow()
	began := time.Now()
	s.connect(`"user": "a", "device": "d"`)
	if waited := time.Since(began); waited < 500*time.Millisecond || waited > turnTime {
		t.Errorf("at 2 sessions a second, the session began after %v", waited)
	}
}

// Strangers that say nothing fill the handshakes. Devices still get in, and are told when to come again as long as
// more connections wait than the gateway can take in time.
func TestLongBacklogIsToldWhenToCome(t *testing.T) {
	bubble.Run(t, testLongBacklogIsToldWhenToCome)
}

func testLongBacklogIsToldWhenToCome(t *testing.T) {
	s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.SessionRate = 2 })
	var strangers []net.Conn
	eventually(t, "a backlog of a minute", func() bool {
		strangers = append(strangers, s.dialTCP())
		waiting, _ := s.waiting()
		return waiting > 120
	})
	s.begins.Allow() // the burst
	if s.awaitTurn(&http.Request{}) {
		t.Error("a session has waited for its turn")
	}
	s.begins.SetLimit(rate.Inf)
	s.connect(`"user": "a", "device": "d"`)
	for _, stranger := range strangers {
		stranger.Close()
	}
}

func TestDrainIsSpread(t *testing.T) { bubble.Run(t, testDrainIsSpread) }
func testDrainIsSpread(t *testing.T) {
	other := "https://" + strings.Repeat("b", gatewayname.MaxAddressBytes-len("https://"))
	s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.Elsewhere = []string{other} })
	var devices []*device
	for i := range 4 {
		devices = append(devices, s.connect(`"user": "a", "device": "%d"`, i))
	}
	ctx, hurry := context.WithCancel(t.Context())
	go s.Drain(ctx, time.Hour)
	eventually(t, "the first session is closed", func() bool { return len(s.allSessions()) < 4 })
	if n := len(s.allSessions()); n != 3 || s.Ready() == nil {
		t.Errorf("%d sessions are left, and the gateway is ready: %v", n, s.Ready())
	}
	s.dial(JSONProtocol).goodbye("STOPPING", 1012)
	hurry()
	for _, d := range devices {
		if p := d.goodbye("STOPPING", 1012); p.GetRetryAfterMillis() == 0 || p.GetMetadata()["elsewhere"] != other {
			t.Errorf("got %v", p)
		}
	}
}

func TestConnectionsAreBounded(t *testing.T) { bubble.Run(t, testConnectionsAreBounded) }
func testConnectionsAreBounded(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	for _, bound := range []func(*Options){
		func(o *Options) { o.MaxConnections = 1 }, func(o *Options) { o.MaxPerAddress = 1 },
	} {
		s := w.gateway(bound)
		first := s.connect(`"user": "a", "device": "d"`)
		second := s.dialTCP()
		must.Get(0, second.SetDeadline(time.Now().Add(patience)))
		if _, err := second.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("a second connection gets %v", err)
		}
		first.conn.CloseNow()
		eventually(t, "there is room again", func() bool {
			options := &websocket.DialOptions{HTTPClient: s.server.Client()}
			conn, _, err := websocket.Dial(t.Context(), s.server.URL+connectPath, options)
			return err == nil && conn.CloseNow() == nil
		})
	}
}

// Without a leader for a minute, devices stay connected and are told. They miss nothing when it is back.
func TestClusterWithoutALeader(t *testing.T) { bubble.Run(t, testClusterWithoutALeader) }
func testClusterWithoutALeader(t *testing.T) {
	w := newWorld(t, 3, rpctest.Options{})
	s := w.gateway(nil)
	d := s.connect(`"user": "a", "device": "d", "subscribe": [{"timeline": "a"}]`)
	w.append("a", 1, 1)
	d.receive(0, 1)
	for _, node := range w.Nodes() {
		node.Isolate()
	}
	eventually(t, "the gateway is not ready", func() bool { return s.Ready() != nil })
	if d.ask(`"ping": {}`).GetPong().GetClusterAvailable() {
		t.Error("the cluster is said to be available")
	}
	for began := time.Now(); time.Since(began) < depth.Pick(10*time.Second, time.Minute); time.Sleep(time.Second) {
		p := d.ask(`"append": {"timeline": "a", "message_id": "m"}`).GetProblem()
		if p.GetTitle() != "NO_LEADER" && p.GetTitle() != "OUTCOME_UNKNOWN" || p.GetRetryAfterMillis() == 0 ||
			strings.Contains(p.String(), "127.0.0.1") {
			t.Fatalf("got %v", p)
		}
	}
	for _, node := range w.Nodes() {
		node.Heal()
	}
	w.WaitReady()
	if f := d.ask(`"append": {"timeline": "a", "message_id": "m"}`); f.GetAppend().GetSeqId() != 2 {
		t.Errorf("got %v", f)
	}
	d.receive(1, 2)
}
