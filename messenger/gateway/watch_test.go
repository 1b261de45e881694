package gateway

import (
	"bufio"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"tidemark"
	"tidemark/client"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

var settlesSoon = rpctest.Options{Server: func(_ string, o *rpc.Options) { o.SettleTime = 100 * time.Millisecond }}

// attached starts a gateway, and waits until the leader knows it. change may be nil.
func (w *world) attached(name string, change func(*Options)) *site {
	s := w.gateway(func(o *Options) {
		if o.Name = name; change != nil {
			change(o)
		}
	})
	eventually(w.t, name+" is attached", func() bool {
		known := must.Get(w.sdk.Sessions().List(within(w.t), &pb.ListSessionsRequest{}))
		return strings.Contains(fmt.Sprint(known.GetGateways()), name)
	})
	return s
}

func (w *world) awaitDevices(user string, devices uint32) {
	w.t.Helper()
	eventually(w.t, fmt.Sprint(user, " has ", devices, " devices"), func() bool {
		return must.Get(w.sdk.Sessions().Presence(within(w.t), user)).GetUsers()[0].GetDevices() == devices
	})
}

// awaitPresence reads until a user has so many devices. Nothing but presence may come.
func (d *device) awaitPresence(user string, devices uint32) {
	d.t.Helper()
	for {
		f := d.next()
		if f.GetPresence().GetUser() != user {
			d.t.Fatalf("got %v, want the presence of %s", f, user)
		} else if f.GetPresence().GetDevices() == devices {
			return
		}
	}
}

func TestSignalsCrossGatewaysAndAreNotStored(t *testing.T) {
	bubble.Run(t, testSignalsCrossGatewaysAndAreNotStored)
}

func testSignalsCrossGatewaysAndAreNotStored(t *testing.T) {
	w := newWorld(t, 3, settlesSoon)
	a := w.attached("a", nil)
	b := w.attached("b", func(o *Options) { o.Endpoints = []string{w.Followers()[0].Address} })
	bob := b.connect(`"user": "bob", "device": "d", "subscribe": [{"timeline": "inbox/bob"}]`)
	bob.next()
	stream := a.request("GET /v1/events?timeline=inbox/carol", "")
	defer stream.Body.Close()
	lines := bufio.NewScanner(stream.Body)
	events(t, lines, "caught_up")

	const push = `{"ephemeral": true, "users": ["bob", "carol"], "type": "call", "payload": "aGk="}`
	if got := a.want(http.StatusAccepted, "POST /v1/push", push); got != `{"stored":false,"gateways":2}`+"\n" {
		t.Errorf("got %s", got)
	}
	if s := bob.next().GetSignal(); fmt.Sprint(s.GetTimelines()) != "[inbox/bob]" || string(s.GetPayload()) != "hi" {
		t.Errorf("got %v", s)
	}
	events(t, lines, `{"timelines":["inbox/carol"],"sender":"","type":"call","payload":"aGk="}`)
	alice := a.connect(`"user": "alice", "device": "d"`)
	alice.ask(`"signal": {"timelines": ["inbox/bob"], "type": "typing"}`)
	if f := bob.next(); f.GetSignal().GetType() != "typing" {
		t.Errorf("got %v", f)
	}
	a.want(http.StatusNotFound, "GET /v1/timelines/inbox/bob/messages", "")
	a.want(http.StatusBadRequest, "POST /v1/push", push, "Idempotency-Key: k")
	a.want(http.StatusBadRequest, "POST /v1/push", strings.Replace(push, "aGk=", strings.Repeat("aGlo", 6000), 1))
}

func TestPresenceFollowsDevicesGatewaysAndLeaders(t *testing.T) {
	bubble.Run(t, testPresenceFollowsDevicesGatewaysAndLeaders)
}

func testPresenceFollowsDevicesGatewaysAndLeaders(t *testing.T) {
	w := newWorld(t, 3, settlesSoon)
	a, b, c := w.attached("a", nil), w.attached("b", nil), w.attached("c", nil)
	alice := a.connect(`"user": "alice", "device": "d"`)
	alice.ask(`"watch": {"presence": ["bob"]}`)
	alice.awaitPresence("bob", 0)
	b.connect(`"user": "bob", "device": "phone"`)
	alice.awaitPresence("bob", 1)
	laptop := c.connect(`"user": "bob", "device": "laptop"`)
	alice.awaitPresence("bob", 2)
	late := a.connect(`"user": "carol", "device": "d"`)
	late.ask(`"watch": {"presence": ["bob"]}`)
	late.awaitPresence("bob", 2)

	w.Leader().Crash()
	w.awaitDevices("bob", 2)
	laptop.conn.CloseNow()
	alice.awaitPresence("bob", 1)
	b.stop(nil) // it says no goodbye
	alice.awaitPresence("bob", 0)

	alice.ask(`"watch": {}`)
	late.conn.CloseNow()
	eventually(t, "nothing is watched", func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		return len(a.watched) == 0
	})
}

