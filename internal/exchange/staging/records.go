package staging

import (
	"errors"
	"io"
	"strings"

	"tidemark"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/timetext"
)

// ReadRecords adds a file in Tidemark's own format. The time of a message is its server_time, or else its client_time.
func (s *Stage) ReadRecords(in *Input, times timetext.Parser) error {
	lines := exchange.NewReader(in)
	lines.Times = &times
	var numbering exchange.Numbering
	defer numbering.Close()
	var omitted exchange.Omitted
	for {
		record, line, err := lines.NextRecord()
		at := Place{in.Name, line}
		broken, isBroken := errors.AsType[*exchange.LineError](err)
		switch {
		case errors.Is(err, io.EOF):
			s.LeftOut.Add("entries of inboxes", omitted.InboxEntries)
			s.LeftOut.Add("revision entries", omitted.RevisionEntries)
			s.LeftOut.Add("redacted messages", omitted.Redacted)
			s.Remarks.Add("edited messages taken as they are now", omitted.Edited)
			return nil
		case isBroken:
			err = s.Reject(at, broken.Err)
		case err != nil:
		case record.OfState():
			err = s.addState(at, &record, &numbering)
		case record.OfParticipants():
			err = s.addParticipants(at, &record)
		case !omitted.Omits(&record):
			err = s.addMessage(at, &record, &numbering)
		}
		if err != nil {
			return err
		}
	}
}

func (s *Stage) addMessage(at Place, r *exchange.Record, numbering *exchange.Numbering) error {
	draft, err := r.UncheckedDraft()
	sent := draft.ClientTime
	if err == nil && r.ServerTime != nil {
		sent, err = tidemark.TimeOf("server_time", *r.ServerTime)
	}
	if err != nil {
		return s.Reject(at, err)
	}
	tagging, err := numbering.Take(&draft, tidemark.SeqID(r.SeqID))
	if err != nil {
		return err
	}
	return s.Add(Entry{Place: at, Kind: Message, Draft: draft, Time: sent, Tagging: tagging, IsRow: true})
}

func (s *Stage) addParticipants(at Place, r *exchange.Record) error {
	change, err := r.Change()
	if err != nil {
		return s.Reject(at, err)
	}
	of := tidemark.Draft{Timeline: tidemark.TimelineID(r.Timeline)}
	if r.Conversation != nil {
		err = s.Add(Entry{
			Place: at, Kind: Settings, Draft: of, FanOut: change.FanOut, PrivateReadMarks: change.PrivateReadMarks,
			AlwaysFanOut: change.AlwaysFanOut, ReadersReact: change.ReadersReact,
			ModeratorsMentionAll: change.ModeratorsMentionAll, Lifetime: r.Lifetime(), LaterTimer: r.Timer(),
			CollapsedThreads: change.CollapsedThreads, Direct: change.Direct, PrivateDeletions: change.PrivateDeletions,
			QuietReactions: change.QuietReactions, ReactionLimits: change.ReactionLimits,
			ChannelAbove: change.ChannelAbove,
		})
	}
	if err != nil || r.Participant == nil {
		return err
	}
	join := change.Add[0]
	if join.First > 1 {
		join.First = 0
		s.Remarks.Add("participants who see only what follows the import, because the SeqIds are new", 1)
	}
	return s.Add(Entry{Place: at, Kind: Member, Draft: of, Join: join})
}

func (s *Stage) addState(at Place, r *exchange.Record, numbering *exchange.Numbering) error {
	if _, err := r.Change(); err != nil {
		return s.Reject(at, err)
	}
	d, err := numbering.Anchored(r, at.Line)
	if err != nil {
		return err
	}
	if !s.renameState(d) {
		s.LeftOut.Add("dialogs, cursors, recipients and blocks of users whose new names are invalid or another's", 1)
		return nil
	}
	if d.Blocks == nil {
		before := s.added
		of := tidemark.Draft{Timeline: d.Timeline}
		err = s.Add(Entry{Place: at, Kind: Settings, Draft: of, HasDialogs: r.Dialog != nil})
		if err != nil || s.added == before {
			return err
		}
		d.Timeline = tidemark.TimelineID(s.options.Prefix) + d.Timeline
	}
	return s.Dialogs.Add(d)
}

// renameState gives the users and recipients of a line their new names, and reports whether all have one.
func (s *Stage) renameState(d *exchange.QueuedDialog) bool {
	all := true
	rename := func(name string) string {
		user := tidemark.UserOf(name)
		principal, known := s.principalOf(user)
		all = all && (known || (s.options.Users.Prefix == "" && s.options.Users.Names == nil))
		if !known {
			return name
		}
		return string(principal) + name[len(user):]
	}
	switch {
	case d.Dialog.User != "":
		d.Dialog.User = rename(d.Dialog.User)
	case d.Cursor != nil:
		d.Cursor.Reader = rename(d.Cursor.Reader)
	case d.Blocks != nil:
		d.Timeline = tidemark.TimelineID(tidemark.SettingsPrefix + rename(string(exchange.Blocker(d.Timeline))))
	}
	for i, user := range d.Blocks {
		d.Blocks[i] = tidemark.Principal(rename(string(user)))
	}
	for i, recipient := range d.Recipients {
		d.Recipients[i] = tidemark.TimelineID(s.options.Prefix) + recipient
		if owner, isInbox := strings.CutPrefix(string(recipient), tidemark.InboxPrefix); isInbox {
			user, _, _ := strings.Cut(owner, "/")
			d.Recipients[i] = tidemark.TimelineID(tidemark.InboxPrefix + rename(user) + owner[len(user):])
		}
	}
	return all
}
