package bridge

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/testbed/must"
)

// received is a message as an app reads it.
type received struct {
	Type, URL            string
	ID, Question, Socket int64
	Value                json.RawMessage
	Error                failure
	Protocols            []string
	Data                 []byte
}

// app uses one client. It receives only while a test waits for something.
type app struct {
	t              *testing.T
	library        *Library
	path           string
	handle, lastID int64
	// skipped has the messages that no test has waited for yet.
	skipped []received
}

// withApp runs a test in virtual time, with a client that is not open yet.
func withApp(t *testing.T, test func(*testing.T, *app)) {
	synctest.Test(t, func(t *testing.T) {
		test(t, (&app{t: t, library: &Library{}, path: filepath.Join(t.TempDir(), "ann.db")}).another())
	})
}

// another returns a new client for the same path.
func (a *app) another() *app {
	b := &app{t: a.t, library: a.library, path: a.path, handle: a.library.Create()}
	a.t.Cleanup(b.close)
	return b
}

func (a *app) close() {
	a.send(`{"call":"close"}`)
	a.next("closed")
}

const offline = `,"offline":true`

// options returns the arguments of open. Further fields overrule the others.
func (a *app) options(further string) string {
	return fmt.Sprintf(`"options":{"path":%q,"user":"ann","device":"phone","gateways":["https://g.example"]%s}`,
		a.path, further)
}

func (a *app) send(request string) (refusal failure) {
	if text := a.library.Send(a.handle, []byte(request)); text != nil {
		if err := json.Unmarshal(text, &refusal); err != nil {
			a.t.Fatal(err)
		}
	}
	return refusal
}

func (a *app) notice(call string, args map[string]any) {
	a.t.Helper()
	want(a.t, a.send(fmt.Sprintf(`{"call":%q,"args":%s}`, call, must.Get(json.Marshal(args)))), failure{})
}

func (a *app) try(call, args string) failure {
	a.lastID++
	return a.send(fmt.Sprintf(`{"id":%d,"call":%q,"args":{%s}}`, a.lastID, call, args))
}

func (a *app) start(call, args string) int64 {
	a.t.Helper()
	want(a.t, a.try(call, args), failure{})
	return a.lastID
}

func (a *app) await(wanted func(received) bool) received {
	a.t.Helper()
	if i := slices.IndexFunc(a.skipped, wanted); i >= 0 {
		m := a.skipped[i]
		a.skipped = slices.Delete(a.skipped, i, i+1)
		return m
	}
	for deadline := time.Now().Add(2 * time.Minute); ; {
		var m received
		text := a.library.Receive(a.handle, max(0, time.Until(deadline)))
		if json.Unmarshal(text, &m) != nil || m.Type == "closed" && !wanted(m) {
			a.t.Fatalf("the wanted message has not come, but %q", text)
		}
		if wanted(m) {
			return m
		}
		a.skipped = append(a.skipped, m)
	}
}

func (a *app) next(kind string) received {
	a.t.Helper()
	return a.await(func(m received) bool { return m.Type == kind })
}

// end returns the last message of a request.
func (a *app) end(id int64) received {
	a.t.Helper()
	return a.await(func(m received) bool { return m.ID == id && m.Type != "update" })
}

// shows waits for an update that contains a text.
func (a *app) shows(id int64, text string) {
	a.t.Helper()
	a.await(func(m received) bool { return m.ID == id && strings.Contains(string(m.Value), text) })
}

// do returns the result of a call, or the first value of an observation.
func (a *app) do(call, args string) string {
	a.t.Helper()
	id := a.start(call, args)
	m := a.await(func(m received) bool { return m.ID == id })
	want(a.t, m.Error, failure{})
	return string(m.Value)
}

func (a *app) fails(call, args, reason string) {
	a.t.Helper()
	if got := a.end(a.start(call, args)).Error; got.Reason != reason {
		a.t.Fatalf("%s {%s}: got %+v, want %s", call, args, got, reason)
	}
}

func want[T comparable](t *testing.T, got, wanted T) {
	t.Helper()
	if got != wanted {
		t.Fatalf("got %+v, want %+v", got, wanted)
	}
}
