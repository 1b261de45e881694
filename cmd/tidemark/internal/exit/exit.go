// Package exit maps errors to the exit status of the process, and to what an operator can do about
// them.
package exit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"

	"tidemark"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/raftnode"
	"tidemark/raftnode/logstore"
)

// These are the exit statuses. Scripts and supervisors may rely on them; docs/runbooks.md
// lists them.
const (
	// OK means success.
	OK = 0
	// Failed means that a call failed, or that a node could not start.
	Failed = 1
	// Usage means that flags, arguments or configuration are wrong. Nothing was done.
	Usage = 2
	// Broken means that a node must not go on with its data, because it is damaged, of a newer
	// format or of another node, or that a disk failed. Starting the node again does not help.
	Broken = 3
	// DiskFull means that a disk is full. A node that is started again waits for space.
	DiskFull = 4
	// Restart means that a node ended itself although nothing is wrong with its data, as after a
	// standstill. Start it again.
	Restart = 5
	// Unknown means that a write may or may not have been done.
	Unknown = 6
	// NoVerdict means that a test of a cluster has neither passed nor failed.
	NoVerdict = 7
	// Interrupted means that a signal ended a command, as in shells, or that a node got a second
	// signal and ended at once.
	Interrupted = 130
)

// ErrNoVerdict is returned when a test of a cluster could not judge it, whatever the cause.
var ErrNoVerdict = errors.New("no verdict")

// UsageError is a mistake on the command line or in the configuration.
type UsageError struct{ Err error }

func (e *UsageError) Error() string { return e.Err.Error() }
func (e *UsageError) Unwrap() error { return e.Err }

// Usagef returns a *UsageError.
func Usagef(format string, args ...any) error { return &UsageError{fmt.Errorf(format, args...)} }

// Status returns the exit status for an error.
func Status(err error) int {
	_, usage := errors.AsType[*UsageError](err)
	_, standstill := errors.AsType[*raftnode.Standstill](err)
	switch {
	case err == nil:
		return OK
	case usage:
		return Usage
	case errors.Is(err, ErrNoVerdict):
		return NoVerdict
	case errors.Is(err, tidemark.ErrOutcomeUnknown):
		return Unknown
	case isOfArchive(err):
		return Failed
	case errors.Is(err, tidemark.ErrDiskFull), errors.Is(err, syscall.ENOSPC):
		return DiskFull
	case standstill || errors.Is(err, raftnode.ErrRestart):
		return Restart
	case isAny(err, tidemark.ErrCorrupt, tidemark.ErrNewerFormat, tidemark.ErrForeignData, tidemark.ErrRolledBack,
		tidemark.ErrDataLost, logstore.ErrOtherKind, raftnode.ErrRestoring, raftnode.ErrRecovering,
		raftnode.ErrSuperseded, backup.ErrDamaged):
		return Broken
	}
	return Failed
}

// isOfArchive reports whether the object store is the cause. What else the error wraps is then not about a node.
func isOfArchive(err error) bool {
	return isAny(err, tidemark.ErrArchiveUnavailable, tidemark.ErrArchiveDamaged)
}

func isAny(err error, targets ...error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}

// rebuild is for a node with unusable data. The error does not show whether any other copy exists.
const rebuild = "Keep the node's directory. If `tidemark status` shows that other members have a leader, " +
	"run `tidemark rebuild --data-dir DIR --endpoints HOST:PORT,…` for this node, then start it with " +
	"--join HOST:PORT. If it is the only member, restore a backup into a new directory."

const nothingListens = "Nothing listens there. Start the nodes, or name others with --endpoints."

