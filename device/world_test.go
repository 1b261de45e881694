package device

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// world is a device, a model of the cluster, and the gateway and the network between them. It writes down each step
// of the device as a script, and panics with a violation when a promise is broken.
type world struct {
	*player
	script  script
	cluster *model
	now     int64
	wake    int64
	// recording has the script get frames and outcomes, which takes most of the time.
	recording bool
	// storeFails has the next step meet a full store.
	storeFails bool

	// These are on their way, while there is a connection. tails has how far each subscription was sent.
	connected     bool
	requests      []*pb.DeviceFrame
	answers, news []*pb.GatewayFrame
	tails         map[string]uint64
	// syncLimit is that of model.answer.
	syncLimit uint64
	// session is what the gateway knows of the present connection.
	session modelSession
	// version2 says that the gateway speaks that, and crowded that it calls all messages so.
	version2, crowded bool
	observed          []*observed
	// withheld has the last message of each timeline that the cluster withholds. Unless restsAt is 0, settle leaves out
	// the wakes after it.
	withheld map[string]uint64
	restsAt  int64
	// withheldFrom is the first message that it withholds.
	withheldFrom uint64

	// shown is the last SeqId of each timeline that the app was told of, and events all that it was told.
	shown  map[string]uint64
	events []string
	ids    int
	// skippedInbox says that the device has left out a part of the inbox.
	skippedInbox bool
	copying
	judging
}

type violation string

func (w *world) require(holds bool, format string, args ...any) {
	if !holds {
		panic(violation(fmt.Sprintf(format, args...)))
	}
}

func newWorld(s script) *world {
	s.User, s.Device = me, "phone"
	return &world{
		player: newPlayer(&s), script: s, now: 1000, recording: true, shown: map[string]uint64{},
		cluster: &model{epoch: 1, logs: map[string]*modelLog{}, mutes: map[string]int64{}},
	}
}

func (w *world) do(in input, frames ...*pb.GatewayFrame) {
	in.At, in.StoreFails, w.storeFails = w.now, w.storeFails && in.Do != "restart", false
	before := w.screen()
	out, err := w.play(&in, frames)
	if w.recording {
		for _, f := range frames {
			in.Frames = append(in.Frames, toJSON(f))
		}
		w.script.Steps = append(w.script.Steps, step{in, w.outcomeOf(out, err)})
	}
	w.checkFrames(out.Frames)
	w.wakeObservers(in, out)
	if in.Do == "forget" && err == nil {
		delete(w.shown, in.Timeline)
		w.session.forgot = true
	}
	if w.ledger.Failed != nil {
		w.connected = false
		w.do(input{Do: "restart"})
		return
	} else if err != nil {
		return
	}
	if w.requests, w.wake = append(w.requests, out.Frames...), 0; !out.Wake.IsZero() {
		w.wake = out.Wake.UnixMilli()
	}
	for _, e := range out.Events {
		w.checkEvent(e)
	}
	w.judge(&moment{in: in, frames: frames, out: out, before: before, after: w.screen()})
	w.checkInherited(in, out)
	most := 20
	if w.session.v2 != nil {
		most = 54 // the session needs ten for itself
	}
	w.require(!w.connected || len(w.requests)+len(w.answers) <= most, "too many requests are under way")
}

// checkFrames checks that only what is stored is acknowledged.
func (w *world) checkFrames(frames []*pb.DeviceFrame) {
	for _, f := range frames {
		for _, item := range slices.Concat(f.GetAck().GetItems(), w.ackOf(f.Report, true).Items) {
			var stored Timeline
			key := record.TimelinePrefix + item.Timeline
			must.Get(0, w.store.Scan(key, key, func(_ string, v []byte) error { return json.Unmarshal(v, &stored) }))
			w.require(item.GetDeliveredSeqId() <= stored.Complete, "ack before store: %v", item)
		}
	}
}

