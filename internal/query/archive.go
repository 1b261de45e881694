package query

import (
	"fmt"
	"strconv"
	"strings"

	"tidemark"
	"tidemark/internal/raftlog"
)

// Object names an object of the archive. No name is used twice: one that is garbage must never count again.
type Object struct {
	// Owner is the cluster that wrote it. Only that one, or one that has adopted it, deletes it.
	Owner tidemark.History
	// Generation is the one of ArchiveState in which it was written.
	Generation uint64
	// Number is that of the timeline, and Last the last entry of the run.
	Number uint64
	Last   tidemark.SeqID
	Random uint64
}

// OwnerPrefix returns what the names of an owner's objects begin with.
func OwnerPrefix(owner tidemark.History) string {
	return fmt.Sprintf("%s.%d/", owner.Cluster, owner.Epoch)
}

// OwnerName returns the name by which operators know an owner.
func OwnerName(owner tidemark.History) string { return strings.TrimSuffix(OwnerPrefix(owner), "/") }

// ParseOwner is the inverse of OwnerPrefix. The slash may be missing.
func ParseOwner(text string) (owner tidemark.History, ok bool) {
	text = strings.TrimSuffix(text, "/")
	id, epoch, _ := strings.Cut(text, ".")
	// What does not parse is not written in the same way again.
	owner.Cluster, _ = tidemark.ParseClusterID("", id)
	number, _ := strconv.ParseUint(epoch, 10, 32)
	owner.Epoch = uint32(number)
	return owner, owner.Epoch > 0 && !owner.Cluster.IsZero() && OwnerPrefix(owner) == text+"/"
}

// GenerationPrefix returns what the names of an owner's objects of one generation begin with.
func GenerationPrefix(owner tidemark.History, generation uint64) string {
	return fmt.Sprintf("%s%d/", OwnerPrefix(owner), generation)
}

// String returns the name in the bucket.
func (o Object) String() string {
	return fmt.Sprintf("%s%d-%d-%016x", GenerationPrefix(o.Owner, o.Generation), o.Number, uint64(o.Last), o.Random)
}

// ParseObject is the inverse of Object.String.
func ParseObject(name string) (o Object, ok bool) {
	owner, rest, _ := strings.Cut(name, "/")
	if o.Owner, ok = ParseOwner(owner); !ok {
		return o, false
	}
	_, err := fmt.Sscanf(rest, "%d/%d-%d-%x", &o.Generation, &o.Number, (*uint64)(&o.Last), &o.Random)
	return o, err == nil && o.String() == name
}

// Run is some consecutive entries of a timeline that one object has, in place of the store.
type Run struct {
	Object Object
	// Timeline is set in errors, plans and listings.
	Timeline tidemark.TimelineID
	// Inbox is set in the error of a read that has met the run by a reference.
	Inbox tidemark.TimelineID
	// First is the first entry. The last one is in Object.
	First               tidemark.SeqID
	FirstTime, LastTime tidemark.Time
	// Previous is the digest before the first entry, and Digest that of the last one.
	Previous, Digest tidemark.Digest
	// Hash is the SHA-256 of the content, and Size its length. Stored is the length of the object.
	Hash         [32]byte
	Size, Stored uint64
}

// Entries counts them.
func (r *Run) Entries() uint64 { return uint64(r.Object.Last-r.First) + 1 }

// Has reports whether the run has an entry of the timeline with a number.
func (r *Run) Has(number uint64, seq tidemark.SeqID) bool {
	return number == r.Object.Number && r.First <= seq && seq <= r.Object.Last
}

// Blame returns an error about the run with the timeline that the caller has asked for. A client gives up that one.
func (r *Run) Blame(err error) error {
	if r.Inbox != "" {
		return &tidemark.TimelineError{Timeline: r.Inbox, Err: fmt.Errorf("it refers to %q: %w", r.Timeline, err)}
	}
	return &tidemark.TimelineError{Timeline: r.Timeline, Err: err}
}

// String describes the run for people.
func (r *Run) String() string {
	return fmt.Sprintf("entries %d to %d of %q", r.First, r.Object.Last, r.Timeline)
}

// RunContent is what a run has. Nobody changes it.
type RunContent struct {
	Run Run
	// Encoded has the hash of the run. Records are parts of it.
	Encoded []byte
	Records []RunRecord
}

// RunRecord is what the store had under one SeqID.
type RunRecord struct {
	// Last is that SeqID. A record of compacted entries also stands for some before it.
	Last tidemark.SeqID
	// Request is the hash in the dedupe entry of a revision entry. Deliveries is empty if there is no list.
	Message, Request, Deliveries []byte
}

// ArchivedError says that a read or a command needs the content of a run. Nothing was changed.
type ArchivedError struct{ Run Run }

func (e *ArchivedError) Error() string {
	return fmt.Sprintf("%v: %s are archived", tidemark.ErrArchiveUnavailable, &e.Run)
}

