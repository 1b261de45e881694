//go:build sdk

package sdk

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"tidemark"
)

// Without a fault, and with client certificates.
func TestBasics(t *testing.T) {
	scenario(t, func(s *stage) {
		must(t, s.Secure())
		s.start()
		s.open(func(d *driver, request *Request) error {
			files, err := s.Certificates.IssueClient(tidemark.Principal(d.name), time.Hour)
			request.Cert = files.Cert
			request.Key = files.Key
			return err
		})
		s.each(s.warmUp)
		s.each(func(d *driver) error {
			return errors.Join(readsPages(d), startsInTheMiddle(d), namesReasons(d), listsParticipants(d))
		})
		s.each(s.goOn)
	})
}

func readsPages(d *driver) error {
	for _, session := range []bool{false, true} {
		answer, err := d.call(Request{Op: Read, Timeline: d.timeline(), PageSize: 7, Session: session})
		if err != nil {
			return err
		}
		if err := same("the read", answer.Messages, d.sent); err != nil {
			return err
		}
	}
	return nil
}

func startsInTheMiddle(d *driver) error {
	const after = 20
	feed, err := d.awaitStream("feed", after)
	if err != nil {
		return err
	}
	for _, request := range []Request{
		{Op: Tail, Stream: "later tail", Timeline: d.timeline(), AfterSeqID: after},
		{Op: Changes, Stream: "later feed", Prefix: d.timeline(), Position: feed[after-1].Position},
	} {
		if _, err := d.call(request); err != nil {
			return err
		}
		if err := d.delivers(request.Stream, d.sent[after:]); err != nil {
			return err
		}
	}
	return nil
}

func namesReasons(d *driver) error {
	_, err := d.call(Request{Op: Read, Timeline: d.prefix() + "missing"})
	errs := []error{refused("a read", err, "TIMELINE_NOT_FOUND")}
	for reason, request := range map[string]Request{
		"SEQUENCE_CONFLICT":   {ExpectedLastSeqID: 1},
		"MESSAGE_ID_CONFLICT": {MessageID: d.sent[0].MessageID, From: 7},
		"INVALID_ARGUMENT":    {Timeline: d.prefix() + "\n"},
		"PERMISSION_DENIED":   {Timeline: "private/1"},
	} {
		_, err := d.appendOne(request, patience)
		errs = append(errs, refused("an append", err, reason))
	}
	return errors.Join(errs...)
}

func listsParticipants(d *driver) error {
	users := []string{"alice", "bob", "carol", "dave", "erin"}
	answer, err := d.call(Request{Op: Join, Timeline: d.prefix() + "group", Users: users, PageSize: 2})
	if err == nil && !slices.Equal(answer.Users, users) {
		return fmt.Errorf("the participants are %v; want %v", answer.Users, users)
	}
	return err
}