// checkEvent checks that messages arrive once, in order, and with no gap but for revision entries.
func (w *world) checkEvent(e Event) {
	w.events = append(w.events, describeEvent(e))
	last, known := w.shown[e.Timeline]
	switch e.Kind {
	case Arrived:
		seq := e.New.GetSeqId()
		w.require(seq > last, "double or disorder: %s after %d", describeEvent(e), last)
		if l := w.cluster.logs[e.Timeline]; known && w.cluster.epoch == 1 {
			for _, skipped := range l.entries[last : seq-1] {
				w.require(skipped.Revises != nil || w.mayCross(l, skipped), "gap: %s after %d", describeEvent(e), last)
			}
		}
		w.shown[e.Timeline] = seq
	case Trimmed:
		if known {
			w.shown[e.Timeline] = max(last, e.To-1)
		}
	case Skipped:
		far := e.To-e.From >= w.config.MaxBehind || w.link.CatchesUp() // that skips by shares, and in pages
		w.require(w.config.MaxBehind > 0 && far, "needless: %s", describeEvent(e))
		w.shown[e.Timeline] = e.To
		w.skippedInbox = w.skippedInbox || e.Timeline == myInbox
	case Diverged, Deleted:
		w.require(e.Kind == Deleted || w.cluster.epoch > 1, "false alarm: %s", describeEvent(e))
		w.shown[e.Timeline] = e.To
	}
}

// checkOutbox checks that no message is both stored and on its way.
func (w *world) checkOutbox(*moment) {
	for _, op := range w.outbox.Operations() {
		if op.State != Sending && op.State != Sent || op.Attempts > 1 || op.Maybe || op.ID == reusedID {
			continue
		}
		for _, m := range w.ledger.Read(w.ledger.Timelines[op.Timeline], record.Everything) {
			w.require(m.MessageId != op.ID, "double echo: %s is stored and %s", op.ID, op.State)
		}
	}
}

// reusedID is what a broken app gives to many messages.
const reusedID = "reused"

func (w *world) connect() {
	w.requests, w.answers, w.news, w.tails, w.connected = nil, nil, nil, map[string]uint64{}, true
	w.noteBeginning()
	w.session = modelSession{}
	w.session.follows, w.session.posted = map[string]*pb.Follow{}, map[string]uint64{}
	if w.version2 {
		w.hello()
		return
	}
	w.do(input{Do: "connected"})
}

func (w *world) disconnect() {
	w.connected = false
	w.do(input{Do: "disconnected"})
}

// serve has the gateway do the next request.
func (w *world) serve() {
	if w.session.v2 != nil {
		w.serve2(nil, true)
		return
	}
	f := w.requests[0]
	w.requests = w.requests[1:]
	w.require(f.Report == nil && f.History == nil && f.GetOpen() == nil && f.After == 0 && !f.AcceptEcho,
		"a gateway of version 1 ends the connection after %v", f)
	w.answers = append(w.answers, w.perform(f))
}

// perform does a request of version 1, and returns its answer.
func (w *world) perform(f *pb.DeviceFrame) *pb.GatewayFrame {
	for _, follow := range f.GetSubscribe().GetTimelines() {
		w.subscribe(follow)
	}
	delete(w.tails, f.GetUnsubscribe())
	w.notice()
	w.forgetChanged()
	answer := w.withholding(f, w.cluster.answer(f, w.syncLimit))
	w.served(f)
	w.push()
	return answer
}

func (w *world) subscribe(f *pb.Follow) {
	id, after, last := f.Timeline, f.AfterSeqId, uint64(0)
	l := w.cluster.log(id)
	if l != nil {
		last = l.last()
	}
	if w.cluster.refuses(id) {
		w.deny(id)
		return
	}
	if f.Newest {
		w.require(after == 0 && len(f.Digest) == 0, "a gateway refuses %v", f)
		after = last
	}
	if after > last || len(f.Digest) > 0 && after >= l.first && !bytes.Equal(f.Digest, w.cluster.digest(id, after)) {
		ended := &pb.Problem{Title: "DIVERGED", Status: 409, Metadata: map[string]string{"timeline": id}}
		w.news = append(w.news, &pb.GatewayFrame{Content: &pb.GatewayFrame_Ended{Ended: ended}})
		delete(w.tails, id)
		return
	}
	w.tails[id], w.session.follows[id] = after, &pb.Follow{WithoutReactions: f.WithoutReactions, AfterSeqId: last}
	w.push()
	for f.WithoutReactions && last > after && TagsOf(l.entries[last-1]).IsReaction() {
		last--
	}
	w.news = append(w.news, &pb.GatewayFrame{Content: &pb.GatewayFrame_CaughtUp{CaughtUp: mark(id, last)}})
}

func mark(id string, seq uint64) *pb.TimelineMark { return &pb.TimelineMark{Timeline: id, SeqId: seq} }

func messages(all ...*pb.Message) *pb.GatewayFrame {
	return &pb.GatewayFrame{Content: &pb.GatewayFrame_Messages{Messages: &pb.TailMessages{Messages: all}}}
}