func TestSessionsOfAUserAreBoundedAcrossGateways(t *testing.T) {
	bubble.Run(t, testSessionsOfAUserAreBoundedAcrossGateways)
}

func testSessionsOfAUserAreBoundedAcrossGateways(t *testing.T) {
	w := newWorld(t, 1, settlesSoon)
	two := func(o *Options) { o.MaxDevices = 2 }
	a, b := w.attached("a", two), w.attached("b", two)
	old := a.connect(`"user": "bob", "device": "phone"`)
	w.awaitDevices("bob", 1)
	laptop := a.connect(`"user": "bob", "device": "laptop"`)
	w.awaitDevices("bob", 2)
	phone := b.connect(`"user": "bob", "device": "phone"`)
	old.goodbye("REPLACED", 4000)
	b.connect(`"user": "bob", "device": "tablet"`)
	laptop.goodbye("TOO_MANY_DEVICES", 4001)
	if f := phone.ask(`"ping": {}`); f.GetPong() == nil {
		t.Errorf("got %v", f)
	}
}

func TestReceiptsReachOwnDevicesAndWatchers(t *testing.T) {
	bubble.Run(t, testReceiptsReachOwnDevicesAndWatchers)
}

func testReceiptsReachOwnDevicesAndWatchers(t *testing.T) {
	w := newWorld(t, 1, settlesSoon)
	a, b := w.attached("a", nil), w.attached("b", nil)
	w.append("conv/1", 2, 1)
	phone, laptop := a.connect(`"user": "bob", "device": "phone"`), b.connect(`"user": "bob", "device": "laptop"`)
	sender := a.connect(`"user": "alice", "device": "d"`)
	sender.ask(`"watch": {"receipts": ["conv/1"]}`)
	sender.ask(`"watch": {"receipts": ["conv/1"], "presence": ["bob"]}`)
	sender.awaitPresence("bob", 2) // so the leader has the watches and the sessions

	phone.ask(`"ack": {"reader": "bob#phone", "items": [{"timeline": "conv/1", "delivered_seq_id": 2}]}`)
	phone.ask(`"sync": {"reader": "bob#phone", "acks": [{"timeline": "conv/1", "read_seq_id": 1}]}`)
	for _, want := range []struct {
		of   *device
		read uint64
	}{{sender, 0}, {sender, 1}, {laptop, 1}} {
		r := want.of.next().GetReceipt()
		if r.GetReader() != "bob#phone" || r.GetDeliveredSeqId() != 2 || r.GetReadSeqId() != want.read {
			t.Errorf("got %v, want the read mark %d", r, want.read)
		}
	}
	if phone.ask(`"ping": {}`); len(phone.news) > 1 { // the broadcasts have begun
		t.Errorf("the device that has acknowledged got %v", phone.news)
	}
}

