package transfer_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
	"tidemark/testbed/bare"
)

// updateTrimmed imports the messages 70 and 71 with some entries, and trims the timeline. Then it updates it from
// those entries, an older message and further ones.
func (s *site) updateTrimmed(first tidemark.SeqID, both []staging.Entry, further ...staging.Entry) {
	s.Helper()
	wantTexts(s.T, move(s.Context(), s.T, s.c, append(messages(string(room), 70, 71), both...)...), "2 new")
	s.must(s.c.Trim(s.Context(), room, first))
	run := transfer.Move{KeepTimes: true, Update: true, Progress: func(int) {}}
	run.Rejected = func(e *staging.Error) { s.Error(e) }
	entries := append(append(further, message(string(room), 1)), both...)
	s.must(run.Run(s.Context(), s.c, stageOf(s.T, entries)))
}

func TestASkippedHistoryRedactsNothingOfAnotherImport(t *testing.T) {
	t.Parallel()
	s, deleted := newSite(t), message(string(room), 2)
	deleted.Kind, deleted.ID = staging.Deletion, "71"
	s.updateTrimmed(2, nil, deleted)
	if got := string(s.message(deleted.ID).Payload); got != "text 71" {
		t.Errorf("the message has the text %q", got)
	}
}

func TestAPersonalChatNeedsNoMessageInCommon(t *testing.T) {
	t.Parallel()
	s, source := newSite(t), staging.PrivateSource("chat", "alice", "bob")
	settings := staging.Entry{Kind: staging.Settings, Draft: tidemark.Draft{Timeline: room}, Source: source}
	s.updateTrimmed(3, []staging.Entry{settings}, member(room, "bob"))
	s.wantParticipants("bob")
}

func TestADeletionWithoutATimeRedactsNoLiveMessage(t *testing.T) {
	t.Parallel()
	s, deleted := newSite(t), message(string(room), 1)
	deleted.Kind, deleted.ID = staging.Deletion, "live"
	deleted.Time, deleted.ClientTime = tidemark.NoTime, tidemark.NoTime
	s.say("live")
	run := transfer.Move{KeepTimes: true, Update: true, Progress: func(int) {}, Rejected: func(*staging.Error) {}}
	s.must(run.Run(s.Context(), s.c, stageOf(t, []staging.Entry{deleted})))
	if got := string(s.message("live").Payload); got != "live" {
		t.Errorf("the message has the text %q", got)
	}
}

func TestFilesStillDecideAfterAnOverruledImport(t *testing.T) {
	t.Parallel()
	s, bob := newSite(t), member(room, "bob")
	export := []staging.Entry{
		{Kind: staging.Settings, Draft: tidemark.Draft{Timeline: room}, Source: "chat"},
		message(string(room), 1), member(room, "dee"),
	}
	wantTexts(t, move(s.Context(), t, s.c, export...), "1 new")
	s.must(s.c.Trim(s.Context(), room, 2))
	run := transfer.Move{KeepTimes: true, Overrule: true, Progress: func(int) {}, Rejected: func(*staging.Error) {}}
	s.must(run.Run(s.Context(), s.c, stageOf(t, append(export, bob))))
	s.wantParticipants("bob dee")

	bob.Join.Role = tidemark.Reader
	wantTexts(t, move(s.Context(), t, s.c, append(export, bob, message(string(room), 70))...), "1 new")
	for p, err := range s.c.Participants(s.Context(), room) {
		if s.must(p, err); p.User == "bob" && p.Role != tidemark.Reader {
			t.Errorf("bob is a %s", p.Role)
		}
	}
}

