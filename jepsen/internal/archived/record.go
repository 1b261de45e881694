// Package archived judges what a cluster does to the bucket of its archive: no object that is needed is missing, no
// orphan stays, and no redacted text stays. It also is that bucket.
//
// The bucket knows what was stored, served and deleted. Backups, taken all the time, say which objects the cluster
// needs. Their times are those of the cluster clock, which must follow this machine's.
package archived

import (
	"time"
)

// File is the name of a Record in the folder of a run.
const File = "archive.json"

// Record is what the bucket and the backups of a run have shown.
type Record struct {
	// Grace is the nodes' --archive-grace.
	Grace time.Duration
	// Objects are all that were stored, or that a run has had, by name. Markers are not among them.
	Objects map[string]*Object
	// End is the state in which the cluster has come to rest, or the one in which the harness stopped waiting for that.
	End End
	// Verified has an entry for each member.
	Verified []Verification
	// Chats are the workloads that are not in the history.
	Chats []Chat `json:",omitempty"`
}

// Chat is a workload with a record and a checker of its own, whose timelines are archived too.
type Chat struct {
	Prefix string
	// Recalled are the ids of the messages and edits whose Text an acknowledged recall has removed.
	Recalled []string `json:",omitempty"`
}

// Object is the life of one object. A time is zero if that never happened.
type Object struct {
	// Stored, Served and Deleted are the first time of each. An object that is not Intact does not decompress.
	Stored, Served, Deleted time.Time `json:",omitzero"`
	Intact                  bool
	// Texts are the ids of the messages and edits whose Text the object has.
	Texts []string `json:",omitempty"`
	// Run is nil unless a backup has shown one with the object.
	Run *Run `json:",omitempty"`
}

// Run is the entries that an object stands for.
type Run struct {
	Timeline    string
	First, Last uint64
	// From and Until are the times of the first and the last backup that have the run.
	From, Until time.Time
}

// End compares the bucket with a backup, after the load.
type End struct {
	// Listed is all that the bucket has. Needed are the objects of the backup's runs.
	Listed, Needed []string
	// Waited is how long the cluster has had since the load.
	Waited time.Duration
}

// Verification is what came of a node's reading of all runs.
type Verification struct {
	Node string
	// Runs is how many the node has found intact, and Gets how many objects the bucket has served meanwhile.
	Runs, Gets int
	// Problems are the objects that the node calls lost or damaged.
	Problems []string `json:",omitempty"`
}
