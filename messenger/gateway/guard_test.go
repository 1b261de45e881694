package gateway

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

const (
	appendCall = "POST " + pb.TimelineService_Append_FullMethodName
	editFrame  = `"revise": {"timeline": "conv/1", "seq_id": 1, "sender": "alice#d", "message_id": "e", ` +
		`"content": {"payload": "aGk=", "attributes": {"tidemark.tags": "@bob\nlink"}}}`
)

func TestTheBackendDecides(t *testing.T) { bubble.Run(t, testTheBackendDecides) }
func testTheBackendDecides(t *testing.T) {
	w, m := newWorld(t, 1, rpctest.Options{}), newModerator(t)
	s := w.gateway(m.guards)
	d := s.connect(`"user": "alice", "device": "d"`)
	d.say("m1", "hello", "")
	p := d.say("m2", "\xffspam", "REFUSED").GetProblem()
	if p.GetStatus() != 403 || p.GetDetail() != spamReason || p.RetryAfterMillis != nil ||
		p.GetMetadata()["timeline"] != "conv/1" || p.GetMetadata()["message_id"] != "m2" {
		t.Errorf("got %v", p)
	}
	d.ask(editFrame)
	s.want(201, "POST /v1/push", `{"users": ["bob"], "sender": "shop", "message_id": "p", "attributes": {"a": "b"}}`)
	// Neither a recall nor what is beyond the limits reaches the backend.
	d.say("m3", strings.Repeat("x", tidemark.MaxPayloadBytes+1), "INVALID_ARGUMENT")
	recall := d.ask(`"revise": {"timeline": "conv/1", "seq_id": 1, "message_id": "r", "redact": true}`)
	const ofAlice = `"user":"alice","timeline":"conv/1",`
	want := []string{
		`{"type":"append",` + ofAlice + `"message":{"message_id":"m1","sender":"alice#d","type":"","body":"hello"}}`,
		`{"type":"append",` + ofAlice +
			`"message":{"message_id":"m2","sender":"alice#d","type":"","body":"�spam","payload":"/3NwYW0="}}`,
		`{"type":"edit",` + ofAlice +
			`"revises_seq_id":"1","message":{"message_id":"e","sender":"alice#d","type":"","body":"hi",` +
			`"attributes":{"tidemark.tags":"@bob\nlink"},"tags":["@bob","link"]}}`,
		`{"type":"append","user":"shop","timeline":"push","inboxes":["inbox/bob"],` +
			`"message":{"message_id":"p","sender":"shop","type":"","body":"","attributes":{"a":"b"}}}`,
	}
	if got := m.questions(); !slices.Equal(got, want) || recall.GetRevise().GetRevision() != 2 {
		t.Errorf("the recall got %v, and the backend\n%s", recall, strings.Join(got, "\n"))
	}
	for answer, want := range map[string]string{
		`{"allow": false}`: "the message was refused",
		`{"allow": false, "reason": "x` + strings.Repeat("é", 600) + `"}`: "x" + strings.Repeat("é", 511),
	} {
		m.answerWith(answering(200, answer))
		if got := d.say("m4", "hello", "REFUSED").GetProblem().GetDetail(); got != want {
			t.Errorf("the reason is %q, want %q", got, want)
		}
	}
}