// The cluster can compare no message of the file, or only one that is not of the present conversation.
func TestAHistoryOpensNoOtherConversation(t *testing.T) {
	t.Parallel()
	live := func(s *site) {
		wantTexts(s.T, move(s.Context(), s.T, s.c, messages(string(room), 70, 73)...), "4 new")
	}
	deleted := func(s *site) {
		wantTexts(s.T, s.load("history", lineOf(1, "old", "")), "1 new")
		s.must(s.c.DeleteTimeline(s.Context(), room))
	}
	old := lineOf(1, "old", "")
	emptied := `{"timeline":"t/c","seq_id":2,"server_time":"2020-01-01T00:00:00Z","trimmed":true,"digest":"` +
		tidemark.Digest{1}.String() + `"}` + "\n"
	for name, test := range map[string]struct {
		before func(*site)
		line   string
	}{
		"from before a trim":  {func(s *site) { live(s); s.must(s.c.Trim(s.Context(), room, 4)) }, old},
		"of an emptied group": {live, emptied},
		"emptied later":       {func(s *site) { s.say("another"); s.must(s.c.Trim(s.Context(), room, 2)) }, emptied},
		"reused id":           {func(s *site) { deleted(s); s.say("another conversation") }, old},
		"reused id, silent":   {deleted, old},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			test.before(s)
			dee := bare.Change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "dee"}}})
			s.must(s.c.SetParticipants(s.Context(), room, dee))
			got := s.load("history", lifetimeLine+test.line+
				`{"timeline":"t/c","participant":{"user":"bob","role":"writer","first_seq_id":1}}
{"timeline":"t/c","recipients":["inbox/eve"]}
`)
			wantTexts(t, got, "0 new, 0 reactions, 0 rejected, <nil>", "another conversation")
			s.wantParticipants("dee")
			s.hasLifetime(0)
			s.lacksRecipient("inbox/eve")
		})
	}
}

func TestAnImportThatAddsNothingOpensNoTrimmedTimeline(t *testing.T) {
	eachRenumberingWay(t, func(s *site, way string) {
		const joins = `{"timeline":"t/c","participant":{"user":%q,"role":"writer","first_seq_id":1}}` + "\n"
		wantTexts(s.T, s.load(way, lineOf(1, "one", "")+lineOf(2, "two", "")+fmt.Sprintf(joins, "dee")), "2 new")
		s.must(s.c.Trim(s.Context(), room, 2))
		old := strings.Replace(lineOf(1, "old", ""), "2020", "2019", 1)
		got := s.load(way, old+fmt.Sprintf(joins, "bob")+`{"timeline":"t/c","recipients":["inbox/eve"]}`+"\n")
		wantTexts(s.T, got, "0 new, 0 reactions, 0 rejected, <nil>", "another conversation")
		s.wantParticipants("dee")
		s.lacksRecipient("inbox/eve")
	})
}

func TestAnAppendOpensNoTrimmedTimelineWithASource(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	settings := staging.Entry{Kind: staging.Settings, Draft: tidemark.Draft{Timeline: room}, Source: "chat"}
	wantTexts(t, move(s.Context(), t, s.c, append(messages(string(room), 70, 71), settings, member(room, "dee"))...), "2 new")
	s.must(s.c.Trim(s.Context(), room, 2))
	run := transfer.Move{Progress: func(int) {}, Rejected: func(e *staging.Error) { t.Error(e) }}
	s.must(run.Run(s.Context(), s.c, stageOf(t, []staging.Entry{settings, message(string(room), 1), member(room, "bob")})))
	s.wantParticipants("dee")
}

func TestALateRepeatSetsTheLifetimeOfATrimmedTimeline(t *testing.T) {
	eachRenumberingWay(t, func(s *site, way string) {
		file := lineOf(1, "one", "") + lineOf(2, "two", "")
		wantTexts(s.T, s.load(way, file), "2 new")
		s.must(s.c.Trim(s.Context(), room, 2))
		wantTexts(s.T, s.load(way, lifetimeLine+file), "0 new, 0 reactions, 0 rejected, <nil>")
		s.hasLifetime(time.Hour)
	})
}

func (s *site) lacksRecipient(inbox tidemark.TimelineID) {
	s.Helper()
	for recipient, err := range s.c.Recipients(s.Context(), room) {
		if s.must(recipient, err); recipient == inbox {
			s.Errorf("%s gets the later messages", inbox)
		}
	}
}

const bobJoins = `{"timeline":"t/c","participant":{"user":"bob","role":"writer","first_seq_id":1}}` + "\n"

// laterLine is a message that was written after all that the timeline has.
func laterLine(seq int, text string) string {
	return strings.Replace(lineOf(seq, text, ""), "2020-01-01T00:00:00Z", time.Now().UTC().Format(time.RFC3339Nano), 1)
}

