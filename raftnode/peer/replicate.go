package peer

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"
)

// The pauses before a leader repeats a call that failed.
const (
	// unreachablePause applies while nothing answers at the member's address.
	unreachablePause = 50 * time.Millisecond
	// After other failures the pause doubles from firstPause to longestPause. The first ones are usually
	// pooled connections to a process that has ended.
	firstPause   = 10 * time.Millisecond
	longestPause = 500 * time.Millisecond
)

var errNeedsSnapshot = errors.New("needs a snapshot first")

// AppendEntries implements raft.Transport.
func (t *Transport) AppendEntries(id raft.ServerID, target raft.ServerAddress,
	args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	sent := *args
	send := func() error {
		sent.LeaderCommitIndex = t.cfg.Committed(provenCommit(args)) // older receivers do not look
		sent.Entries = args.Entries
		err := t.NetworkTransport.AppendEntries(id, Target(id, target), &sent, resp)
		if err != nil && len(args.Entries) > 1 {
			// The request may be too large for the link. The library continues after what is left in args.
			args.Entries = args.Entries[:len(args.Entries)/2]
		}
		return err
	}
	if isHeartbeat(args) {
		return send()
	}
	if t.rest(id, args, resp) {
		return nil
	}
	if err := t.retry(id, target, args.Term, send); err != nil {
		return err
	}
	t.resting.answered(id, &sent, resp)
	var refusal error
	if !resp.Success {
		refusal = fmt.Errorf("refuses the entries after index %d", args.PrevLogEntry)
	}
	t.cfg.OnReplicated(string(id), args.Term, refusal)
	return nil
}

// InstallSnapshot implements raft.Transport. If there is no connection to the member, it closes data, which
// releases the snapshot, waits until there is one, and returns the error. The library then opens a newer
// snapshot.
func (t *Transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress,
	args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	t.cfg.OnReplicated(string(id), args.Term, errNeedsSnapshot)
	err := t.NetworkTransport.InstallSnapshot(id, Target(id, target), args, resp, data)
	for err != nil && t.cfg.ResumeSnapshot != nil {
		rest, size, ok := t.cfg.ResumeSnapshot(string(id), string(target), args.Term, data)
		if !ok {
			break
		}
		again := *args
		again.Size = size
		err = t.NetworkTransport.InstallSnapshot(id, Target(id, target), &again, resp, rest)
	}
	if err == nil {
		return nil
	}
	t.cfg.OnReplicated(string(id), args.Term, fmt.Errorf("does not take a snapshot: %w", err))
	var unreachable *unreachableError
	if snapshot, ok := data.(io.Closer); ok && errors.As(err, &unreachable) {
		err = errors.Join(err, snapshot.Close(), t.retry(id, target, args.Term, func() error {
			conn, err := t.streams.Dial(Target(id, target), t.cfg.Timeout)
			if err != nil {
				return err
			}
			return conn.Close()
		}))
	}
	return err
}

// retry repeats an idempotent call of a leader until the member answers, or until this node no longer sends it
// the log. The library would pause after each failure, up to ten seconds, and a member that is back would not
// receive the log during the pause. If another member failed in that time, nothing could be committed.
func (t *Transport) retry(id raft.ServerID, target raft.ServerAddress, term uint64, call func() error) error {
	backoff := firstPause
	for {
		err := call()
		if err == nil {
			return nil
		}
		t.cfg.OnReplicated(string(id), term, fmt.Errorf("does not take the log: %w", err))
		if !t.cfg.Sends(string(id), string(target), term) {
			return err
		}
		_, unreachable := errors.AsType[*unreachableError](err)
		_, refused := errors.AsType[*RefusedError](err)
		pause := unreachablePause
		if !unreachable || refused {
			pause = backoff
			backoff = min(2*backoff, longestPause)
		}
		if !unreachable && pause == longestPause { // failed dials have their own log lines
			t.failures.Warn(t.cfg.Logger, "log for "+string(id),
				"cannot send the log to a member", "peer", string(id), "error", err)
		}
		select {
		case <-time.After(pause):
		case <-t.done:
			return err
		}
	}
}
