package transfer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"tidemark"
	"tidemark/internal/exchange"
)

// CheckHistory reads lines as History would, without a cluster. It calls bad for each line that is wrong by itself or
// does not follow the one before it, and returns the number of the other messages.
func CheckHistory(
	ctx context.Context, lines *exchange.Reader, bad func(*exchange.LineError),
) (messages int, err error) {
	var before exchange.Record
	for ctx.Err() == nil {
		record, line, err := lines.NextRecord()
		broken, isBroken := errors.AsType[*exchange.LineError](err)
		switch {
		case errors.Is(err, io.EOF):
			return messages, nil
		case isBroken:
			bad(broken)
			before = exchange.Record{}
			continue
		case err != nil:
			return messages, err
		}
		if err := checkRecord(&record, &before); err != nil {
			bad(&exchange.LineError{Line: line, Err: err})
		} else if !record.OfParticipants() && !record.OfInbox() && !record.Trimmed {
			messages++
		}
		before = record
	}
	return messages, ctx.Err()
}

func checkRecord(r, before *exchange.Record) error {
	if err := tidemark.TimelineID(r.Timeline).Validate("timeline"); err != nil || r.OfInbox() {
		return err
	}
	if r.OfParticipants() {
		_, err := r.Change()
		return err
	}
	switch _, _, err := messageOf(r, time.Now()); {
	case err != nil:
		return err
	case r.Timeline != before.Timeline || before.SeqID == 0 || r.PreviousDigest != "" || r.Trimmed:
	case r.SeqID != before.SeqID+1:
		return fmt.Errorf("seq_id must rise by one from line to line, but %d follows %d; --keep-times numbers "+
			"the messages itself", r.SeqID, before.SeqID)
	case before.ServerTime != nil && r.ServerTime.Before(*before.ServerTime):
		return errors.New("server_time is before that of the line before it; --keep-times sorts the messages")
	}
	return nil
}
