package gateway

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// person is a user with a client of the nodes, and a device at the gateway.
type person struct {
	site        *site
	user, token string
	sdk         *client.Client
	tail        *client.Tail
	socket      *device
	// tailed and pushed are the subscriptions of the two, by room.
	tailed, pushed map[string]*following
}

type following struct {
	open bool
	// at is the last SeqId that has come, or was skipped with a notice.
	at uint64
}

func (tr *trial) newPerson(user string) *person {
	p := &person{
		site: tr.site, user: user, token: tr.key(user, tidemark.Principal(user), 0),
		tailed: map[string]*following{}, pushed: map[string]*following{},
	}
	p.sdk = tr.as(p.token)
	p.tail = must.Get(p.sdk.Tail())
	p.socket = tr.site.connect(`"token": %q, "device": "phone"`, p.token)
	for _, id := range modelRooms {
		p.tailed[id] = &following{}
		p.pushed[id] = &following{}
	}
	return p
}

// route makes a call of TimelineService.
type route func(method string, request, reply proto.Message) error

func (p *person) atANode(method string, request, reply proto.Message) error {
	return p.sdk.Forward(within(p.site.t), "/tidemark.v1.TimelineService/"+method, request, reply)
}

func (p *person) overHTTP(method string, request, reply proto.Message) error {
	response := p.site.request("POST /tidemark.v1.TimelineService/"+method, protojson.Format(request),
		"Authorization: Bearer "+p.token)
	defer response.Body.Close()
	body := must.Get(io.ReadAll(response.Body))
	switch response.StatusCode {
	case http.StatusOK:
		return protojson.Unmarshal(body, reply)
	case http.StatusForbidden:
		return tidemark.ErrPermissionDenied
	case http.StatusNotFound:
		return tidemark.ErrMessageNotFound
	}
	return errors.New(string(body))
}

func lines(messages []*pb.Message) (page []string) {
	for _, m := range messages {
		page = append(page, fmt.Sprint(m.GetSeqId(), ":", string(m.GetPayload())))
	}
	return page
}

func (tr *trial) same(p *person, what string, got, want any) {
	tr.t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		tr.t.Errorf("%s, %s: got %v, want %v", p.user, what, got, want)
	}
}

func (tr *trial) tryCalls(p *person) {
	call := []route{p.atANode, p.overHTTP}[tr.random.IntN(2)]
	for _, id := range modelRooms {
		if m := tr.rooms[id].members[p.user]; m == nil {
			tr.tryAsStranger(p, call, id)
		} else {
			tr.tryPages(p, call, id, m)
			tr.tryMessage(p, call, id, m)
		}
	}
	tr.tryLists(p, call)
	var inbox []string
	for m, err := range p.sdk.Messages(within(tr.t), tidemark.InboxOf(tidemark.Principal(p.user))) {
		switch {
		case errors.Is(err, tidemark.ErrTimelineNotFound):
		case err != nil:
			tr.t.Fatal(err)
		case m.Source == nil:
			inbox = append(inbox, m.Attributes["timeline"]+" "+m.Attributes["event"])
		default:
			inbox = append(inbox, fmt.Sprint(m.Source.Timeline, " ", m.Source.SeqID, ":", string(m.Payload)))
			tr.entitled(p, "inbox", m.Payload)
		}
	}
	tr.same(p, "inbox", inbox, tr.inbox(p.user))
}

func (tr *trial) entitled(p *person, route string, text []byte) {
	tr.t.Helper()
	if !tr.known[p.user][string(text)] {
		tr.t.Errorf("%s gets %q by %s", p.user, text, route)
	}
}

func (tr *trial) tryAsStranger(p *person, call route, id string) {
	point := []*pb.VerifyPoint{{SeqId: 1, Digest: []byte(strings.Repeat("x", 16))}}
	for method, request := range map[string]proto.Message{
		"Read":             &pb.ReadRequest{Timeline: id},
		"Get":              &pb.GetRequest{Timeline: id, By: &pb.GetRequest_SeqId{SeqId: 1}},
		"GetTimeline":      &pb.GetTimelineRequest{Timeline: id, WithoutContent: true},
		"Verify":           &pb.VerifyRequest{Timeline: id, Points: point},
		"Sync":             &pb.SyncRequest{Have: []*pb.SyncPosition{{Timeline: id}}},
		"ListCursors":      &pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Timeline{Timeline: id}},
		"ListParticipants": &pb.ListParticipantsRequest{By: &pb.ListParticipantsRequest_Timeline{Timeline: id}},
	} {
		if err := call(method, request, &pb.Done{}); !errors.Is(err, tidemark.ErrPermissionDenied) {
			tr.t.Errorf("%s, %s of %s: got %v", p.user, method, id, err)
		}
	}
	_, err := p.sdk.Explain(within(tr.t), tidemark.TimelineID(id), 1)
	if !errors.Is(err, tidemark.ErrPermissionDenied) {
		tr.t.Errorf("%s, Explain of %s: got %v", p.user, id, err)
	}
}

