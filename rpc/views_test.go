package rpc_test

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
	"tidemark/internal/planted"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/rpctest"
)

const (
	viewGroup, viewChannel, viewDirect, viewDeleted = "conv/1", "conv/2", "conv/direct", "conv/group"
	// viewOutsider joins nothing.
	viewOutsider = "eve"
)

var (
	viewUsers         = []string{"ann", "cy", "di", viewOutsider}
	viewConversations = []string{viewGroup, viewChannel, viewDirect, viewDeleted}
)

// viewCluster has the callers admin and frontend, and the users.
type viewCluster struct {
	*secureCluster
	conns map[string]*grpc.ClientConn
}

// startViewCluster grants the sets frontend and user. The callers use a follower, if there is one.
func startViewCluster(t *testing.T, nodes int) viewCluster {
	const reads = tidemark.VerbRead | tidemark.VerbTail
	c := viewCluster{startSecureWith(t, nodes, rpctest.Options{}), map[string]*grpc.ClientConn{}}
	door := append(c.Followers(), c.Leader())[0]
	c.conns["admin"] = door.Dial(c.Certificates.AsAdmin)
	c.conns["frontend"] = door.Dial(c.signIn("frontend",
		tidemark.Grant{
			Verbs: reads | tidemark.VerbAppend | tidemark.VerbRevise | tidemark.VerbAckAny, Scope: "conv/", AsUser: true,
		},
		tidemark.Grant{Verbs: tidemark.VerbAppendAs | tidemark.VerbRecipients, Scope: "conv/"},
		tidemark.Grant{Verbs: reads | tidemark.VerbAckAny, Scope: "inbox/"}))
	for _, user := range viewUsers {
		c.conns[user] = door.Dial(c.signIn(tidemark.Principal(user),
			tidemark.Grant{Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true},
			tidemark.Grant{Verbs: reads | tidemark.VerbAck, Scope: "inbox/{sub}"},
			tidemark.Grant{Verbs: reads | tidemark.VerbAck | tidemark.VerbAppend, Scope: "settings/{sub}", Exact: true}))
	}
	return c
}

// viewHistory makes one history in twin clusters. In direct the users write by their tokens, and in served the
// frontend writes for them.
type viewHistory struct {
	*rand.Rand
	t              *testing.T
	methods        map[string]protoreflect.MethodDescriptor
	direct, served viewCluster
	step           int
	// joined has the pairs of a conversation and a user who has ever joined it. It is false after a deletion.
	joined map[[2]string]bool
	// allowed and refused have the methods that a user's token has got that outcome from.
	allowed, refused map[string]bool
	// endTails compare the tails that have lasted through the later steps.
	endTails []func()
	// differences has the first one of each kind.
	differences map[string]string
}

// viewChoice is what the words of a viewCall stand for.
type viewChoice struct {
	user, name, conv string
	words            []string
}

func (c viewChoice) fill(request string) string {
	return strings.NewReplacer(c.words...).Replace(request)
}

// anonymous returns the request without the names of its user.
func (c viewChoice) anonymous(request string) string {
	return c.fill(strings.NewReplacer("NAME64", "", "NAME", "", "USER", "").Replace(request))
}

func oneOf[T any](h *viewHistory, choices ...T) T { return choices[h.IntN(len(choices))] }

