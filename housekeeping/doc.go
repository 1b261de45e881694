// Package housekeeping is what the leader does by itself. It erases users, ends mutes, trims what has expired and what
// retention policies let go, trims the change feed, works off what deletions have left, builds indexes of older data,
// and moves old entries to the archive.
//
// Each of these is a job of one runner (housekeeping/jobs), and housekeeping.go lists them. An item that fails
// holds up no other, except in the job dialog-index, which takes the timelines strictly in order.
//
// It decides nothing on a replica: it proposes commands, and every replica applies the same ones,
// whatever its clock says. What is deleted by its age is judged by the time that a majority's clocks
// agree on (Node.AgreedTime); while they do not agree, nothing is old. What can be undone goes by the cluster clock.
//
// It must never import a door, raftnode or pebblestore: it knows the node and the store by the
// interfaces that it declares itself.
package housekeeping
