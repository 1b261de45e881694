package fsm

import (
	"time"
	"unicode/utf8"

	"tidemark"
	"tidemark/internal/raftlog"
)

// The rules of entry version 1 decide what a committed command does. They must give the same answer
// on every replica and in every version of Tidemark while a log with such an entry may exist. They
// are therefore frozen, and do not call tidemark's own validation, whose limits may change.
//
// Package rpc refuses a request that breaks tidemark's limits before it is proposed. A command that
// breaks a rule here is the result of a bug. Its result is an InvalidError, and nothing changes. If
// it stopped the machine, the cluster would stop at the same entry after each restart.
const (
	rule1AttributesBytes = 4 << 10
	rule1PayloadBytes    = 256 << 10

	// Since feature level 3.
	rule3Recipients       = 10_000
	rule3ListedInboxes    = 1000
	rule3RecipientChanges = 1000

	// Since feature level 4.
	rule4TrimMessages = 1000

	// Since feature level 5.
	rule5Policies      = 256
	rule5PolicyReaders = 16

	// Since feature level 6. It is the only check that keeps SeqIDs from overflowing.
	rule6ImportSeqID = 1 << 62

	// Since feature level 9. To mark a reference as gone costs about as much as to deliver one, so
	// the limit is that of a fan-out.
	rule9GoneReferences  = 10_000
	rule9TidyEntries     = 1000
	rule9DeleteCursors   = 1024
	rule9CursorLife      = tidemark.Time(24 * time.Hour)
	rule9TimelineIDBytes = 320
	rule9NameBytes       = 255

	// Since feature level 10.
	rule10SubjectGrants = 1000
	rule10Roles         = 16
	rule10AccessRecords = 1_000_000
	rule10KeyLifetime   = 20 * 365 * 24 * time.Hour

	// Since feature level 11. That level adds the highest of these verbs.
	rule11Verbs = 1<<18 - 1

	// Since feature level 13. The removal trail has between rule13Removals entries and one trim more.
	rule13Participants       = 1_000_000
	rule13ParticipantChanges = 1000
	rule13Removals           = 10_000

	// Since feature level 14. The limits of a run are in package pebblestore.
	rule14Objects = 1000
)

// nameRules bound the names in a command, in bytes.
type nameRules struct{ timeline, message, reader, sender, messageType int }

var (
	rule1Names = nameRules{timeline: 256, message: 64, reader: 128, sender: 128, messageType: 64}
	// A longer name may be proposed at any level: below feature level 9 every version refuses it
	// with the same result.
	rule9Names = nameRules{rule9TimelineIDBytes, rule9NameBytes, rule9NameBytes, rule9NameBytes, rule9NameBytes}
)

// names returns the rules for names at the present feature level.
func (t *transition) names() *nameRules {
	if t.batch.Level() < LevelLongNames {
		return &rule1Names
	}
	return &rule9Names
}

// Apply accepts what package rpc accepts. If one of these lines does not compile, a limit of
// tidemark was raised. That needs a new feature level with its own rules.
const (
	_ uint = rule9TimelineIDBytes - tidemark.MaxTimelineIDBytes
	_ uint = rule9NameBytes - tidemark.MaxMessageIDBytes
	_ uint = rule9NameBytes - tidemark.MaxReaderIDBytes
	_ uint = rule9NameBytes - tidemark.MaxSenderBytes
	_ uint = rule9NameBytes - tidemark.MaxTypeBytes
	_ uint = rule1AttributesBytes - tidemark.MaxAttributesBytes
	_ uint = rule1PayloadBytes - tidemark.MaxPayloadBytes
	_ uint = rule3Recipients - tidemark.MaxRecipients
	_ uint = rule3ListedInboxes - tidemark.MaxListedInboxes
	_ uint = rule3RecipientChanges - tidemark.MaxRecipientChanges
	_ uint = rule4TrimMessages - raftlog.MaxTrimMessages
	_ uint = rule5Policies - tidemark.MaxPolicies
	_ uint = rule5PolicyReaders - tidemark.MaxPolicyReaders
	_ uint = rule6ImportSeqID - uint(tidemark.MaxImportSeqID)
	_ uint = rule9TidyEntries - raftlog.MaxTidyEntries
	_ uint = rule9DeleteCursors - tidemark.MaxDeleteCursors
	_ uint = uint(tidemark.CursorLifeInterval) - uint(rule9CursorLife)
	_ uint = rule9NameBytes - tidemark.MaxPrincipalBytes
	_ uint = rule13Participants - tidemark.MaxParticipants
	_ uint = rule13ParticipantChanges - tidemark.MaxParticipantChanges
	_ uint = rule11Verbs - uint(tidemark.AllVerbs)
	_ uint = rule10SubjectGrants - tidemark.MaxSubjectGrants
	_ uint = rule10Roles - tidemark.MaxRoles
	_ uint = rule10AccessRecords - tidemark.MaxAccessRecords
	_ uint = uint(rule10KeyLifetime - tidemark.MaxKeyLifetime)
)

// checkDraft reports the first broken rule. item is the draft's index in its command.
func checkDraft(d *tidemark.Draft, names *nameRules, item itemIndex) error {
	if err := checkName(string(d.Timeline), names.timeline, item, "timeline"); err != nil {
		return err
	}
	if err := checkName(string(d.ID), names.message, item, "message_id"); err != nil {
		return err
	}
	if err := checkText(d.Sender, names.sender, item, "sender"); err != nil {
		return err
	}
	if err := checkText(d.Type, names.messageType, item, "type"); err != nil {
		return err
	}
	if len(d.Payload) > rule1PayloadBytes {
		return tooLarge(len(d.Payload), rule1PayloadBytes, item, "payload")
	}
	return checkAttributes(d.Attributes, item)
}

func checkAttributes(attributes tidemark.Attributes, item itemIndex) error {
	if size := attributes.Size(); size > rule1AttributesBytes {
		return tooLarge(size, rule1AttributesBytes, item, "attributes")
	}
	for i, attribute := range attributes {
		switch {
		case attribute.Key == "":
			return invalid(item.field("attributes"), "must not have an empty key")
		case i > 0 && attributes[i-1].Key >= attribute.Key:
			return invalid(item.field("attributes"),
				"keys must be unique and in rising order; %q is not", attribute.Key)
		case !utf8.ValidString(attribute.Key) || !utf8.ValidString(attribute.Value):
			return invalid(item.field("attributes"),
				"must be valid UTF-8; the value of %q is not", attribute.Key)
		}
	}
	return nil
}

func checkName(name string, limit int, item itemIndex, field string) error {
	if name == "" {
		return invalid(item.field(field), "must not be empty; limit is 1 to %d bytes", limit)
	}
	if err := checkText(name, limit, item, field); err != nil {
		return err
	}
	for i := range len(name) {
		if name[i] < 0x20 || name[i] == 0x7f {
			return invalid(item.field(field),
				"must not contain control characters; byte %d is %#02x", i, name[i])
		}
	}
	return nil
}

func checkText(text string, limit int, item itemIndex, field string) error {
	if len(text) > limit {
		return tooLarge(len(text), limit, item, field)
	}
	if !utf8.ValidString(text) {
		return invalid(item.field(field), "must be valid UTF-8")
	}
	return nil
}

func tooLarge(size, limit int, item itemIndex, field string) error {
	return invalid(item.field(field), "has %d bytes; limit is %d bytes", size, limit)
}