func (h *viewHistory) choose() viewChoice {
	h.step++
	c := viewChoice{user: oneOf(h, viewUsers...)}
	c.name = c.user + oneOf(h, "", "#phone")
	n := h.IntN(len(viewConversations))
	c.conv = viewConversations[n]
	store, id := h.direct.Leader().Store, tidemark.TimelineID(c.conv)
	head, _ := store.Head(id)
	seq := max(1, int(head.Last)-h.IntN(oneOf(h, 3, int(head.Last)+1)))
	own, old := seq, "none"
	for at := head.First; at > 0 && at <= head.Last; at++ {
		m, _, err := store.Get(id, at)
		if m := must(m, err)(h.t); m.Revises == nil && tidemark.UserOf(m.Sender) == c.user {
			own = int(at)
		}
		if int(at) == seq {
			old = string(m.ID)
		}
	}
	message, encode := fmt.Sprint("m", h.step), func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }
	c.words = []string{
		"NAME64", encode(c.name), "CONV64", encode(c.conv), "NEW64", encode(message),
		"CONV2", viewConversations[(n+1)%len(viewConversations)], "CONV", c.conv,
		"USER", c.user, "NAME", c.name, "INBOX", "inbox/" + c.user, "OTHER", oneOf(h, viewUsers...),
		"SEQ", fmt.Sprint(seq), "OWN", fmt.Sprint(own), "NEW", message, "OLD", old,
	}
	return c
}

func (h *viewHistory) call(c viewCluster, caller, method, request string) viewAnswer {
	h.t.Helper()
	return beginCall(h.t, c.conns[caller], h.methods[method], request)()
}

// differ notes a difference. The kind is a viewCall or a rule, so that one fault is reported once.
func (h *viewHistory) differ(kind any, format string, args ...any) {
	if key := fmt.Sprint(kind); h.differences[key] == "" {
		h.differences[key] = fmt.Sprintf("step %d: ", h.step) + fmt.Sprintf(format, args...)
	}
}

// same compares the answer that a caller has got with the one that it must get.
func (h *viewHistory) same(
	who string, call viewCall, c viewChoice, got, want viewAnswer, omits func(protoreflect.FieldDescriptor) bool,
) bool {
	a, b := got.text(omits), want.text(omits)
	if a == b {
		return true
	}
	common := 0
	for common < min(len(a), len(b)) && a[common] == b[common] {
		common++
	}
	from := max(0, common-120)
	h.differ([]any{who, call}, "%s calls %s %s\n got %.400s %v\nwant %.400s %v",
		who, call.method, c.fill(call.request), a[from:], cmp.Or[any](got.err, ""), b[from:], cmp.Or[any](want.err, ""))
	return false
}

// twice makes a write in both clusters, and returns its answer. ok is false if they have parted.
func (h *viewHistory) twice(inDirect, inServed string, call viewCall, c viewChoice) (_ viewAnswer, ok bool) {
	time.Sleep(time.Millisecond) // of virtual time: both clusters then order conversations in the same way
	want := h.call(h.direct, inDirect, call.method, c.fill(call.request))
	got := h.call(h.served, inServed, call.method, c.fill(call.request))
	return want, h.same(inServed, call, c, got, want, ofTheCluster)
}

func (h *viewHistory) count(call viewCall, a viewAnswer) {
	if a.refuses(refusedCall) {
		h.refused[call.method] = true
	} else if a.err == nil {
		h.allowed[call.method] = true
	}
}

// read compares the callers that name a user with the user's token.
func (h *viewHistory) read(call viewCall) {
	c := h.choose()
	request := c.fill(call.request)
	h.catchUp(call)
	want := h.call(h.served, c.user, call.method, request)
	h.count(call, want)
	h.same("the frontend", call, c, h.call(h.served, "frontend", call.method, request), want, ofTheMoment)
	h.same("after the frontend's writes, the user", call, c, want, h.call(h.direct, c.user, call.method, request), ofTheCluster)
	// An admin keeps its rights in inboxes, and in a second conversation, and Can tells of its own grants.
	if !strings.Contains(call.request, `"reader": "NAME"`) || call.method == "Can" ||
		strings.Contains(call.request, "inbox/") || strings.Contains(call.request, "CONV2") {
		return
	}
	got := h.call(h.served, "admin", call.method, request)
	switch lasting, ever := h.joined[[2]string{c.conv, c.user}]; {
	case lasting || !strings.Contains(call.request, "CONV"):
		h.same("the admin", call, c, got, want, ofTheMoment)
	case !ever && (call.method == "Get" || call.method == "Tail" || call.method == "Read"):
		whole := h.call(h.served, "admin", call.method, c.anonymous(call.request))
		h.same("for a reader that never took part, the admin", call, c, got, whole, ofTheMoment)
	}
}