func TestLaterMessagesOpenNoLiveConversation(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*site){
		"whole":    func(*site) {},
		"trimmed":  func(s *site) { s.must(s.c.Trim(s.Context(), room, 2)) },
		"redacted": func(s *site) { s.must(s.c.Redact(s.Context(), room, 1)) },
	} {
		t.Run(name, func(t *testing.T) {
			eachRenumberingWay(t, func(s *site, way string) {
				s.say("first")
				s.say("secret")
				change(s)
				file := laterLine(1, "later") + strings.Replace(lineOf(1, "between", ""), "t/c", "t/other", 1) +
					bobJoins + `{"timeline":"t/c","recipients":["inbox/eve"]}` + "\n"
				for _, added := range []string{"2 new", "0 new"} {
					wantTexts(s.T, s.load(way, file), added+", 0 reactions, 0 rejected, <nil>", "another conversation")
					s.wantParticipants("")
					s.lacksRecipient("inbox/eve")
				}
				s.message("later")
			})
		})
	}
}

func TestAnAppendGivesALiveConversationNoRecipient(t *testing.T) {
	eachRenumberingWay(t, func(s *site, way string) {
		s.say("secret")
		got := s.load(way, laterLine(1, "later")+`{"timeline":"t/c","recipients":["inbox/eve"]}`+"\n")
		wantTexts(s.T, got, "1 new", "another conversation")
		s.lacksRecipient("inbox/eve")
	})
}

func TestAnEmptyChannelOpensNoLiveConversation(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.say("secret")
	export := []staging.Entry{
		{Kind: staging.Settings, Draft: tidemark.Draft{Timeline: room}, Source: "chat"}, member(room, "bob"),
	}
	for range 2 {
		move(s.Context(), t, s.c, export...)
		s.wantParticipants("")
	}
	run := transfer.Move{KeepTimes: true, Overrule: true, Progress: func(int) {}}
	s.must(run.Run(s.Context(), s.c, stageOf(t, export)))
	s.wantParticipants("bob")
}

func TestATableOfMembersOpensALiveConversation(t *testing.T) {
	eachRenumberingWay(t, func(s *site, way string) {
		s.say("hello")
		s.load(way, bobJoins)
		s.wantParticipants("bob")
	})
}

// The first import was interrupted before the participants, or had none.
func TestARepeatedImportAddsItsParticipants(t *testing.T) {
	eachRenumberingWay(t, func(s *site, way string) {
		file := lineOf(1, "one", "") + lineOf(2, "two", "")
		wantTexts(s.T, s.load(way, file), "2 new")
		s.say("live")
		wantTexts(s.T, s.load(way, file+bobJoins), "0 new")
		s.wantParticipants("bob")
	})
}

func TestAContinuationAddsItsParticipants(t *testing.T) {
	eachRenumberingWay(t, func(s *site, way string) {
		wantTexts(s.T, move(s.Context(), s.T, s.c, messages(string(room), 70, 71)...), "2 new")
		wantTexts(s.T, s.load(way, laterLine(3, "later")+bobJoins), "1 new")
		s.wantParticipants("bob")
	})
}

func TestAnEmptyConversationOfAnExportOpensNoLiveOne(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"history", "plain", "kept", "appended"} {
		s := newSite(t)
		s.say("secret")
		file := strings.Replace(lineOf(1, "before", ""), "t/c", "t/a", 1) + bobJoins
		wantTexts(t, s.load(way, file), "1 new", "another conversation")
		s.wantParticipants("")
	}
}

func TestEarlierMembersLetNoAppendOpenALiveConversation(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"plain", "appended"} {
		s := newSite(t)
		s.say("secret")
		s.load(way, strings.Replace(bobJoins, "bob", "dee", 1))
		file := `{"timeline":"t/c","conversation":{"readers_react":false}}` + "\n" + lineOf(1, "old", "") + bobJoins
		wantTexts(t, s.load(way, file), "1 new", "another conversation")
		s.wantParticipants("dee")
	}
}

