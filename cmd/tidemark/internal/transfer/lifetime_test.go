package transfer_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange/chats"
	"tidemark/testbed/rpctest"
)

const (
	lifetimeLine = `{"timeline":"t/c","conversation":{"lifetime":"3600"}}` + "\n"
	expiredLine  = `{"timeline":"t/c","message_id":"m","seq_id":1,"server_time":"2020-01-01T00:00:00Z","body":"old"}`
)

func eachRenumberingWay(t *testing.T, test func(s *site, way string)) {
	t.Parallel()
	for _, way := range []string{"plain", "kept", "appended"} {
		t.Run(way, func(t *testing.T) { test(newSite(t), way) })
	}
}

func TestTheShorterLifetimeLeavesMessagesOut(t *testing.T) {
	eachRenumberingWay(t, func(s *site, way string) {
		s.must(s.c.SetLifetime(s.Context(), room, time.Hour))
		wantTexts(s.T, s.load(way, expiredLine), "0 new", "have expired:1")
		wantTexts(s.T, s.load(way, strings.Replace(expiredLine, "server_", "client_", 1)), "0 new", "have expired:1")
		s.must(s.c.SetLifetime(s.Context(), room, tidemark.MaxLifetime))
		wantTexts(s.T, s.load(way, lifetimeLine+expiredLine), "0 new", "have expired:1")
	})
}

// The first import has ended before it set the lifetime, and its message has expired since.
func TestALateRepeatSetsTheLifetime(t *testing.T) {
	eachRenumberingWay(t, func(s *site, way string) {
		wantTexts(s.T, s.load(way, expiredLine), "1 new")
		wantTexts(s.T, s.load(way, lifetimeLine+strings.Replace(expiredLine, "old", "another", 1)), "0 new")
		s.hasLifetime(0)
		wantTexts(s.T, s.load(way, lifetimeLine+expiredLine), "0 new, 0 reactions, 0 rejected, <nil>")
		s.hasLifetime(time.Hour)
	})
}

func TestASkippedHistoryChangesNoConversationOfAnotherImport(t *testing.T) {
	t.Parallel()
	const joins = `{"timeline":"t/c","participant":{"user":%q,"role":"writer","first_seq_id":1}}` + "\n"
	const state = `{"timeline":"t/c","recipients":["inbox/eve"]}
{"timeline":"t/c","timeline_attributes":{"title":"other"}}
`
	first := strings.Replace(lifetimeLine, "3600", "1576800000", 1) +
		lineOf(1, "one", "") + lineOf(2, "two", "") + fmt.Sprintf(joins, "dee")
	for reason, file := range map[string]string{
		"timer":    lineOf(1, "old", `,"expires_at":"2020-01-02T00:00:00Z"`),
		"lifetime": lifetimeLine + lineOf(1, "old", ""),
		"trim":     lineOf(1, "old", ""),
	} {
		t.Run(reason, func(t *testing.T) {
			s := newSite(t)
			wantTexts(t, s.load("kept", first), "2 new")
			if reason == "trim" {
				s.must(s.c.Trim(t.Context(), room, 2))
			}
			got := s.load("kept", strings.Replace(file, "2020-01-01", "2019-01-01", 1)+fmt.Sprintf(joins, "bob")+state)
			s.wantParticipants("dee")
			if head, err := s.c.Timeline(t.Context(), room); err != nil || head.Attributes["title"] != "" {
				t.Errorf("the attributes are %v: %v", head.Attributes, err)
			}
			s.lacksRecipient("inbox/eve")
			s.hasLifetime(1576800000 * time.Second)
			wantTexts(t, got, "0 new, 0 reactions, 0 rejected, <nil>", "another conversation")
		})
	}
}

func TestARootExpiresDuringTheImport(t *testing.T) {
	withAndWithoutTimes(t, func(s *site, run transfer.Move) {
		var reactions []string
		for i := range 520 {
			reactions = append(reactions, fmt.Sprint("u", i, " +1"))
		}
		s.must(s.c.SetLifetime(s.Context(), room, tidemark.MaxLifetime))
		s.writes.Store(2)
		s.interrupt = func() error {
			_, err := s.c.Trim(s.Context(), room, 2)
			return err
		}
		wantTexts(s.T, s.move(run, chats.ReadMattermost, bulkHead+posts(reactions...)), "3 new", "0 rejected, <nil>")
		s.shows("other; reply thread/1 @bob")
	})
}

func TestNoMessageComesWithoutTheGrantForItsLifetime(t *testing.T) {
	t.Parallel()
	file := taggedExport(t)
	for _, way := range []string{"history", "plain", "kept", "appended"} {
		t.Run(way, func(t *testing.T) {
			s, cluster := &site{T: t}, rpctest.Start(t, 1, rpctest.Options{Secure: true})
			credentials := cluster.Certificates.AsAdmin
			admin, err := credentials.Client(cluster.Addresses())
			s.must(admin, err)
			defer admin.Close()
			key, err := admin.Access().CreateKey(t.Context(), "mover", "mover", 0)
			s.must(key, err)
			credentials.Token = key.Key
			s.c, err = credentials.Client(cluster.Addresses())
			s.must(s.c, err)
			defer s.c.Close()
			grant := func(verbs tidemark.Verbs) {
				s.must(admin.Access().Grant(t.Context(), tidemark.Grant{Subject: "mover", Verbs: verbs, Scope: "t/"}))
			}
			grant(tidemark.VerbRead | tidemark.VerbImport | tidemark.VerbRecipients | tidemark.VerbAckAny |
				tidemark.VerbAppend | tidemark.VerbAppendAs)
			wantTexts(t, s.load(way, file), "0 new", "lifetime", "trim")
			if head, err := admin.Timeline(t.Context(), room); !errors.Is(err, tidemark.ErrTimelineNotFound) {
				t.Errorf("the timeline ends at %d: %v", head.Last, err)
			}
			grant(tidemark.VerbTrim)
			wantTexts(t, s.load(way, file), "", "0 rejected, <nil>")
			s.hasLifetime(time.Hour)
		})
	}
}