// nextSteps are searched in order: specific errors stand before those that they may wrap.
var nextSteps = []struct {
	err  error
	next string
}{
	{tidemark.ErrOutcomeUnknown,
		"The write may or may not have been done. It is safe to repeat an append with the same --message-id: " +
			"it is never done twice. After another command, look at its effect before you repeat it."},
	{tidemark.ErrArchiveDamaged,
		"Do not rebuild a node: its data is intact. `tidemark archive verify` lists the objects that are lost or " +
			"damaged. Put them back from a copy of the bucket, then run the command again. If no copy is left, see " +
			"`tidemark archive give-up --help`."},
	{tidemark.ErrArchiveUnavailable,
		"Check the object store and the nodes' credentials for it; see `tidemark archive status` and the nodes' " +
			"logs. Then run the command again."},
	{tidemark.ErrWithheld,
		"A message has expired, and the cluster has yet to remove it; `tidemark status` says why. If it waits for " +
			"its clock and the clocks are right, run `tidemark clock reset`. Then run the command again."},
	{raftnode.ErrRestart, "Start the node again; nothing is wrong with its data."},
	{raftnode.ErrSuperseded,
		"Move the node's directory aside, and save the messages that only it has: run " +
			"`tidemark export --only-in OLD-DATA-DIR lost.jsonl` with the new cluster as --endpoints. Then start the " +
			"node with --join in place of --initial-cluster, and with a new certificate if its own is revoked. " +
			"To keep the old site instead, stop the new cluster for good, and delete the file " +
			"SUPERSEDED in each old data directory. If clients have used the new cluster, then back up the old one " +
			"and restore it: they refuse its earlier epoch."},
	{raftnode.ErrRestoring, "Run `tidemark restore` again; it starts over."},
	{raftnode.ErrRecovering,
		"The node may hold writes that its cluster has never accepted. If that cluster has a leader after all, run " +
			"`tidemark rebuild --data-dir DIR --endpoints HOST:PORT,…`, and start the node with --join, and with " +
			"--standby if it was one. Otherwise run the same `tidemark recover` again."},
	{backup.ErrDamaged, "Use another copy of the file, or the backups before it."},
	{tidemark.ErrDiskFull,
		"Make room: `tidemark status` shows which disk is full. Enlarge it, or move other files off it. " +
			"If messages may be removed for good, `trim`, `delete` and `policy set` still work on a full cluster. " +
			"A node that is started again waits for room."},
	{syscall.ENOSPC, "Make room, and try again. A node that is started again waits for room."},
	{tidemark.ErrForeignData, "Start the node with its own --data-dir and --node-id. Nothing was changed."},
	{tidemark.ErrRolledBack, rebuild + " If all members were rolled back, see `tidemark help recover`."},
	{logstore.ErrOtherKind, "Start the node with the --log-store that its directory has. Nothing was changed."},
	{tidemark.ErrNewerFormat, "Run the version of tidemark that wrote the data, or a newer one. Nothing was changed."},
	{raftnode.ErrDamagedFile,
		"Keep the node's directory: its messages may be intact. A start does without most such files. If the node " +
			"refuses to start and other members have a leader, run " +
			"`tidemark rebuild --data-dir DIR --endpoints HOST:PORT,…`, then start it with --join HOST:PORT. " +
			"If it has the last copy, `tidemark recover` with --standby or --peers replaces the file and keeps the " +
			"data. Only the file NODE must be written by hand: see docs/runbooks.md#a-damaged-disk."},
	{tidemark.ErrCorrupt, rebuild},
	{tidemark.ErrChangesTrimmed,
		"A consumer at this position has missed changes. Begin anew: note the position that " +
			"`tidemark changes --now` prints, read all timelines, then continue from that position."},
	{tidemark.ErrHistoryChanged,
		"The position is from another cluster, or from before a restore or a recovery. " +
			"Begin anew without a position, and compare what you have with `tidemark verify` or digests."},
	{tidemark.ErrDiverged,
		"The cluster does not hold what was read, as after a restore of older data. Check --endpoints and the " +
			"digest. Keep your copy: it may be the only one of the messages after the last equal one. " +
			"`tidemark read` shows the current messages."},
	{tidemark.ErrUnauthenticated,
		"Sign in with --token-file, or with --cert and --cert-key. The node's log says why it refuses credentials."},
	{tidemark.ErrPermissionDenied,
		"`tidemark whoami` and `tidemark can` show what you may do. An admin can grant more."},
	{tidemark.ErrAccessRecordNotFound, "`tidemark grants`, `role list` and `key list` show what there is."},
	{tidemark.ErrMemberNotReady,
		"If the member is catching up, try again when `tidemark member list` shows little lag. If not, see its log."},
	{tidemark.ErrStale, "Raise --max-staleness, or ask other nodes with --endpoints."},
	{tidemark.ErrNotCaughtUp, "The node lags behind. Ask another one, or wait; `tidemark status` shows the lag."},
	{tidemark.ErrNoLeader,
		"A majority of the members must run and reach each other; `tidemark status` shows what a node sees."},
	{tidemark.ErrOverloaded, "Try again later, or make fewer calls at once."},
	{syscall.EADDRINUSE,
		"Something listens there already: another process, or another port of this node. " +
			"Stop it, or choose another address."},
	{syscall.ECONNREFUSED, nothingListens},
	{context.DeadlineExceeded,
		"There was no answer within --timeout. Check that the nodes at --endpoints run, or raise --timeout."},
}

// NextStep says what an operator can do about the error. It is empty if the error itself says so.
func NextStep(err error) string {
	if _, usage := errors.AsType[*UsageError](err); usage {
		return "See `tidemark help`, or --help after the command."
	}
	if _, standstill := errors.AsType[*raftnode.Standstill](err); standstill {
		return "Start the node again. " +
			"Send the file standstill.txt in its data directory to the developers: it has the stacks."
	}
	explained := errors.Is(err, tidemark.ErrOutcomeUnknown) || isOfArchive(err)
	if next := connectionStep(err.Error()); next != "" && !explained {
		return next
	}
	for _, step := range nextSteps {
		if errors.Is(err, step.err) {
			return step.next
		}
	}
	return ""
}

// connectionStep is NextStep for a connection that failed. gRPC passes on nothing but a text of it.
func connectionStep(text string) string {
	const clientPort = "--endpoints needs the client port (--listen, 7400 by default), not the Raft or HTTP port."
	unconnected := strings.Contains(text, "not connected: ")
	has := func(cause error) bool { return strings.Contains(text, cause.Error()) }
	switch {
	case strings.Contains(text, "tls: "):
		return "TLS failed. Check that the node has certificates, that --ca trusts them and that they name the host " +
			"in --endpoints, and that --cert is valid."
	case strings.Contains(text, "server preface") && strings.Contains(text, "frame too large"):
		return "That port does not speak gRPC. " + clientPort
	case strings.Contains(text, "server preface"), unconnected && (has(syscall.EPIPE) || has(syscall.ECONNRESET)):
		return "The node closed the connection. " + clientPort + " If the node has certificates, connect with --ca. " +
			"A node also closes connections that come faster than its limits allow."
	case unconnected && has(syscall.ECONNREFUSED):
		return nothingListens
	case strings.HasPrefix(text, "search server ") && has(syscall.ECONNREFUSED):
		return "Nothing listens there. Start `tidemark search serve`, or name another server with --search-url."
	case unconnected && (strings.Contains(text, "no such host") || strings.Contains(text, "name resolver")):
		return "The host name has no address. Check --endpoints."
	}
	return ""
}
