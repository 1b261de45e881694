package rpc_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
)

// hiddenHistoryProbes are the ways to ask for a message besides its SeqId. Each is answered, or finds no message.
var hiddenHistoryProbes = []struct{ method, request string }{
	{"Get", `{"timeline": "conv/1", "message_id": "secret-id"}`},
	{"Explain", `{"timeline": "conv/1", "message_id": "secret-id"}`},
	{"Explain", `{"timeline": "conv/1", "seq_id": 3}`},
	{"GetTimeline", `{"timeline": "conv/1"}`},
	{"ListTimelines", `{"order": "TIMELINE_ORDER_BYTES"}`},
	{"ListCursors", `{"reader": "bob", "with_previews": true}`},
	{"ListCursors", `{"reader": "bob", "with_previews": true, "timelines": ["conv/1"]}`},
	{"Sync", `{"reader": "bob"}`},
	{"Sync", `{"reader": "bob#new", "have": [{"timeline": "conv/1"}]}`},
	{"Tail", `{"subscribe": [{"timeline": "conv/1", "after_seq_id": 0}]}`},
	{"Append", `{"timeline": "conv/1", "message_id": "secret-id", "sender": "bob"}`},
	{"Revise", `{"timeline": "conv/1", "seq_id": 1, "message_id": "r", "sender": "bob", "redact": true}`},
}

// Bob moves his floor back first: that is his own to move, and must not be what hides the history.
func TestHiddenHistoryStaysHidden(t *testing.T) { bubble.Run(t, testHiddenHistoryStaysHidden) }
func testHiddenHistoryStaysHidden(t *testing.T) {
	c, ctx := startMessenger(t), within(t)
	secret := client.Draft{
		Timeline: "conv/1", ID: "secret-id", Sender: "secret-sender", Type: "secret-type",
		Attributes: map[string]string{"secret": "secret"},
	}
	first := must(c.admin.Append(ctx, secret))(t)
	c.join("conv/1", "bob")
	c.join("conv/2", "alice")
	must(c.admin.Append(ctx, client.Draft{Timeline: "conv/1"}.Silently(), client.FanOut()))(t)
	must(c.admin.Revise(ctx, "conv/1", 1, client.Content{Type: "secret-edit"}))(t)
	credentials := c.signIn("bob")
	bob, conn, methods := c.client(credentials), c.Leader().Dial(credentials), apiMethods()
	if answer := invoke(t, conn, methods["Ack"],
		`{"reader": "bob", "rewind": true, "items": [{"timeline": "conv/1", "floor_seq_id": 0}]}`); answer[0] != '{' {
		t.Fatal(answer)
	}
	for _, probe := range hiddenHistoryProbes {
		answer := invoke(t, conn, methods[probe.method], probe.request)
		isRefusal := answer == "PERMISSION_DENIED" || answer == "INVALID_ARGUMENT"
		if isRefusal || strings.Contains(answer, "secret") || strings.Contains(answer, "conv/2") {
			t.Errorf("%s %s: %s", probe.method, probe.request, answer)
		}
	}
	for name, options := range map[string][]client.ReadOption{
		"by time":  {client.FromTime(first.ServerTime)},
		"backward": {client.From(3), client.Backward()},
		"before":   {client.Before(3)},
		"as bob":   {client.As("bob"), client.AckPrevious("bob", 2, 2)},
	} {
		page := must(bob.Read(ctx, "conv/1", options...))(t)
		if text := fmt.Sprintf("%+v", page.Messages); len(page.Messages) == 0 || strings.Contains(text, "secret") {
			t.Errorf("a read %s has %s", name, text)
		}
	}
	if n := must(bob.CountTimelines(ctx, "conv/"))(t); n != 1 {
		t.Errorf("bob counts %d conversations", n)
	}
	if head := must(bob.Timeline(ctx, "conv/1"))(t); head.First != 2 || head.Count != 1 || head.Bytes != 0 {
		t.Errorf("bob sees %+v", head)
	}
	_, err := bob.Read(ctx, tidemark.RemovalTrail)
	wantError(t, "the removals of everybody", err, tidemark.ErrPermissionDenied)
}

// An operator learns that a message was trimmed. To a participant who joined later, its id looks like an unused one.
func TestOnlyTheWholeViewTellsOfATrim(t *testing.T) { bubble.Run(t, testOnlyTheWholeViewTellsOfATrim) }
func testOnlyTheWholeViewTellsOfATrim(t *testing.T) {
	c, ctx := startMessenger(t), within(t)
	for _, id := range []tidemark.MessageID{"trimmed", "hidden"} {
		must(c.admin.Append(ctx, client.Draft{Timeline: "conv/1", ID: id}))(t)
	}
	c.join("conv/1", "bob")
	must(c.admin.Trim(ctx, "conv/1", 2))(t)
	bob := c.client(c.signIn("bob"))
	says := func(who *client.Client, id tidemark.MessageID, want string) {
		t.Helper()
		_, err := who.GetByID(ctx, "conv/1", id)
		if !errors.Is(err, tidemark.ErrMessageNotFound) || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("the id %s: %v, want %s", id, err, want)
		}
	}
	says(c.admin, "trimmed", `#1 of "conv/1" was trimmed or deleted, as was everything before #2`)
	says(c.admin, "unused", "the id is wrong, or its message was among those before #2, which are gone")
	for _, id := range []tidemark.MessageID{"trimmed", "hidden", "unused"} {
		says(bob, id, fmt.Sprintf(`"conv/1" holds no message id %q`, id))
	}
}