// push sends the subscriptions what is new.
func (w *world) push() {
	for _, id := range slices.Sorted(maps.Keys(w.tails)) {
		l := w.cluster.log(id)
		if l == nil || !w.connected {
			continue
		}
		if w.cluster.refuses(id) {
			w.deny(id)
			continue
		}
		if w.tails[id] < l.first-1 {
			w.news = append(w.news, &pb.GatewayFrame{Content: &pb.GatewayFrame_Trimmed{Trimmed: mark(id, l.first)}})
		}
		for w.tails[id] = max(w.tails[id], l.first-1); w.tails[id] < l.last(); w.tails[id]++ {
			if !w.countsInstead(id, w.tails[id]+1) && !w.comesByInbox(id, w.tails[id]+1) {
				w.news = append(w.news, w.pushed(w.cluster.resolve(id, w.tails[id]+1)))
			}
		}
	}
}

// deliver hands the device some of the news, by their places.
func (w *world) deliver(places ...int) {
	var frames []*pb.GatewayFrame
	for _, at := range places {
		frames = append(frames, w.news[at])
	}
	w.news = slices.DeleteFunc(w.news, func(f *pb.GatewayFrame) bool { return slices.Contains(frames, f) })
	w.do(input{Do: "receive"}, frames...)
}

// lose has a gateway leave messages out, and tell the head.
func (w *world) lose(at int) {
	for _, m := range w.news[at].GetMessages().GetMessages() {
		w.news[at] = &pb.GatewayFrame{Content: &pb.GatewayFrame_Head{Head: mark(m.Timeline, m.SeqId)}}
	}
}

// damage changes the message id of a push.
func (w *world) damage(at int) {
	if w.news[at].GetMessages() != nil {
		w.news[at] = proto.CloneOf(w.news[at])
		w.news[at].GetMessages().Messages[0].MessageId += "?"
	}
}

func (w *world) answer() {
	f := w.answers[0]
	w.answers = w.answers[1:]
	w.do(input{Do: "receive"}, f)
}

// fail turns the next answer into a failure that may pass. With applied, the request has had its effect.
func (w *world) fail(applied bool) {
	f := w.requests[0]
	p := &pb.Problem{Title: "OVERLOADED", Status: 429, RetryAfterMillis: new(uint32(300))}
	if applied {
		p.Title, p.Status = "OUTCOME_UNKNOWN", 504
	}
	if w.session.v2 != nil {
		w.serve2(p, applied)
		return
	}
	if applied {
		w.serve()
		w.answers = w.answers[:len(w.answers)-1]
	} else {
		w.requests = w.requests[1:]
	}
	w.answers = append(w.answers, &pb.GatewayFrame{Id: f.Id, Content: &pb.GatewayFrame_Problem{Problem: p}})
}

func (w *world) pass(millis int64) {
	for until := w.now + millis; w.now < until; {
		if w.now = until; w.wake != 0 && w.wake <= until {
			w.now = w.wake
			w.do(input{Do: "tick"})
		}
	}
}

// farMillis is the time from which a wake is for the end of a mute.
const farMillis = 30_000

// settle lets everything arrive, until nothing more happens.
func (w *world) settle() {
	for steps := 0; ; steps++ {
		w.require(steps < 2000, "the device never comes to rest")
		w.notice()
		switch {
		case !w.connected:
			w.connect()
		case w.look():
		case len(w.requests) > 0:
			w.serve()
		case len(w.answers) > 0:
			w.answer()
		case len(w.news) > 0:
			all := w.news
			w.news = nil
			w.do(input{Do: "receive"}, all...)
		case w.wake != 0 && w.wake < w.now+farMillis && (w.restsAt == 0 || w.wake <= w.restsAt):
			w.now = max(w.now, w.wake)
			w.do(input{Do: "tick"})
		default:
			return
		}
	}
}

func (w *world) newID() string {
	w.ids++
	return fmt.Sprint("m", w.ids)
}

// write has somebody else append messages.
func (w *world) write(id, sender string, n int) {
	for range n {
		name := w.newID()
		w.cluster.append(&pb.AppendRequest{
			Timeline: id, MessageId: name, Sender: sender, Payload: []byte("text-" + name),
			Attributes: map[string]string{"é": name, "a": ""},
		})
	}
	w.push()
}

// revise has somebody else edit a message, or redact it if the text is empty.
func (w *world) revise(id string, seq uint64, text string) {
	r := &pb.ReviseRequest{Timeline: id, SeqId: seq, MessageId: w.newID()}
	r.Change = &pb.ReviseRequest_Redact{Redact: true}
	if text != "" {
		r.Change = &pb.ReviseRequest_Content{Content: &pb.RevisedContent{Payload: []byte(text)}}
	}
	w.cluster.revise(r)
	w.push()
}

