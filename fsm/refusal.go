package fsm

import (
	"errors"
	"fmt"

	"tidemark"
)

// refusal is the error of a command that breaks a rule. It is the same on every replica, and comes before the command's
// first write. A function makes it where it finds the broken rule, and returns it as its only error. Callers return it
// as they return any other. At the top, answer turns it into the Err of the result. Any other error stops the node.
type refusal struct{ reason error }

func (r refusal) Error() string { return r.reason.Error() }
func (r refusal) Unwrap() error { return r.reason }

// refuse returns a refusal for a reason, or nil if there is none.
func refuse(reason error) error {
	if reason == nil || reasonOf(reason) != nil {
		return reason
	}
	return refusal{reason}
}

// refusef is fmt.Errorf for a refusal.
func refusef(format string, args ...any) error { return refusal{fmt.Errorf(format, args...)} }

// refuseIn returns a refusal that names a timeline.
func refuseIn(id tidemark.TimelineID, reason error) error {
	return refusal{&tidemark.TimelineError{Timeline: id, Err: reason}}
}

// invalid is tidemark.Invalid for a refusal.
func invalid(field, format string, args ...any) error {
	return refusal{tidemark.Invalid(field, format, args...)}
}

// reasonOf returns what a result says about a refusal, and nil for any other error.
func reasonOf(err error) error {
	if r, ok := err.(refusal); ok {
		return r.reason
	}
	if _, wrapped := errors.AsType[refusal](err); wrapped {
		return err
	}
	return nil
}

// refusable is the result of a command that can be refused.
type refusable interface {
	// refused returns a result of the same type that has nothing but the reason.
	refused(reason error) any
}

// answer returns the result of a command, or an error that stops the machine.
func answer[R refusable](result R, err error) (any, error) {
	if reason := reasonOf(err); reason != nil {
		return result.refused(reason), nil
	}
	return result, err
}

// boxed is answer for a command that is never refused as a whole.
func boxed[R any](result R, err error) (any, error) { return result, err }

func (AckResult) refused(reason error) any             { return AckResult{Err: reason} }
func (ActResult) refused(reason error) any             { return ActResult{Err: reason} }
func (AppendResult) refused(reason error) any          { return AppendResult{Err: reason} }
func (ArchiveResult) refused(reason error) any         { return ArchiveResult{Err: reason} }
func (ChangeAccessResult) refused(reason error) any    { return ChangeAccessResult{Err: reason} }
func (CleanUpResult) refused(reason error) any         { return CleanUpResult{Err: reason} }
func (DeleteCursorsResult) refused(reason error) any   { return DeleteCursorsResult{Err: reason} }
func (DeleteTimelineResult) refused(reason error) any  { return DeleteTimelineResult{Err: reason} }
func (ImportResult) refused(reason error) any          { return ImportResult{Err: reason} }
func (ReviseResult) refused(reason error) any          { return ReviseResult{Err: reason} }
func (SetParticipantsResult) refused(reason error) any { return SetParticipantsResult{Err: reason} }
func (SetPolicyResult) refused(reason error) any       { return SetPolicyResult{Err: reason} }
func (SetRecipientsResult) refused(reason error) any   { return SetRecipientsResult{Err: reason} }
func (TidyResult) refused(reason error) any            { return TidyResult{Err: reason} }
func (TrimResult) refused(reason error) any            { return TrimResult{Err: reason} }
func (TrimChangesResult) refused(reason error) any     { return TrimChangesResult{Err: reason} }
func (UpdateTimelineResult) refused(reason error) any  { return UpdateTimelineResult{Err: reason} }