func TestTheFilesOfOneAppendCountTogether(t *testing.T) {
	t.Parallel()
	for live, want := range map[bool]string{false: "bob", true: ""} {
		s := newSite(t)
		if live {
			s.say("secret")
		}
		for range 2 {
			var run transfer.Import
			for _, file := range []string{lineOf(1, "one", ""), lineOf(2, "two", ""), bobJoins} {
				s.must(run.Run(s.Context(), s.c, exchange.NewReader(strings.NewReader(file))))
			}
			s.wantParticipants(want)
		}
	}
}

func TestAnAppendMayHaveTheFirstMessageAnywhere(t *testing.T) {
	t.Parallel()
	s, before := newSite(t), strings.Replace(lineOf(1, "before", ""), "t/c", "t/a", 1)
	wantTexts(t, s.load("plain", lineOf(1, "one", "")), "1 new")
	got := s.load("plain", before+lifetimeLine+laterLine(2, "two")+lineOf(1, "one", "")+bobJoins)
	wantTexts(t, got, "2 new")
	s.wantParticipants("bob")
	s.hasLifetime(time.Hour)
}

// Without a client time, an imported message looks like a live one.
func TestADatedContinuationKeepsItsMembers(t *testing.T) {
	t.Parallel()
	s, first := newSite(t), message(string(room), 1)
	first.ClientTime = tidemark.NoTime
	wantTexts(t, move(s.Context(), t, s.c, first, member(room, "dee")), "1 new")
	wantTexts(t, move(s.Context(), t, s.c, message(string(room), 70), member(room, "bob")), "1 new")
	s.wantParticipants("bob dee")
}

func TestARepeatAddsMembersAfterItsFirstMessageIsLeftOut(t *testing.T) {
	t.Parallel()
	for name, remove := range map[string]func(*site){
		"erased": func(s *site) { s.erase("cy") },
		"outlived": func(s *site) {
			s.must(s.c.UpdateTimeline(s.Context(), room, map[string]string{tidemark.LifetimeAttribute: "3600"}))
		},
	} {
		for _, way := range []string{"plain", "appended"} {
			t.Run(name+"/"+way, func(t *testing.T) {
				s := newSite(t)
				file := strings.Replace(lineOf(1, "one", ""), "ann", "cy", 1) + laterLine(2, "two")
				wantTexts(t, s.load(way, file), "2 new")
				remove(s)
				wantTexts(t, s.load(way, file+bobJoins), "0 new")
				s.wantParticipants("bob")
			})
		}
	}
}

func TestAnImportedEmptyConversationGetsFurtherMembers(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"history", "plain", "kept", "appended"} {
		s := newSite(t)
		file := strings.Replace(lineOf(1, "before", ""), "t/c", "t/a", 1) + strings.Replace(bobJoins, "bob", "ann", 1)
		wantTexts(t, s.load(way, file), "1 new")
		s.say("live")
		wantTexts(t, s.load(way, file+bobJoins), "0 new")
		s.wantParticipants("ann bob")
	}
}

func TestAnEmptyTimelineOfAnExportGivesALiveOneNoRecipient(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"history", "plain", "kept", "appended"} {
		s := newSite(t)
		s.say("secret")
		file := strings.Replace(lineOf(1, "before", ""), "t/c", "t/a", 1) + `{"timeline":"t/c","recipients":["inbox/eve"]}`
		wantTexts(t, s.load(way, file), "1 new", "another conversation")
		s.lacksRecipient("inbox/eve")
	}
}

func TestTheFilesOfOneHistoryCountTogether(t *testing.T) {
	t.Parallel()
	for live, want := range map[bool]string{false: "bob", true: ""} {
		s := newSite(t)
		if live {
			s.say("secret")
		}
		var run transfer.History
		for _, file := range []string{lineOf(1, "one", ""), strings.Replace(lineOf(1, "a", ""), "t/c", "t/a", 1), bobJoins} {
			s.must(run.Run(s.Context(), s.c, exchange.NewReader(strings.NewReader(file))))
		}
		s.wantParticipants(want)
	}
}

func TestAnotherConversationKeepsItsUnreadMessages(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.must(s.c.SetParticipants(s.Context(), room, bare.Change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "ann"}, {User: "dee"}}})))
	s.say("unread")
	wantTexts(t, s.load("kept", laterLine(1, "later")+bobJoins), "1 new", "another conversation")
	wantUnread(s.Context(), t, s.c, "dee", "t/c:2")
}
