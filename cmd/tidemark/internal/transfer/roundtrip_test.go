package transfer_test

import (
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
	"tidemark/testbed/bare"
)

// load imports an export in one of the four ways.
func (s *site) load(way, file string) string {
	lines := exchange.NewReader(strings.NewReader(file))
	switch way {
	case "history":
		return outcome((&transfer.History{}).Run(s.Context(), s.c, lines))
	case "plain":
		return outcome((&transfer.Import{SkipInvalid: true}).Run(s.Context(), s.c, lines))
	}
	read := func(stage *staging.Stage, in *staging.Input) error { return stage.ReadRecords(in, timetext.Parser{}) }
	return s.move(transfer.Move{KeepTimes: way == "kept"}, read, file)
}

func (s *site) hasLifetime(want time.Duration) {
	s.Helper()
	head, err := s.c.Timeline(s.Context(), room)
	if s.must(head, err); tidemark.LifetimeOf(head.Attributes) != want {
		s.Errorf("the attributes are %v, want the lifetime %v", head.Attributes, want)
	}
}

func taggedExport(t *testing.T) string {
	s := newSite(t)
	s.say("recalled")
	s.say("root", "@all", "media")
	s.say("orphan", "thread/1")
	s.say("reply", "thread/2", "@bob")
	s.react("bob", 1, "x", false)
	for _, user := range []string{"ann", "bob", "cy"} {
		s.react(user, 2, "👍", false)
	}
	s.react("cy", 2, "👍", true)
	s.must(s.c.Redact(s.Context(), room, 1))
	s.must(s.c.SetParticipants(s.Context(), room, bare.Change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}})))
	for _, field := range []string{"readers_react", "moderators_mention_all", "lifetime"} {
		if strings.Contains(string(exportAll(s.Context(), t, s.c)), field) {
			t.Errorf("the export has %s, which it does not need", field)
		}
	}
	settings := tidemark.ParticipantChange{ReadersReact: new(true), ModeratorsMentionAll: new(true)}
	s.must(s.c.SetParticipants(s.Context(), room, settings))
	s.must(s.c.UpdateTimeline(s.Context(), room, map[string]string{tidemark.LifetimeAttribute: "3600"}))
	return string(exportAll(s.Context(), t, s.c))
}

func TestTagsTravelWithAnExport(t *testing.T) {
	t.Parallel()
	file := taggedExport(t)
	const nothing = "0 new, 0 reactions, 0 rejected, <nil>"
	for way, orphan := range map[string]string{"history": " thread/1", "plain": "", "kept": "", "appended": ""} {
		t.Run(way, func(t *testing.T) {
			s := newSite(t)
			got, root := s.load(way, file), tidemark.SeqID(2)
			if way != "history" {
				wantTexts(t, got, "7 new", "join the main line:1", "or was recalled:1")
				root = 1
			}
			s.shows("root @all media 👍2; orphan" + orphan + "; reply in:root @bob")
			s.hasLifetime(time.Hour)
			if c, err := s.c.Conversation(s.Context(), room); !c.ReadersReact || !c.ModeratorsMentionAll {
				t.Errorf("%+v, %v", c, err)
			}
			s.react("bob", root, "👍", true)
			s.must(s.c.UpdateTimeline(s.Context(), room, nil, tidemark.LifetimeAttribute))
			wantTexts(t, s.load(way, file), nothing, "does not get the lifetime")
			s.shows("root @all media 👍1; orphan" + orphan + "; reply in:root @bob")
			s.hasLifetime(0)
			s.must(s.c.Trim(s.Context(), room, root+1))
			wantTexts(t, s.load(way, file), nothing)
		})
	}
}

// The timeline has another message with the id of the root.
func TestAnExportHarmsNoOtherMessage(t *testing.T) {
	t.Parallel()
	file := taggedExport(t)
	for _, way := range []string{"plain", "appended"} {
		s := newSite(t)
		other := `{"timeline":"t/c","message_id":"root","sender":"ann","body":"mine"}`
		wantTexts(t, s.load("plain", other), "1 new")
		wantTexts(t, s.load(way, file), "2 new, 0 reactions, 1 rejected", "another conversation")
		s.shows("mine; orphan; reply @bob")
		s.hasLifetime(0)
		s.wantParticipants("")
	}
}

func TestAContinuationExpiresNoEarlierImport(t *testing.T) {
	eachRenumberingWay(t, func(s *site, way string) {
		wantTexts(s.T, move(s.Context(), s.T, s.c, messages(string(room), 70, 71)...), "2 new")
		wantTexts(s.T, s.load(way, lifetimeLine+laterLine(3, "later")), "1 new", "this import has not brought")
		s.hasLifetime(0)
	})
}

func TestAnOldExportBringsNoExpiredMessage(t *testing.T) {
	t.Parallel()
	const file = `{"timeline":"t/c","conversation":{"lifetime":"60"}}
{"timeline":"t/c","message_id":"m","seq_id":1,"server_time":"2020-01-01T00:00:00Z","body":"expired"}`
	s := newSite(t)
	wantTexts(t, s.load("history", strings.Replace(file, "60", "0", 1)), "0 new", "conversation.lifetime")
	for _, way := range []string{"plain", "kept", "appended"} {
		wantTexts(t, s.load(way, file), "0 new, 0 reactions, 0 rejected, <nil>", "have expired:1")
		s.hasLifetime(time.Minute)
	}
}
