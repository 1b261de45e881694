package backup

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"tidemark"
)

// Run is some entries of a timeline that an object of the archive has, in place of the backup.
type Run struct {
	// Object is the name in the bucket.
	Object      string
	Timeline    string
	First, Last uint64
}

// historyBytes is the size of a cluster's id with its epoch.
const historyBytes = len(tidemark.ClusterID{}) + 4

// timeOf returns the cluster clock in an applied record. It is zero for a cluster that has no id yet.
func timeOf(applied []byte) time.Time {
	p := parser{rest: applied}
	p.take(1 + 4*8) // version, index, term, and the indexes of the membership and of the last install
	p.take(int(p.uvarint()))
	p.take(historyBytes)
	nanos := p.take(8)
	if p.bad {
		return time.Time{}
	}
	return time.Unix(0, int64(binary.BigEndian.Uint64(nanos)))
}

// readRuns returns the runs of the timeline with a number, in their order.
func readRuns(db *pebble.DB, timeline string, number uint64) (runs []Run, err error) {
	records, err := db.NewIter(bounds(tableRun, number))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, records.Close()) }()
	for records.First(); records.Valid(); records.Next() {
		record, err := records.ValueAndErr()
		if err != nil {
			return nil, err
		}
		p := parser{rest: record}
		p.take(2) // version, and whether inboxes refer to the run
		owner := p.take(historyBytes)
		generation := p.uvarint()
		run := Run{Timeline: timeline, First: p.uvarint(), Last: seqOf(records.Key())}
		for range 4 { // sizes and counts
			p.uvarint()
		}
		random := p.take(8)
		if p.bad || run.Last < run.First {
			return nil, damaged("timeline %q has a malformed run under the key %x", timeline, records.Key())
		}
		cluster := tidemark.ClusterID(owner)
		epoch := binary.BigEndian.Uint32(owner[len(cluster):])
		run.Object = fmt.Sprintf("%s.%d/%d/%d-%d-%x", cluster, epoch, generation, number, run.Last, random)
		runs = append(runs, run)
	}
	return runs, records.Error()
}

// bounds are those of one timeline's keys in a table.
func bounds(table byte, number uint64) *pebble.IterOptions {
	return &pebble.IterOptions{
		LowerBound: binary.BigEndian.AppendUint64([]byte{table}, number),
		UpperBound: binary.BigEndian.AppendUint64([]byte{table}, number+1),
	}
}

// seqOf returns the SeqID in the key of a message or a run, or 0 if the key is malformed.
func seqOf(key []byte) uint64 {
	if len(key) != 1+8+8 {
		return 0
	}
	return binary.BigEndian.Uint64(key[1+8:])
}