func TestABackendThatFails(t *testing.T) { bubble.Run(t, testABackendThatFails) }
func testABackendThatFails(t *testing.T) {
	const allow, unavailable = `{"allow": true}`, "CHECK_UNAVAILABLE"
	w, m := newWorld(t, 1, rpctest.Options{}), newModerator(t)
	strict := w.gateway(m.guards)
	lenient := w.gateway(func(o *Options) {
		m.guards(o)
		o.Name, o.BeforeAppend.AllowUnanswered = "lenient", true
	})
	stalling := func(w http.ResponseWriter, r *http.Request) {
		must.Get(0, http.NewResponseController(w).Flush())
		hanging(w, r)
	}
	for i, c := range []struct {
		answer          http.HandlerFunc
		strict, lenient string
	}{
		{hanging, unavailable, ""},
		{stalling, unavailable, ""},
		{func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, unavailable, ""},
		{answering(500, allow), unavailable, ""},
		{answering(429, allow), unavailable, ""},
		{answering(307, allow), unavailable, unavailable},
		{answering(401, allow), unavailable, unavailable},
		{answering(200, ""), unavailable, unavailable},
		{answering(200, `{"allowed": true}`), unavailable, unavailable},
		{answering(200, allow+strings.Repeat(" ", maxVerdictBytes)), unavailable, unavailable},
		{answering(413, ""), "REFUSED", "REFUSED"},
	} {
		m.answerWith(c.answer)
		d := strict.connect(`"user": "alice", "device": "d"`)
		began := time.Now()
		p := d.say(fmt.Sprint(i), "strict", c.strict).GetProblem()
		if (p.GetRetryAfterMillis() >= 1000) != (c.strict == unavailable) || time.Since(began) > 3*time.Second {
			t.Errorf("case %d: %v after %v", i, p, time.Since(began))
		}
		lenient.connect(`"user": "bob", "device": "d"`).say(fmt.Sprint(i), "lenient", c.lenient)
	}
	// A deadline of the caller is no failure of the backend.
	m.answerWith(hanging)
	lenient.want(503, appendCall, draftJSON("hurry", "spam"), "Connect-Timeout-Ms: 100")
	w.wantTexts("conv/1", slices.Repeat([]string{"lenient"}, 5)...)
	got := []int{strict.checked(checkFailed), lenient.checked(checkFailed), lenient.checked(checkSkipped)}
	if !slices.Equal(got, []int{10, 5, 5}) {
		t.Errorf("the counts are %v", got)
	}
}

func TestARetryOfWhatIsStoredIsNotRefused(t *testing.T) { bubble.Run(t, testARetryIsNotRefused) }
func testARetryIsNotRefused(t *testing.T) {
	w, m := newWorld(t, 1, rpctest.Options{Secure: true}), newModerator(t)
	// She may not read what she has written.
	w.grant(tidemark.Grant{Subject: "alice", Verbs: tidemark.VerbAppend | tidemark.VerbRevise, Scope: "conv/"})
	s := w.gateway(func(o *Options) {
		m.guards(o)
		o.AppendRate, o.AppendBurst = 0.01, 8
	})
	token := w.key("a", "alice", 0)
	d := s.connect(`"token": %q, "device": "d"`, token)
	d.say("m1", "hello", "")
	d.ask(editFrame)
	for _, answer := range []http.HandlerFunc{answering(200, `{"allow": false}`), hanging, nil} { // last, the rate
		m.answerWith(answer)
		if f := d.say("m1", "hello", ""); !f.GetAppend().GetDuplicate() {
			t.Errorf("got %v", f)
		}
		if f := d.ask(editFrame); !f.GetRevise().GetDuplicate() {
			t.Errorf("got %v", f)
		}
		d.say("m1", "other text", "MESSAGE_ID_CONFLICT")
	}
	if n := countOf(s.metrics.rateLimited); n != 3 {
		t.Errorf("%d were beyond the rate", n)
	}
	// The answer does not tell another user that the id exists.
	m.answerWith(answering(200, `{"allow": false}`))
	s.connect(`"token": %q, "device": "d"`, w.key("b", "bob", 0)).say("m1", "hello", "REFUSED")
}

