package service_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	"tidemark/client"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/rpctest"
)

var (
	modelSeeds = flag.Int("archive.seeds", 0, "how many seeds the model of the archive runs; 0 goes by the depth")
	modelSeed  = flag.Uint64("archive.seed", 0, "the first seed; 0 goes by the depth")
	modelSteps = flag.Int("archive.steps", 100, "how many writes each seed has")
)

const (
	modelRound   = time.Second
	archiveAfter = 2 * time.Second
	// settling is long enough for what is old to be archived, and for housekeeping to finish its work.
	settling = archiveAfter + 3*modelRound
	// The callers are the first admin, and bob, who sees conversations only as their participant.
	admin, bob = "admin", "bob"
)

var readsListed = tidemark.Grant{Subject: bob, Verbs: tidemark.Reader.Verbs(), Scope: listed}

// side is one of the two clusters.
type side struct {
	*rpctest.Cluster
	// conns has, for each caller, a connection to each node.
	conns map[string][]*grpc.ClientConn
	// sdk is that of the admin.
	sdk *client.Client
	// feed is how far the change feed was compared.
	feed []byte
}

// model does the same to a cluster with an archive and to one without. Both are in one bubble, where a write takes no
// time. So their messages get the same server times, and the same digests.
type model struct {
	*rand.Rand
	t               *testing.T
	ctx             context.Context
	archived, plain *side
	bucket          *buckettest.Faulty
	// inStep says that each side is one node, and applies a write at the same log index as the other.
	inStep bool
	// appended, revised and imported are earlier requests, for retries.
	appended []*pb.AppendRequest
	revised  []*pb.ReviseRequest
	imported []*pb.ImportRequest
	ids      int
	// reading is set during reads, and coldReads counts their requests to the bucket.
	reading   atomic.Bool
	coldReads atomic.Int64
	// thaws counts those for the writes of clients, and answers the calls that have succeeded, by method.
	thaws   uint64
	answers map[string]int
}

func TestArchiveChangesNoAnswer(t *testing.T) {
	forModelSeeds(t, func(t *testing.T, seed uint64) { newModel(t, seed).run() })
}

func forModelSeeds(t *testing.T, test func(*testing.T, uint64)) {
	for i := range cmp.Or(uint64(*modelSeeds), depth.Seeds(2)) {
		seed := cmp.Or(*modelSeed, depth.Pick[uint64](2, 1)) + i // even seeds have a cache
		bubble.Subtest(t, fmt.Sprint("seed ", seed), func(t *testing.T) { test(t, seed) })
	}
}

// The model itself must not find a difference when a message comes of age while followers wait for a commit.
func TestModelComparesAgesAtOneMoment(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		m := newModel(t, 1)
		for i := range 10 {
			unary(m, admin, message("conv/aging", i), api.Append)
			time.Sleep(time.Second - time.Millisecond)
			unary(m, admin, message("unrelated", i), api.Append)
			m.dryRun(&pb.Policy{Prefix: "conv/", MaxAge: durationpb.New(time.Second)})
		}
		if m.answers["AppendRequest"] != 20 || m.answers["SetPolicyRequest"] != 10 {
			t.Errorf("both sides refused calls; these succeeded: %v", m.answers)
		}
	})
}

func newModel(t *testing.T, seed uint64) *model { return startModel(t, seed, false) }

func startModel(t *testing.T, seed uint64, inStep bool) *model {
	ctx, cancel := context.WithTimeout(t.Context(), 55*time.Minute)
	t.Cleanup(cancel)
	m := &model{Rand: rand.New(rand.NewPCG(seed, 0)), t: t, ctx: ctx, inStep: inStep, answers: map[string]int{}}
	m.bucket = buckettest.NewFaulty(buckettest.Memory())
	m.bucket.Observe(func(op buckettest.Op, _ string) {
		if op == buckettest.Get && m.reading.Load() {
			m.coldReads.Add(1)
		}
	})
	nodes, cache := 3, [...]int64{400 << 10, 1}[seed%2]
	if inStep {
		nodes, cache = 1, 1
	}
	m.archived = m.start(nodes, archive.Config{Bucket: m.bucket, Grace: 10 * time.Second, CacheBytes: cache})
	m.plain = m.start(1, archive.Config{})
	m.setPolicy(&pb.Policy{Prefix: "conv/"})
	return m
}