// catchUp has the follower apply all writes before a tail begins. The other reads wait for that by themselves.
func (h *viewHistory) catchUp(call viewCall) {
	if call.method == "Tail" {
		h.call(h.served, "admin", "GetTimeline", `{"timeline": "`+viewGroup+`"}`)
	}
}

// settle gives a conversation its settings, and creates it if it does not exist.
func (h *viewHistory) settle(conv string) {
	settings := map[string]string{
		viewGroup:   `"messenger": true, "collapsed_threads": true`,
		viewChannel: `"fan_out": false, "private_read_marks": true, "readers_react": true`,
		viewDirect:  `"messenger": true, "direct": true`,
		viewDeleted: `"messenger": true`,
	}[conv]
	request := `{"timeline": "` + conv + `", "add": [{"user": "ann"}, {"user": "cy"}], ` + settings + `}`
	if a, _ := h.twice("admin", "frontend", viewCall{"SetParticipants", request}, viewChoice{}); a.err != nil {
		h.t.Fatal(request, a.err)
	}
	h.joined[[2]string{conv, "ann"}], h.joined[[2]string{conv, "cy"}] = true, true
}

// happen makes an event that is no call of the frontend for a user.
func (h *viewHistory) happen() (ok bool) {
	c := h.choose()
	switch n := h.IntN(20); {
	case n < 6 && c.user != viewOutsider:
		join := fmt.Sprintf(`{"timeline": "CONV", "add": [{"user": "USER", "role": %d%s}]}`, oneOf(h, 1, 2, 2, 3),
			oneOf(h, "", "", `, "first_seq_id": 1`, `, "first_seq_id": SEQ, "mark_read": true`))
		a, ok := h.twice("admin", "frontend", viewCall{"SetParticipants", join}, c)
		if a.err == nil {
			h.joined[[2]string{c.conv, c.user}] = true
		}
		return ok
	case n == 6 || n == 7:
		_, ok = h.twice("admin", "frontend", viewCall{"SetParticipants", `{"timeline": "CONV", "remove": ["USER"]}`}, c)
	case n == 8:
		request := `{"user": "USER", "` + oneOf(h, "block", "unblock") + `": ["OTHER"]}`
		_, ok = h.twice(c.user, c.user, viewCall{"UpdateBlocks", request}, c)
	case n == 9:
		h.follow(c)
		return true
	default:
		request := `{"timeline": "CONV", "sender": "system", "message_id": "NEW", ` + secretText + `}`
		_, ok = h.twice("admin", "admin", viewCall{"Append", request}, c)
	}
	return ok
}

// follow opens two tails that last through the rest of the history, or until the user is removed.
func (h *viewHistory) follow(c viewChoice) {
	call := viewCall{"Tail", `{"subscribe": [{"timeline": "CONV", "reader": "NAME", "newest": true}]}`}
	h.catchUp(call)
	ofUser := beginCall(h.t, h.served.conns[c.user], h.methods["Tail"], c.fill(call.request))
	ofFrontend := beginCall(h.t, h.served.conns["frontend"], h.methods["Tail"], c.fill(call.request))
	time.Sleep(tailPause) // both have begun before the next write
	h.endTails = append(h.endTails, func() { h.same("for long, the frontend", call, c, ofFrontend(), ofUser(), ofTheMoment) })
}