func TestTheUserIsThatOfTheToken(t *testing.T) { bubble.Run(t, testTheUserIsThatOfTheToken) }
func testTheUserIsThatOfTheToken(t *testing.T) {
	w, m := secureWorld(t, 1), newModerator(t)
	s := w.gateway(func(o *Options) {
		m.guards(o)
		o.AppendRate, o.AppendBurst, o.UncheckedUsers = 0.01, 1, []string{"shop"}
	})
	as := func(name string, user tidemark.Principal) string {
		return "Authorization: Bearer " + w.key(name, user, 0)
	}
	s.want(401, appendCall, draftJSON("m1", "hello"), "Authorization: Bearer wrong")
	s.want(403, appendCall, draftJSON("m1", "hello"), as("b", "bob"))
	if asked := m.questions(); len(asked) != 1 || !strings.Contains(asked[0], `"user":"bob"`) {
		t.Errorf("the backend got %s", asked)
	}
	s.want(200, appendCall, draftJSON("m1", "hello"), as("a1", "alice"))
	s.want(429, appendCall, draftJSON("m2", "again"), as("a2", "alice"))
	shop := as("s", "shop")
	for _, id := range []string{"s1", "s2"} {
		s.want(200, appendCall, strings.Replace(draftJSON(id, "spam"), "alice#d", "shop", 1), shop)
	}
	w.wantTexts("conv/1", "hello", "spam", "spam")
}

func TestTheRateOfAUser(t *testing.T) { bubble.Run(t, testTheRateOfAUser) }
func testTheRateOfAUser(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	s := w.gateway(func(o *Options) { o.AppendRate, o.AppendBurst = 0.5, 2 })
	phone, laptop := s.connect(`"user": "alice", "device": "d"`), s.connect(`"user": "alice", "device": "e"`)
	phone.say("m1", "1", "")
	laptop.say("m2", "2", "")
	p := phone.say("m3", "3", "RATE_LIMITED").GetProblem()
	if wait := p.GetRetryAfterMillis(); p.GetStatus() != 429 || wait < 1500 || wait > 2000 {
		t.Errorf("got %v", p)
	}
	s.connect(`"user": "bob", "device": "d"`).say("b", "bob", "")
	time.Sleep(time.Duration(p.GetRetryAfterMillis()) * time.Millisecond)
	phone.say("m3", "3", "")
	laptop.say("m4", "4", "RATE_LIMITED")
	three := fmt.Sprintf(`{"items": [%s, %[1]s, %[1]s]}`, draftJSON("m5", "5"))
	s.want(400, "POST "+pb.TimelineService_AppendBatch_FullMethodName, three)
	w.wantTexts("conv/1", "1", "2", "bob", "3")
}

func TestMessagesOfASessionKeepTheirOrder(t *testing.T) { bubble.Run(t, testMessagesKeepTheirOrder) }
func testMessagesKeepTheirOrder(t *testing.T) {
	w, m := newWorld(t, 1, rpctest.Options{}), newModerator(t)
	d := w.gateway(m.guards).connect(`"user": "alice", "device": "d"`)
	// The backend fails once, and is slow once.
	m.answerWith(func(w http.ResponseWriter, r *http.Request) {
		switch len(m.questions()) {
		case 1:
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		case 2:
			time.Sleep(time.Second)
		}
		answering(200, `{"allow": true}`)(w, r)
	})
	all := []string{"1", "2", "3"}
	for round := 0; round < 2; round++ {
		for _, text := range all {
			d.send(`"append": %s`, draftJSON(text, text))
		}
		var wait uint32
		for range all {
			wait = max(wait, d.next().GetProblem().GetRetryAfterMillis())
		}
		time.Sleep(time.Duration(wait) * time.Millisecond)
	}
	w.wantTexts("conv/1", all...)
}

func TestIdleUsersAreForgotten(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		rates := newAppendRates(1, 1000)
		rates.take("busy", 1000)
		for n := range 20 * minSweep {
			rates.take(fmt.Sprint(n), 1)
			time.Sleep(10 * time.Millisecond)
		}
		if wait := rates.take("busy", 1000); len(rates.buckets) > minSweep || wait == 0 {
			t.Errorf("%d buckets are left, and the busy user waits %v", len(rates.buckets), wait)
		}
	})
}