func (m *model) start(nodes int, cfg archive.Config) *side {
	t, network := m.t, client.WithDialOptions(bubble.DialOption(m.t))
	s := &side{conns: map[string][]*grpc.ClientConn{}}
	s.Cluster = rpctest.Start(t, nodes, rpctest.Options{
		Secure: true, Raft: calm, Round: modelRound, Archive: cfg, StoreCacheBytes: 32 << 20,
	})
	must(s.Certificates.FirstKey(m.ctx, s.Addresses(), network))(t)
	sdk := must(s.Certificates.AsAdmin.Client(s.Addresses(), network))(t)
	s.sdk = sdk
	t.Cleanup(func() { sdk.Close() })
	for _, grant := range []tidemark.Grant{
		readsListed,
		{Subject: bob, Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true},
	} {
		must(sdk.Access().Grant(m.ctx, grant))(t)
	}
	asBob := signin.Credentials{
		TLS:   must(pki.Files{CA: s.Certificates.Files().CA}.ClientConfig())(t),
		Token: must(sdk.Access().CreateKey(m.ctx, bob, bob, 0))(t).Key,
	}
	patient := []grpc.DialOption{
		grpc.WithDefaultCallOptions(grpc.WaitForReady(true)),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{BaseDelay: time.Second, MaxDelay: time.Second}, MinConnectTimeout: time.Minute,
		}),
	}
	for _, node := range s.Nodes() {
		s.conns[admin] = append(s.conns[admin], node.Dial(s.Certificates.AsAdmin, patient...))
		s.conns[bob] = append(s.conns[bob], node.Dial(asBob, patient...))
	}
	s.WaitApplied()
	return s
}

func (m *model) run() {
	for step := range *modelSteps {
		m.write()
		if step%8 == 7 {
			time.Sleep(pick(m, modelRound, settling, settling))
		}
		if step%50 == 30 {
			m.disturb()
		}
		m.reading.Store(true)
		for range 5 {
			m.read()
		}
		m.reading.Store(false)
	}
	time.Sleep(settling + 10*time.Second)
	m.compareAll()
	if audit := must(m.archived.sdk.Cluster().Audit(m.ctx, nil))(m.t); audit.Difference != nil {
		m.t.Errorf("the replicas differ: %+v", audit.Difference)
	}
	state := must(m.archived.Leader().Archive.Status())(m.t).State
	facts := fmt.Sprintf("%d runs of %d entries, %d cold reads, %d thaws for writes, %d objects collected", state.Runs,
		state.Entries, m.coldReads.Load(), m.thaws, len(m.bucket.Deleted()))
	m.t.Log(facts, m.answers)
	if state.Runs == 0 || m.coldReads.Load() < 50 || m.thaws == 0 || m.bucket.Deleted() == nil {
		m.t.Errorf("the archive was hardly used: %s", facts)
	}
	// Each node's store is checked as a whole when its cluster stops.
}

// disturb restarts a node of the cluster with the archive, mostly the leader.
func (m *model) disturb() {
	node := pick(m, m.archived.Leader(), m.archived.Leader(), m.archived.Followers()[0])
	pick(m, node.Stop, node.Crash)()
	m.archived.Leader()
	node.Start()
	m.archived.WaitReady()
	time.Sleep(settling)
}

// setPolicy sets a policy on both sides. On one of them it also archives.
func (m *model) setPolicy(policy *pb.Policy) { m.setArchiving(policy, archiveAfter, 2) }

func (m *model) setArchiving(policy *pb.Policy, after time.Duration, keepHot uint64) {
	archiving := proto.CloneOf(policy)
	archiving.ArchiveAfter, archiving.KeepHot = durationpb.New(after), keepHot
	for s, policy := range map[*side]*pb.Policy{m.plain: policy, m.archived: archiving} {
		api := pb.NewTimelineServiceClient(s.conns[admin][0])
		must(api.SetPolicy(m.ctx, &pb.SetPolicyRequest{Policy: policy}))(m.t)
	}
}

func pick[T any](m *model, among ...T) T { return among[m.IntN(len(among))] }

// asking gets an answer from one side.
type asking func(*side, pb.TimelineServiceClient) ([]proto.Message, error)

