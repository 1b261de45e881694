package hooks

import (
	"encoding/json"
	"flag"
	"net/http"
	"os"
	"slices"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

const level15Fixture = "testdata/level-15.json"

var writeLevel15 = flag.Bool("write-level-15", false, "write "+level15Fixture+" if it is missing")

// storedHook is what a hook has in the cluster: the attributes of its timeline, and the messages of its queues.
type storedHook struct {
	Attributes map[string]string
	Held       []storedEvent
}

type storedEvent struct {
	Timeline      tidemark.TimelineID
	ID            tidemark.MessageID
	Type, Payload string
}

func (w *world) sayLevel15() {
	w.say("conv/1", "alice", "bad")
	w.say("conv/1", "alice", "next")
	w.say("conv/2", "alice", "other")
}

// fillLevel15 leaves a paused stream, a held timeline, and the request to give its first event up.
func (w *world) fillLevel15() (s storedHook) {
	w.options.Events = []string{hook.TypeMessage, hook.TypeUndelivered}
	w.serve().stop()
	w.options.Events = []string{hook.TypeMessage}
	w.options.Prefix = "conv/"
	w.backend.failOnBad(http.StatusInternalServerError)
	server := w.serve()
	w.sayLevel15()
	w.blockedEvent(true)
	w.expect("gap selection_changed", "message conv/2 1 other")
	server.stop()
	must(Skip(w.ctx, w.Client, "test", nil))
	s.Attributes = must(w.Timeline(w.ctx, hook.TimelineOf("test"))).Attributes
	for head, err := range w.Timelines(w.ctx, hook.HeldPrefixOf("test")) {
		for m, err := range w.Messages(w.ctx, must(head, err).ID) {
			s.Held = append(s.Held, storedEvent{head.ID, must(m, err).ID, m.Type, string(m.Payload)})
		}
	}
	return s
}

func TestLevel15Fixture(t *testing.T) {
	if _, err := os.Stat(level15Fixture); os.IsNotExist(err) && *writeLevel15 {
		bubble.RunAlone(t, func(t *testing.T) {
			s := newWorld(t, 1, rpctest.Options{}).fillLevel15()
			check(os.WriteFile(level15Fixture, must(json.MarshalIndent(s, "", " ")), 0o644))
		})
	}
	bubble.Run(t, func(t *testing.T) {
		var s storedHook
		check(json.Unmarshal(must(os.ReadFile(level15Fixture)), &s))
		w := newWorld(t, 1, rpctest.Options{})
		w.sayLevel15()
		for _, e := range s.Held {
			must(w.Append(w.ctx, client.Draft{Timeline: e.Timeline, ID: e.ID, Type: e.Type, Payload: []byte(e.Payload)}))
		}
		head := must(w.UpdateTimeline(w.ctx, "hooks/test", s.Attributes))
		state := must(hook.StateOf(&head))
		if again := string(must(state.Encode())); again != s.Attributes["state"] {
			t.Errorf("the state was\n%s\nand is now\n%s", s.Attributes["state"], again)
		}
		if state.Held != 1 || len(state.Blocked) != 1 || state.Blocked[0].Timeline != "conv/1" ||
			!state.Paused[hook.StreamUndelivered].Narrowed ||
			!slices.Equal(state.Streams[hook.StreamChanges].Types, []string{hook.TypeMessage}) {
			t.Errorf("the state is %+v", state)
		}

		// The positions are those of another cluster. Without them the hook begins now, so only the queue has events.
		must(w.UpdateTimeline(w.ctx, "hooks/test", nil, hook.StateAttribute))
		w.backend.failOnBad(http.StatusInternalServerError)
		w.serve()
		w.say("conv/1", "alice", "new")
		w.expect("message conv/1 2 next", "message conv/1 3 new")
		if status := w.status(); status.Held != 0 || status.Refused != 1 {
			t.Errorf("the status is %+v", status)
		}
	})
}
