package device_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
)

func TestInterleave(t *testing.T) {
	// A message is its sender, and the second of its client time if it has one.
	for given, want := range map[string]string{
		"":               "",
		"a1 a3 a2":       "a1 a2 a3",
		"a1 b9 a3 b8 a2": "a1 b8 a2 b9 a3",
		"b9 a1":          "b9 a1",
		"a2 a a1":        "a1 a a2",
		"a1x a1y a0":     "a0 a1x a1y",
	} {
		var messages []*pb.Message
		for _, text := range strings.Fields(given) {
			m := &pb.Message{Sender: text[:1], Payload: []byte(text)}
			if len(text) > 1 {
				m.ClientTime = timestamppb.New(time.Unix(int64(text[1]), 0))
			}
			messages = append(messages, m)
		}
		if got := textsOf(device.Interleave(messages)); !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s: got %v, want %s", given, got, want)
		}
		if !slices.Equal(textsOf(messages), strings.Fields(given)) {
			t.Errorf("%s: the argument was changed", given)
		}
	}
}

func TestBadge(t *testing.T) {
	type folders = []*device.Folder
	timelines := []device.Timeline{
		{ID: "a", Unread: 1}, {ID: "b", Unread: 10}, {ID: "shop/1", Unread: 100}, {ID: "read"},
	}
	of := func(ids ...string) *device.Folder { return &device.Folder{Timelines: ids} }
	muted := &device.Folder{Muted: true, Children: folders{of("b")}}
	shops := &device.Folder{Match: func(t device.Timeline) bool { return strings.HasPrefix(t.ID, "shop/") }}
	for name, c := range map[string]struct {
		folders
		unread uint64
		dot    bool
	}{
		"nothing unread":       {folders{of("read", "unknown")}, 0, false},
		"a sum":                {folders{of("a", "b"), shops}, 111, true},
		"in two folders":       {folders{of("a", "shop/1"), shops}, 101, true},
		"muted":                {folders{muted}, 0, true},
		"muted beside another": {folders{muted, of("a")}, 1, true},
		"muted only in one":    {folders{muted, of("b")}, 10, true},
	} {
		if got := (&device.Folder{Children: c.folders}).Badge(timelines); got.Unread != c.unread || got.Dot != c.dot {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
