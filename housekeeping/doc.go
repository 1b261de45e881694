// Package housekeeping is what the leader does by itself: it trims timelines by their retention
// policies, trims the change feed, removes idle cursors, compacts revision entries, works off what
// deletions have left, counts out references to messages that are gone, moves old entries to the archive,
// and runs the jobs that erase users.
//
// A round looks only at the timelines that were written to or have become due; see schedule.go. Messages whose
// lifetime has ended do not wait for a round; see expiry.go.
//
// It decides nothing on a replica: it proposes commands, and every replica applies the same ones,
// whatever its clock says. What is deleted by its age is judged by the time that a majority's clocks
// agree on (Node.AgreedTime); while they do not agree, nothing is old.
//
// It must never import a door, raftnode or pebblestore: it knows the node and the store by the
// interfaces that it declares itself.
package housekeeping