// same asks a node of each side at the same moment, and fails the test unless both answer the same. It returns the
// answer.
func (m *model) same(caller string, request proto.Message, ask asking) []proto.Message {
	m.t.Helper()
	var answers [2][]proto.Message
	var errs [2]error
	var calls [2]func()
	for i, s := range [...]*side{m.plain, m.archived} {
		api := pb.NewTimelineServiceClient(pick(m, s.conns[caller]...))
		calls[i] = func() { answers[i], errs[i] = ask(s, api) }
	}
	m.callBoth(calls[0], calls[1])
	withLocalIDs := userInboxes
	if m.inStep {
		withLocalIDs = nil
	}
	for _, answer := range slices.Concat(answers[:]...) {
		dropLocal(answer.ProtoReflect(), withLocalIDs)
	}
	name := string(proto.MessageName(request).Name())
	want, got := status.Convert(errs[0]), status.Convert(errs[1])
	if want.Message() != got.Message() || why(errs[0]) != why(errs[1]) {
		m.t.Fatalf("%s of %s: %.600v\nwithout an archive: %v\nwith one: %v", name, caller, request, errs[0], errs[1])
	}
	for i := range max(len(answers[0]), len(answers[1])) {
		if i >= min(len(answers[0]), len(answers[1])) {
			m.t.Fatalf("%s of %s: %.600v\nhas %d parts, and with an archive %d", name, caller, request, len(answers[0]),
				len(answers[1]))
		}
		if !proto.Equal(answers[0][i], answers[1][i]) {
			m.t.Fatalf("%s of %s: %.600v\n%s", name, caller, request, difference(answers[0][i], answers[1][i]))
		}
	}
	if errs[0] == nil {
		m.answers[name]++
	}
	return answers[0]
}

// callBoth makes the calls of the two sides. In step, the plain side first makes up for the thaws of the other.
func (m *model) callBoth(plain, archived func()) {
	if m.inStep {
		m.padLog(m.archived, m.plain.applied())
		archived()
		m.padLog(m.plain, m.archived.applied()-1)
		plain()
		return
	}
	var calls sync.WaitGroup
	calls.Go(plain)
	calls.Go(archived)
	calls.Wait()
}

func (s *side) applied() uint64 { return s.Leader().Store.Applied().Index }

func (m *model) padLog(s *side, index uint64) {
	for s.applied() < index {
		m.propose(s, fsm.Noop{}.Encode())
	}
}

func (m *model) propose(s *side, command []byte) any {
	return must(s.Leader().Raft.Propose(m.ctx, command))(m.t).Results[0]
}

// unary is same for a call with one reply, which is nil if both sides fail.
func unary[Request, Reply proto.Message](
	m *model, caller string, request Request,
	method func(pb.TimelineServiceClient, context.Context, Request, ...grpc.CallOption) (Reply, error),
) (reply Reply) {
	m.t.Helper()
	answer := m.same(caller, request, func(_ *side, api pb.TimelineServiceClient) ([]proto.Message, error) {
		reply, err := method(api, m.ctx, request)
		if err != nil {
			return nil, err
		}
		return []proto.Message{reply}, nil
	})
	if answer != nil {
		reply = answer[0].(Reply)
	}
	return reply
}

// localFields describe a cluster and its log, not the timelines.
var localFields = []protoreflect.Name{
	"position", "applied_index", "log_index", "staleness_millis", "history", "next_page_token", "replicas",
}

func dropLocal(m protoreflect.Message, withLocalIDs []string) {
	if page, ok := m.Interface().(*pb.TailMessages); ok && slices.Contains(withLocalIDs, page.Messages[0].Timeline) {
		page.PreviousDigest = nil
	}
	if message, ok := m.Interface().(*pb.Message); ok && slices.Contains(withLocalIDs, message.Timeline) {
		message.MessageId, message.Digest = "", nil
	}
	m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case slices.Contains(localFields, field.Name()):
			m.Clear(field)
		case field.Message() == nil || field.IsMap():
		case field.IsList():
			for i := range value.List().Len() {
				dropLocal(value.List().Get(i).Message(), withLocalIDs)
			}
		default:
			dropLocal(value.Message(), withLocalIDs)
		}
		return true
	})
}

// difference shows two answers where they begin to differ.
func difference(plain, archived proto.Message) string {
	a, b, at := fmt.Sprint(plain), fmt.Sprint(archived), 0
	for at < min(len(a), len(b)) && a[at] == b[at] {
		at++
	}
	at = max(at-300, 0)
	return fmt.Sprintf("without an archive: …%.800s\nwith one: …%.800s", a[at:], b[at:])
}