// Is reports whether target is tidemark.ErrArchiveUnavailable: so it is to a caller who cannot fetch the run.
func (e *ArchivedError) Is(target error) bool { return target == tidemark.ErrArchiveUnavailable }

// Held gives a read the contents of runs. The store never waits for one.
type Held interface {
	// Content returns nil for a run that is not at hand.
	Content(*Run) *RunContent
	// Short reports whether a page that has something shall end before such a run, and say that more follows.
	Short() bool
}

// Reads are all reads that may return an *ArchivedError. Only those of the Sight obey a Viewer.
type Reads interface {
	Sight
	Traces(tidemark.Principal, TracePosition) (TracePage, error)
	TrimPoint(tidemark.TimelineID, *tidemark.Policy, tidemark.Time) (TrimPoint, error)
	ListedInboxes(tidemark.TimelineID, tidemark.SeqID) ([]tidemark.TimelineID, error)
}

// RunPlan is what a policy asks the archive to do next for a timeline.
type RunPlan struct {
	// Content is nil if there is nothing to archive now. Of the name in Run, only Number and Last are set.
	Run     Run
	Content []byte
	// Referenced says that inboxes still refer to some of the entries.
	Referenced bool
	// Small, if it is not nil, is a small run directly before. It is better to thaw it, and to plan again.
	Small *Run
	// Due is when time alone may bring more work, or 0.
	Due tidemark.Time
}

// ArchiveState is what the replicated state says about the archive as a whole.
type ArchiveState struct {
	// Generation is in the names of new objects, since Begun. Only objects of the present generation can become runs,
	// so any other one that no run has is an orphan for good. Generations before Swept have no orphans.
	Generation, Swept uint64
	Begun             tidemark.Time
	// Runs have Entries together, in objects of Stored bytes. Garbage counts objects that wait for their deletion.
	Runs, Entries, Stored, Garbage uint64
	// Owners are this cluster, and those that it was restored or recovered from, if they had an archive. The last
	// one has begun the present generation.
	Owners []ArchiveOwner

	// Name is the owner as which the history NamedIn may write and delete. Any other history has this state from a
	// restore or a recovery. Both are zero before the first claim.
	Name, NamedIn tidemark.History
	// Homes identify the data directories of the voters, and differ in a copy of them.
	Homes []string
	// Seal is a random number in the marker of the present generation, and NextSeal that of the next one, or 0.
	Seal, NextSeal uint64
	// Location is a hash of the location in which the present generation began.
	Location uint64
	// Listed is the latest generation whose sweep was completed.
	Listed uint64
	// Compared is when all runs were last compared with a listing, and ComparedIn a hash of that location. The objects
	// of Missing runs were not there.
	Compared            tidemark.Time
	ComparedIn, Missing uint64
}

// Own returns the name under which a history writes, if it may.
func (s *ArchiveState) Own(h tidemark.History) tidemark.History {
	if s.NamedIn == h {
		return s.Name
	}
	return h
}

// DropInheritedAdoptions removes the adoptions that the history of an applied record may not have made itself.
//
// A state that was never claimed does not say who adopted. But no cluster adopts itself, so only this one can have
// adopted its direct predecessor.
func (s *ArchiveState) DropInheritedAdoptions(a *raftlog.Applied) {
	if s.NamedIn == a.History {
		return
	}
	predecessor := a.Parent.History
	if a.History.Epoch > 1 {
		predecessor = tidemark.History{Cluster: a.History.Cluster, Epoch: a.History.Epoch - 1}
	}
	for i := range s.Owners {
		if owner := &s.Owners[i]; !s.NamedIn.IsZero() || owner.History != predecessor {
			owner.Adopted, owner.Swept = 0, false
		}
	}
}

// ArchiveOwner is a cluster that has written objects.
type ArchiveOwner struct {
	History tidemark.History
	// Adopted is when an operator said that it is gone, or 0. Swept says that its orphans were found since.
	Adopted tidemark.Time
	Swept   bool
	// Foreign says that no run of this cluster has its objects. It was adopted to remove them.
	Foreign bool
}

// Owner returns the entry of a cluster, or nil.
func (s *ArchiveState) Owner(h tidemark.History) *ArchiveOwner {
	for i := range s.Owners {
		if s.Owners[i].History == h {
			return &s.Owners[i]
		}
	}
	return nil
}

// Garbage is an object that no run has had since a time.
type Garbage struct {
	Object Object
	Since  tidemark.Time
}

// RunPosition is where a listing of runs continues. The zero value is the start.
type RunPosition struct {
	Number uint64
	Seq    tidemark.SeqID
}

// RunPage is one step of a listing of runs. It may have none although more follow.
type RunPage struct {
	Runs []Run
	// Passed counts the runs that the step has looked at, whatever their timelines.
	Passed uint64
	Next   RunPosition
	More   bool
}
