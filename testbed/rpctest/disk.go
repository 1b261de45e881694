package rpctest

import (
	"tidemark/raftnode"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// openUnsynced opens a log whose segments are never synced. No test can tell, because none loses power.
func openUnsynced(o logstore.Options) (raftnode.Logs, error) {
	o.Disk = bubble.UnsyncedDisk{}
	store, err := logstore.Open(o)
	if err != nil {
		return nil, err
	}
	return store, nil
}