// run returns false if the twins have parted.
func (h *viewHistory) run(steps int) bool {
	const readsPerStep = 3
	for _, conv := range viewConversations {
		h.settle(conv)
	}
	for step := range steps {
		switch step {
		case steps / 2:
			h.twice("admin", "admin", viewCall{"DeleteTimeline", `{"timeline": "` + viewDeleted + `"}`}, viewChoice{})
			for _, user := range viewUsers {
				if pair := [2]string{viewDeleted, user}; h.joined[pair] {
					h.joined[pair] = false
				}
			}
			for _, call := range viewReads {
				for range depth.Pick(2, 8) {
					h.read(call)
				}
			}
		case steps/2 + len(viewWrites):
			h.settle(viewDeleted)
		}
		c, call := h.choose(), viewWrites[step%len(viewWrites)]
		a, ok := h.twice(c.user, "frontend", call, c)
		if h.count(call, a); !ok || !h.happen() {
			return false
		}
		for n := range readsPerStep {
			h.read(viewReads[(step*readsPerStep+n)%len(viewReads)])
		}
	}
	return true
}

// nameNobody checks the frontend's own rights. The requests of callRules reach all calls, and name no user of this test.
func (h *viewHistory) nameNobody() {
	for _, call := range slices.Concat(viewReads, viewWrites) {
		// The other requests name an inbox, ask for no content, or are invalid without a user.
		mustRefuse := strings.Contains(call.request, "CONV") && !strings.Contains(call.request, "without_content") &&
			call.method != "Can"
		for range depth.Pick(4, 16) {
			request := h.choose().anonymous(call.request)
			if strings.Contains(request, "inbox/") && !mustRefuse {
				break
			}
			a := h.call(h.served, "frontend", call.method, request)
			if a.hasContent() || (mustRefuse && !a.refuses(refusedCall) && !a.refuses("INVALID_ARGUMENT")) {
				h.differ(call.method, "naming nobody, the frontend calls %s %s: %.400s", call.method, request, a.text(ofTheMoment))
			}
		}
	}
	own := strings.NewReplacer("ME", "frontend", "DOOR", h.served.Leader().ID, "SEEN", "")
	for _, rule := range callRules {
		if a := h.call(h.served, "frontend", rule.method, own.Replace(rule.request)); a.hasContent() {
			h.differ(rule.method, "the frontend gets content from %s %s: %.400s", rule.method, rule.request, a.text(ofTheMoment))
		}
	}
	for _, call := range []viewCall{
		{"GetTimeline", `{"timeline": "conv/1"}`}, {"ListTimelines", `{"prefix": "conv/"}`},
		{"ListCursors", `{"timeline": "conv/1"}`}, {"ListParticipants", `{"timeline": "conv/1"}`},
		{"Verify", `{"timeline": "conv/1", "points": [{"seq_id": 1, "digest": "AAAAAAAAAAAAAAAAAAAAAQ=="}]}`},
	} {
		got, want := h.call(h.served, "frontend", call.method, call.request), h.call(h.served, "admin", call.method, call.request)
		h.same("naming nobody, the frontend", call, viewChoice{}, got, want, ofTheMoment)
	}
}

// usePlainTimelines checks that the frontend's grants are ordinary ones in timelines that never had participants.
func (h *viewHistory) usePlainTimelines() {
	for i, call := range slices.Concat(viewWrites, viewWrites, viewReads) {
		if !strings.Contains(call.request, "CONV") || call.method == "Can" {
			continue
		}
		c := h.choose()
		c.words = append([]string{
			"CONV64", base64.StdEncoding.EncodeToString([]byte("conv/plain")), "CONV2", "conv/plain2", "CONV", "conv/plain",
			"SEQ", fmt.Sprint(1 + i%3), "OWN", "2",
		}, c.words...)
		if i%2 == 1 && call.method != "Revise" {
			call.request = strings.ReplaceAll(call.request, `"NAME"`, `""`)
		}
		h.twice("admin", "frontend", call, c)
	}
}

