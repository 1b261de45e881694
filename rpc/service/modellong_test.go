package service_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/depth"
)

// longMaxAge ends early in a pause of the length settling. Both sides have then trimmed before the next comparison.
const longMaxAge = 6*settling + modelRound/2

// Long histories have full runs, trims of several commands, and policies that trim all the time. The sides cut such
// trims into different commands, so their change feeds are not compared.
func TestArchiveChangesNoAnswerInLongHistories(t *testing.T) {
	forModelSeeds(t, func(t *testing.T, seed uint64) { startModel(t, seed, true).runLong() })
}

func (m *model) runLong() {
	for _, policy := range []*pb.Policy{
		{Prefix: "conv/"},
		{Prefix: "conv/c", Exact: true, MaxAge: durationpb.New(longMaxAge)},
		{Prefix: "conv/d", Exact: true, MaxMessages: 1300},
	} {
		m.setArchiving(policy, settling+archiveAfter, 1+m.Uint64N(5))
	}
	writes := slices.Concat([]func(){m.deleteTimeline}, slices.Repeat([]func(){
		m.appendMany, m.appendMany, m.appendMany, m.appendMany, m.appendMany, m.reviseOften, m.reviseOften, m.revise,
		m.retry, m.trimFar, m.ack, m.setParticipants, m.setParticipants,
	}, 3))
	m.appendMany() // so that there is something to retry
	for range depth.Pick(1, 3) {
		for _, i := range m.Perm(len(writes)) {
			synctest.Wait()
			writes[i]()
			if m.IntN(3) == 0 {
				time.Sleep(settling + time.Duration(m.IntN(20))*time.Millisecond)
			}
			synctest.Wait()
			m.readInEachWay(pick(m, conversations...))
			m.readInEachWay(pick(m, slices.Concat(allTimelines, userInboxes)...))
		}
		m.findUser(admin, "")
	}
	time.Sleep(2 * longMaxAge)
	status := must(m.archived.Leader().Archive.Status())(m.t)
	m.t.Log(status.State.Entries, "entries in", status.State.Runs, "runs", m.answers)
	if status.Moved == 0 || status.Thawed == 0 || status.Deletes == 0 || status.Gets < 2*status.Moved {
		m.t.Errorf("the archive was hardly used: %+v", status)
	}
	m.wantTidyBucket()
}

func (m *model) readInEachWay(timeline string) {
	caller := pick(m, admin, admin, admin, bob)
	for _, read := range []func(string, string){
		m.readPage, m.readPage, m.readAtEdge, m.get, m.explain, m.verify, m.sync, m.list,
	} {
		read(caller, timeline)
	}
	// A head has counts that no call shows.
	got, gotErr := m.archived.Leader().Store.Head(tidemark.TimelineID(timeline))
	want, wantErr := m.plain.Leader().Store.Head(tidemark.TimelineID(timeline))
	if !reflect.DeepEqual([]any{got, gotErr}, []any{want, wantErr}) {
		m.t.Fatalf("the head is %+v, %v; without an archive %+v, %v", got, gotErr, want, wantErr)
	}
}

func (m *model) runs() []query.Run {
	return must(m.archived.Leader().Store.Archive().Runs("", query.RunPosition{}, 4096))(m.t).Runs
}

func (m *model) readAtEdge(caller, _ string) {
	if runs := m.runs(); len(runs) > 0 {
		run := pick(m, runs...)
		m.readFrom(caller, string(run.Timeline), uint64(pick(m, run.First, run.Object.Last))+m.Uint64N(3)-1)
	}
}

// appendMany fills one conversation. Half of the ids are UUIDs, which are stored in a shorter form.
func (m *model) appendMany() {
	timeline, batch := pick(m, conversations...), &pb.AppendBatchRequest{}
	for range pick(m, 1, 3, 20, 150, 700) {
		a := m.newDraft(timeline)
		a.MessageId = fmt.Sprintf(pick(m, "%x%x", "%08x-0000-4000-8000-%012x"), m.Uint32(), m.Uint64N(1<<48))
		if m.IntN(10) == 0 {
			a.FanOut = &pb.FanOut{Inboxes: []string{"inbox/bob", listed}[m.IntN(2):]}
		}
		if m.IntN(500) == 0 {
			a.Payload = make([]byte, tidemark.MaxPayloadBytes)
		}
		batch.Items = append(batch.Items, a)
	}
	if unary(m, admin, batch, api.AppendBatch) == nil {
		m.t.Fatal("both sides refused a batch")
	}
	m.appended = append(m.appended, pick(m, batch.Items...))
}

func (m *model) retry() {
	unary(m, admin, pick(m, m.appended...), api.Append)
	if len(m.revised) > 0 {
		unary(m, admin, pick(m, m.revised...), api.Revise)
	}
}

// reviseOften revises one message several times, and may compact the entries that this has made.
func (m *model) reviseOften() {
	timeline := pick(m, conversations...)
	seq, last := m.seq(timeline), tidemark.SeqID(m.head(timeline).GetLastSeqId())
	for left := m.IntN(4); left >= 0; left-- {
		r := redaction(timeline, seq, m.newID())
		if left > 0 || m.IntN(2) == 0 {
			r.Change = &pb.ReviseRequest_Content{Content: &pb.RevisedContent{Payload: []byte(r.MessageId)}}
		}
		m.revised = append(m.revised, r)
		unary(m, admin, r, api.Revise)
	}
	if m.IntN(2) == 0 {
		tidy := fsm.Tidy{Timeline: tidemark.TimelineID(timeline), First: last + 1, Last: last + 4, Compact: true}
		got, want := m.propose(m.archived, tidy.Encode()), m.propose(m.plain, tidy.Encode())
		if !reflect.DeepEqual(got, want) {
			m.t.Fatalf("%+v: %+v; without an archive %+v", tidy, got, want)
		}
	}
}

// trimFar trims to any entry, or to the end of a run. With an archive, a single call may stop earlier.
func (m *model) trimFar() {
	r := &pb.TrimRequest{Timeline: pick(m, pick(m, conversations...), pick(m, "inbox/bob", listed))}
	r.FirstSeqId = m.seq(r.Timeline)
	if runs := m.runs(); len(runs) > 0 && m.IntN(2) == 0 {
		run := pick(m, runs...)
		r.Timeline, r.FirstSeqId = string(run.Timeline), uint64(run.Object.Last)+1
	}
	m.same(admin, r, func(_ *side, api api) ([]proto.Message, error) {
		for {
			if reply, err := api.Trim(m.ctx, r); err != nil || reply.Timeline.FirstSeqId >= r.FirstSeqId {
				return nil, err
			}
		}
	})
}

// wantTidyBucket checks that the bucket has the objects of the runs, and no others.
func (m *model) wantTidyBucket() {
	var got, want []string
	for object, err := range m.bucket.List(m.ctx, "") {
		if _, ok := query.ParseObject(must(object, err)(m.t).Name); ok {
			got = append(got, object.Name)
		}
	}
	for _, run := range m.runs() {
		want = append(want, run.Object.String())
	}
	slices.Sort(want)
	if !slices.Equal(got, want) {
		m.t.Errorf("the bucket has %v; the runs are %v", got, want)
	}
}