func (tr *trial) tryPages(p *person, call route, id string, m *member) {
	r := tr.rooms[id]
	for _, request := range []*pb.ReadRequest{
		{Timeline: id}, {Timeline: id, Start: &pb.ReadRequest_Newest{Newest: true}, WithPreviousDigests: true},
	} {
		page := &pb.ReadResponse{}
		must.Get(0, call("Read", request, page))
		tr.same(p, "Read of "+id, lines(page.GetMessages()), r.page(m))
	}
	synced := &pb.SyncResponse{}
	must.Get(0, call("Sync", &pb.SyncRequest{Have: []*pb.SyncPosition{{Timeline: id}}}, synced))
	var messages []*pb.Message
	for _, timeline := range synced.GetTimelines() {
		messages = timeline.GetMessages()
	}
	tr.same(p, "Sync of "+id, lines(messages), r.page(m))
	tr.tryVerify(p, id)

	everybody := slices.Sorted(maps.Keys(r.members))
	if r.isSubscriber(p.user) {
		everybody = []string{p.user}
	}
	roster, users := &pb.ListParticipantsResponse{}, []string(nil)
	must.Get(0, call("ListParticipants",
		&pb.ListParticipantsRequest{By: &pb.ListParticipantsRequest_Timeline{Timeline: id}}, roster))
	for _, one := range roster.GetParticipants() {
		users = append(users, one.GetUser())
	}
	tr.same(p, "participants of "+id, users, everybody)
	cursors, readers := &pb.ListCursorsResponse{}, []string(nil)
	must.Get(0, call("ListCursors", &pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Timeline{Timeline: id}}, cursors))
	for _, c := range cursors.GetCursors() {
		readers = append(readers, c.GetReader())
	}
	if r.private {
		everybody = []string{p.user}
	}
	tr.same(p, "cursors of "+id, readers, everybody)
}

// tryVerify checks that a page proves itself although contents are kept from it.
func (tr *trial) tryVerify(p *person, id string) {
	page := must.Get(p.sdk.Read(within(tr.t), tidemark.TimelineID(id)))
	if len(page.Messages) == 0 {
		return
	}
	if v, err := p.sdk.Verify(within(tr.t), page.PreviousDigest, page.Messages); err != nil || !v.Equal {
		tr.t.Errorf("%s, Verify of %s: %+v, %v", p.user, id, v, err)
	}
}

// tryMessage asks for the last entry before the join, or the first one after it.
func (tr *trial) tryMessage(p *person, call route, id string, m *member) {
	r := tr.rooms[id]
	first := max(m.first, r.first)
	seq := max(first-tr.random.Uint64N(2), 1)
	got := &pb.GetResponse{}
	err := call("Get", &pb.GetRequest{Timeline: id, By: &pb.GetRequest_SeqId{SeqId: seq}}, got)
	explained, explainErr := p.sdk.Explain(within(tr.t), tidemark.TimelineID(id), tidemark.SeqID(seq))
	if seq < first || seq > r.last() {
		tr.same(p, fmt.Sprint("Get and Explain of ", id, " ", seq),
			errors.Is(err, tidemark.ErrMessageNotFound) && errors.Is(explainErr, tidemark.ErrMessageNotFound), true)
		return
	}
	must.Get(0, errors.Join(err, explainErr))
	tr.same(p, "Get in "+id, string(got.GetMessage().GetPayload()), r.shown(seq, first))
	tr.same(p, "Explain in "+id, string(explained.Message.Payload), r.shown(seq, first))
	if r.hidesMarks(p.user) {
		own := 0
		if m.from <= seq {
			own = 1
		}
		tr.same(p, "explained cursors of "+id, explained.CursorCount, own)
	}
}

