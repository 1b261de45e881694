package model

import (
	"time"

	"tidemark/housekeeping/archive/bucket/buckettest"
)

// These steps change nothing in the reference.

// pause lets the leader archive what is quiet.
func pause(w *world) bool {
	w.log(w.live, "a pause")
	time.Sleep(archiveAfter + 2*round)
	return true
}

// outlastGrace lets each cluster delete its garbage. It waits for a drill, which makes that dangerous.
func outlastGrace(w *world) bool {
	if w.drill == nil {
		return false
	}
	w.passExpiries(shortTimer)
	w.log(w.live, "the grace of the archive passes")
	time.Sleep(grace + 4*round)
	return true
}

func restartNode(w *world) bool {
	s := w.someSite()
	n := pick(w, s.cluster.Nodes())
	if w.chance(2) {
		w.log(s, "%s crashes", n.ID)
		n.Crash()
	} else {
		w.log(s, "%s restarts", n.ID)
		n.Stop()
	}
	n.Start()
	s.cluster.WaitReady()
	return true
}

func restartGateway(w *world) bool {
	w.log(w.live, "the gateway restarts")
	w.gateway.stop()
	w.gateway.start(w)
	return true
}

// switchBackend begins or ends an outage of the backend. The next judge ends it too.
func switchBackend(w *world) bool {
	down := !w.backend.down.Load()
	w.log(w.live, "the backend is down: %v", down)
	w.backend.down.Store(down)
	return true
}

// failBucket lets the leader meet a failing bucket. An upload whose answer is lost leaves an orphan with its texts.
func failBucket(w *world) bool {
	fault := pick(w, []buckettest.Fault{buckettest.Fail, buckettest.LoseAnswer, buckettest.Drop})
	w.log(w.live, "the bucket has the fault %d for writes", fault)
	w.live.bucket.Set(fault, buckettest.Put, buckettest.Delete)
	time.Sleep(archiveAfter + 2*round)
	w.live.bucket.Set(buckettest.None)
	return true
}
