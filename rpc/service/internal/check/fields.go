// Package check has the rules about requests and errors that the service and its tails share.
package check

import (
	"fmt"

	"tidemark"
	"tidemark/internal/query"
)

// AtMost refuses a list with more items than the limit.
func AtMost(field string, n, limit int, unit string) error {
	if n > limit {
		return tidemark.Invalid(field, "has %d %s; limit is %d %s", n, unit, limit, unit)
	}
	return nil
}

// Within puts the name of an outer field before that of an InvalidError.
func Within(field string, err error) error {
	if invalid, ok := err.(*tidemark.InvalidError); ok {
		return &tidemark.InvalidError{Field: field + "." + invalid.Field, Rule: invalid.Rule}
	}
	return err
}

// SeqID refuses 0, which no message has.
func SeqID(field string, seq tidemark.SeqID) error {
	if seq == 0 {
		return tidemark.Invalid(field, "must be at least 1, the SeqId of the first message")
	}
	return nil
}

// Digests validates what a reader says that it has of a timeline up to after.
func Digests(points []query.Point, after tidemark.SeqID) error {
	if err := AtMost("digests", len(points), tidemark.MaxKnownDigests, "items"); err != nil {
		return err
	}
	if err := Points("digests", points); err != nil {
		return err
	}
	if n := len(points); n > 0 && points[n-1].SeqID > after {
		return tidemark.Invalid(fmt.Sprintf("digests[%d].seq_id", n-1), "is %d; limit is after_seq_id, which is %d",
			points[n-1].SeqID, after)
	}
	return nil
}

// Points refuses points that do not rise.
func Points(field string, points []query.Point) error {
	for i := range points {
		if err := SeqID("seq_id", points[i].SeqID); err != nil {
			return Within(fmt.Sprintf("%s[%d]", field, i), err)
		}
		if i > 0 && points[i].SeqID <= points[i-1].SeqID {
			return tidemark.Invalid(fmt.Sprintf("%s[%d].seq_id", field, i), "is %d, not more than that before it",
				points[i].SeqID)
		}
	}
	return nil
}