func (tr *trial) tryLists(p *person, call route) {
	var rooms, summaries []string
	for _, id := range modelRooms {
		if r := tr.rooms[id]; r.members[p.user] != nil {
			unread, preview := r.summary(p.user)
			rooms = append(rooms, id)
			summaries = append(summaries, fmt.Sprint(id, unread, preview, int(r.members[p.user].role)))
		}
	}
	var got []string
	list := &pb.ListTimelinesRequest{Prefix: "conv/", PageSize: 1}
	for more := true; more; more = list.GetPageToken() != "" {
		page := &pb.ListTimelinesResponse{}
		must.Get(0, call("ListTimelines", list, page))
		for _, timeline := range page.GetTimelines() {
			got = append(got, timeline.GetTimeline())
		}
		list.PageToken = page.GetNextPageToken()
	}
	tr.same(p, "timelines", got, rooms)

	got = nil
	for own, err := range p.sdk.Participations(within(tr.t), tidemark.Principal(p.user)) {
		got = append(got, string(must.Get(own, err).Timeline))
	}
	tr.same(p, "participations", got, rooms)

	got = nil
	for c, err := range p.sdk.Conversations(within(tr.t), tidemark.ReaderID(p.user), client.WithPreviews()) {
		var newest tidemark.SeqID
		if m := must.Get(c, err).Preview.Newest; m != nil {
			newest = m.SeqID
			tr.entitled(p, "a preview", m.Payload)
		}
		got = append(got, fmt.Sprint(string(c.Timeline), c.Unread, uint64(newest), int(c.Preview.Role)))
	}
	slices.Sort(got)
	tr.same(p, "conversations", got, summaries)
}

// tryStreams reads what has come, subscribes wherever a subscription has ended, and reads again.
func (tr *trial) tryStreams(p *person) {
	for range 2 {
		for !tr.settled(p, p.tailed) {
			tr.takeTail(p, must.Get(p.tail.Next(within(tr.t))))
		}
		for !tr.settled(p, p.pushed) || len(p.socket.news) > 0 {
			tr.takeFrame(p, p.socket.next())
		}
		for _, id := range modelRooms {
			if f := p.tailed[id]; !f.open {
				f.open = true
				must.Get(p.tail.Follow(tidemark.TimelineID(id), client.After(tidemark.SeqID(f.at))))
			}
			if f := p.pushed[id]; !f.open {
				f.open = true
				p.socket.ask(`"subscribe": {"timelines": [{"timeline": %q, "after_seq_id": %d}]}`, id, f.at)
			}
		}
	}
	p.socket.ask(`"watch": {"receipts": [%q, %q]}`, modelRooms[0], modelRooms[1])
}

// settled reports whether each subscription has ended, or is that of a member and has everything.
func (tr *trial) settled(p *person, subscriptions map[string]*following) bool {
	for id, f := range subscriptions {
		r := tr.rooms[id]
		if f.open && (r.members[p.user] == nil || f.at < r.last() && r.first <= r.last()) {
			return false
		}
	}
	return true
}

func (tr *trial) takeMessage(p *person, route string, f *following, seq uint64, text []byte) {
	tr.entitled(p, route, text)
	tr.same(p, "the next SeqId by "+route, seq, f.at+1)
	f.at = seq
}

// skip takes the notice that a subscription goes on at a SeqId. Only a join or a deletion can be the reason.
func (tr *trial) skip(p *person, id string, f *following, first uint64) {
	if !tr.starts[fmt.Sprint(id, " ", p.user, " ", first)] && !tr.starts[fmt.Sprint(id, " ", first)] {
		tr.t.Errorf("%s skips to %d in %s", p.user, first, id)
	}
	f.at = max(f.at, first-1)
}

func (tr *trial) takeTail(p *person, e client.TailEvent) {
	id := string(e.Subscription.Timeline)
	f := p.tailed[id]
	for _, m := range e.Messages {
		tr.takeMessage(p, "a tail", f, uint64(m.SeqID), m.Payload)
	}
	if e.Trimmed != 0 {
		tr.skip(p, id, f, uint64(e.Trimmed))
	}
	if e.Err != nil {
		f.open = false
		tr.same(p, "the end of a tail", errors.Is(e.Err, tidemark.ErrPermissionDenied), true)
	}
}

func (tr *trial) takeFrame(p *person, frame *pb.GatewayFrame) {
	for _, m := range frame.GetMessages().GetMessages() {
		tr.takeMessage(p, "the gateway", p.pushed[m.GetTimeline()], m.GetSeqId(), m.GetPayload())
	}
	if mark := frame.GetTrimmed(); mark != nil {
		tr.skip(p, mark.GetTimeline(), p.pushed[mark.GetTimeline()], mark.GetSeqId())
	}
	if ended := frame.GetEnded(); ended != nil {
		p.pushed[ended.GetMetadata()["timeline"]].open = false
	}
	if signal := frame.GetSignal(); signal != nil {
		tr.signals++
		tr.entitled(p, "a signal", signal.GetPayload())
	}
	if receipt := frame.GetReceipt(); receipt != nil && receipt.GetReader() != p.user {
		r := tr.rooms[receipt.GetTimeline()]
		name := fmt.Sprint(p.user, " ", receipt.GetTimeline(), " ", receipt.GetReader(), " ", receipt.GetReadSeqId())
		if !tr.receipts[name] && (r.members[p.user] == nil || r.hidesMarks(p.user)) {
			tr.t.Errorf("%s gets the receipt %v", p.user, receipt)
		}
	}
}