// markElsewhere has another device of the user move the read mark and the floor.
func (w *world) markElsewhere(id string, read, floor uint64) {
	item := &pb.AckItem{Timeline: id, ReadSeqId: &read, FloorSeqId: &floor}
	w.cluster.ack(&pb.AckRequest{Reader: me, Items: []*pb.AckItem{item}})
	c := w.cluster.logs[id].cursors[me]
	receipt := &pb.Receipt{Timeline: id, Reader: me, ReadSeqId: c.read, FloorSeqId: c.floor}
	w.news = append(w.news, &pb.GatewayFrame{Content: &pb.GatewayFrame_Receipt{Receipt: receipt}})
}

func (w *world) remove(id string) {
	l := w.cluster.logs[id]
	l.first, l.deleted, l.cursors = l.last()+1, true, map[string]modelCursor{}
	l.collapsed = false
}

// restore replaces the cluster by a backup.
func (w *world) restore(backup *model) {
	epoch, clock := w.cluster.epoch, w.cluster.clock
	w.cluster = backup.clone()
	w.cluster.epoch, w.cluster.clock = epoch+1, clock
	w.disconnect()
}

func (w *world) submit(kind Kind, id, messageID string, target uint64) {
	op := &Operation{Kind: kind, ID: messageID, Timeline: id, Target: target}
	if kind != Recall {
		op.Payload = []byte(fmt.Sprint("own-", w.newID()))
	}
	if t := w.ledger.Timelines[id]; kind == Edit {
		op.Replace = t == nil || w.ids%2 != 0 || len(w.ledger.Get(t, target).GetAttributes()) == 0
	}
	if kind == Append {
		op.ClientTime = fmt.Sprintf("2026-01-01T00:00:00.%03dZ", w.now%1000)
	}
	w.do(input{Do: "submit", Operation: op})
}

// checkComplete checks that a settled device has come to the end of every timeline that reaches it.
func (w *world) checkComplete() {
	for id, t := range w.ledger.Timelines {
		l := w.cluster.log(id)
		if l != nil && !l.removed &&
			(t.Priority > Background || w.ledger.IsConversation(id) && l.first == 1 && w.cluster.epoch == 1) {
			w.require(t.Complete >= l.lastDelivered(), "hole forgotten: %s, of %d",
				describeTimeline(t.Timeline), l.last())
		}
	}
}

// checkUnread checks the counts of a settled device.
func (w *world) checkUnread(id string) {
	if t := w.ledger.Timelines[id]; t != nil && w.cluster.log(id) != nil && !w.cluster.refuses(id) {
		want := w.cluster.cursor(id)
		mentions := t.UnreadMentions == want.UnreadMentions && t.NextMention == want.NextMentionSeqId
		w.require(t.Unread == want.GetUnread() && mentions && !t.Stale, "unread differs: %s, and the cluster has %v",
			describeTimeline(t.Timeline), want)
	}
}

// checkEqual checks that the store has what the cluster has, as if the device had just been opened.
func (w *world) checkEqual() {
	for _, op := range w.outbox.Operations() {
		w.require(op.Reason != "", "the outbox still has %+v", op)
	}
	w.checkDialogs()
	w.checkViews()
	reopened := must.Get(OpenReplica(&w.store, w.config))
	for id, t := range reopened.ledger.Timelines {
		l := w.cluster.log(id)
		if l == nil {
			w.require(len(t.Intervals) == 0 || id == myInbox, "%s is still there", describeTimeline(t.Timeline))
			continue
		}
		if l.removed || w.isOutOfReach(id) {
			w.checkLeft(t.Timeline)
			w.checkRecalls(id)
			continue
		}
		w.require(t.Complete >= l.lastDelivered() && t.Complete <= l.last(),
			"%s, of %d", describeTimeline(t.Timeline), l.last())
		if !w.ledger.IsFeed(id) {
			w.checkUnread(id)
			w.checkListing(t.Timeline)
		}
		for _, m := range must.Get(reopened.Messages(id, record.Span(l.first, l.last()))) {
			want := record.WithoutGap(w.cluster.resolve(id, m.SeqId))
			hasContent := m.Source == nil && m.Revises == nil
			w.require(bytes.Equal(m.Digest, want.Digest) && (!hasContent || proto.Equal(m, want)),
				"the device has %v, and the cluster %v", m, want)
		}
	}
}