// With a planted bug of the frontend's view, this test must find a difference.
func TestAFrontendGetsTheViewOfItsUser(t *testing.T) {
	for seed := range depth.Seeds(20) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			bubble.Run(t, func(t *testing.T) {
				h := &viewHistory{
					Rand: rand.New(rand.NewPCG(seed, 22)), t: t, methods: apiMethods(),
					direct: startViewCluster(t, 1), served: startViewCluster(t, 3), joined: map[[2]string]bool{},
					allowed: map[string]bool{}, refused: map[string]bool{}, differences: map[string]string{},
				}
				whole := h.run(depth.Pick(5, 10) * len(viewWrites))
				h.catchUp(viewCall{method: "Tail"})
				for _, end := range h.endTails {
					end()
				}
				if whole {
					h.usePlainTimelines()
					h.nameNobody()
					h.wantBothOutcomes()
				}
				h.report()
			})
		})
	}
}

// wantBothOutcomes fails if the history has compared only refusals of a call, or none of those that a call can have.
func (h *viewHistory) wantBothOutcomes() {
	for _, call := range slices.Concat(viewReads, viewWrites) {
		if !h.allowed[call.method] {
			h.t.Errorf("no %s has succeeded", call.method)
		}
	}
	for _, method := range strings.Fields("Read Get Sync Tail CountTags Explain Append AppendBatch Revise Ack Signal") {
		if !h.refused[method] {
			h.t.Errorf("no %s was refused", method)
		}
	}
}

func (h *viewHistory) report() {
	report := h.t.Error
	if slices.ContainsFunc(planted.OfViews(), planted.Is) {
		if report = h.t.Log; len(h.differences) == 0 {
			h.t.Error("no answer shows the planted bug")
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(h.differences)) {
		report(h.differences[kind])
	}
}

func TestAFrontendGetsEachUsersInboxInOneCall(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startViewCluster(t, 1)
		c.join("conv/1", "ann", "cy")
		request := `{"users": [{"user": "ann", "timelines": ["inbox/ann"]}, {"user": "cy", "timelines": ["inbox/cy"]}]}`
		method := apiMethods()["GetUnread"]
		got, want := beginCall(t, c.conns["frontend"], method, request)(), beginCall(t, c.conns["admin"], method, request)()
		if got.text(ofTheMoment) != want.text(ofTheMoment) || got.err != nil {
			t.Errorf("got %s, want %s", got.text(ofTheMoment), want.text(ofTheMoment))
		}
	})
}

func TestAReaderGetsItsUsersViewWithoutSecurity(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		conn, methods := rpctest.Start(t, 1, rpctest.Options{}).Leader().Conn(), apiMethods()
		do := func(method, request string) { must(firstAnswer(t, conn, methods[method], request))(t) }
		do("SetParticipants", `{"timeline": "conv/1", "add": [{"user": "ann"}, {"user": "cy"}]}`)
		do("Append", `{"timeline": "conv/1", "message_id": "1", `+secretText+`}`)
		do("SetParticipants", `{"timeline": "conv/1", "add": [{"user": "di"}], "remove": ["cy"]}`)
		for _, call := range []viewCall{
			{"Read", `{"timeline": "conv/1", "reader": "NAME", "from_seq_id": 1}`},
			{"Get", `{"timeline": "conv/1", "reader": "NAME", "seq_id": 1}`},
			{"Sync", `{"reader": "NAME", "have": [{"timeline": "conv/1"}]}`},
			{"Tail", `{"subscribe": [{"timeline": "conv/1", "reader": "NAME", "after_seq_id": 0}]}`},
		} {
			for reader, sees := range map[string]bool{"ann#phone": true, "cy#phone": false, "di#phone": false, "job": true} {
				a := beginCall(t, conn, methods[call.method], strings.ReplaceAll(call.request, "NAME", reader))()
				if a.hasContent() != sees {
					t.Errorf("%s of %s: %s", call.method, reader, a.text(ofTheMoment))
				}
			}
		}
	})
}