func TestWatchesObeyGrants(t *testing.T) { bubble.Run(t, testWatchesObeyGrants) }
func testWatchesObeyGrants(t *testing.T) {
	options := settlesSoon
	options.Secure = true
	w := newWorld(t, 1, options)
	allowed := []tidemark.Grant{
		{Subject: "alice", Verbs: tidemark.VerbRead, Scope: "presence/bob"},
		{Subject: "alice", Verbs: tidemark.VerbRead, Scope: "conv/open"},
	}
	for _, g := range allowed {
		w.grant(g)
	}
	s := w.attached("a", nil)
	alice := s.connect(`"token": %q, "device": "d"`, w.key("a", "alice", 0))
	alice.ask(`"watch": {"presence": ["carol", "bob"], "receipts": ["conv/closed", "conv/open"]}`)
	alice.awaitPresence("bob", 0)
	for _, id := range []tidemark.TimelineID{"conv/closed", "conv/open"} {
		w.append(id, 1, 1)
		must.Get(w.sdk.Ack(within(t), "bob", client.AckItem{Timeline: id, Read: 1}))
	}
	if f := alice.next(); f.GetReceipt().GetTimeline() != "conv/open" {
		t.Errorf("got %v", f)
	}
	if f := alice.ask(`"signal": {"timelines": ["conv/open"], "sender": "alice"}`); f.GetProblem().GetStatus() != 403 {
		t.Errorf("got %v", f)
	}
	for _, g := range allowed {
		must.Get(w.sdk.Access().Revoke(within(t), g))
	}
	eventually(t, "nothing is watched", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return len(s.watched) == 0
	})
}

func valueOf(c prometheus.Counter) float64 {
	var m dto.Metric
	return must.Get(&m, c.Write(&m)).GetCounter().GetValue()
}

func TestStagesOfAMessage(t *testing.T) { bubble.Run(t, testStagesOfAMessage) }
func testStagesOfAMessage(t *testing.T) {
	w := newWorld(t, 3, settlesSoon)
	s := w.attached("a", nil)
	w.append("inbox/bob", 1, 1)
	bob := s.connect(`"user": "bob", "device": "d", "app_version": "2.1",
		"subscribe": [{"timeline": "inbox/bob", "after_seq_id": 1}]`)
	alice := s.connect(`"user": "alice", "device": "d", "app_version": "2.0"`)
	for _, id := range []string{"m1", "m2", "m3", ""} {
		alice.ask(`"append": {"timeline": "conv/1", "message_id": %q, "fan_out": {"inboxes": ["inbox/bob"]}}`, id)
	}
	bob.receive(1, 4)
	bob.ask(`"ack": {"reader": "bob#d", "items": [{"timeline": "inbox/bob", "delivered_seq_id": 3}]}`)
	s.want(http.StatusOK, "POST /v1/acks",
		`{"reader": "bob#d", "items": [{"timeline": "inbox/bob", "read_seq_id": 2}]}`)
	d := s.metrics.delivery
	for labels, want := range map[[2]string]float64{
		{"sent", "2.0"}: 4, {"acknowledged", "2.0"}: 3,
		{"pushed", "2.1"}: 3, {"delivered", "2.1"}: 2, {"read", "2.1"}: 1,
	} {
		eventually(t, fmt.Sprint(labels, " counts ", want), func() bool {
			return valueOf(d.messages.WithLabelValues(labels[:]...)) == want
		})
	}
	e := must.Get(w.sdk.Explain(within(t), "conv/1", 2))
	if len(e.PushedTo) != 1 || e.PushedTo[0].GetGateway() != "a" || e.PushedTo[0].GetAppVersion() != "2.1" {
		t.Errorf("pushed to %v", e.PushedTo)
	}
	if e := must.Get(w.sdk.Explain(within(t), "inbox/bob", 1)); len(e.PushedTo) > 0 {
		t.Errorf("what the device had before was pushed to %v", e.PushedTo)
	}
}

func TestVersionsAreBounded(t *testing.T) {
	t.Parallel()
	d := newDelivery()
	first := d.enter("first")
	for i := range 2 * maxVersions {
		d.enter(fmt.Sprint(i))
	}
	series := make(chan prometheus.Metric, 1000)
	if d.messages.Collect(series); len(series) != (maxVersions+1)*int(stages) {
		t.Errorf("%d series", len(series))
	}
	if d.leave(first); d.enter("next").name != "next" || d.enter("last").name != otherVersion {
		t.Error("a version without sessions has not made room for exactly one")
	}
}
