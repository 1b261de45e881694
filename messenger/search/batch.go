package search

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"github.com/blevesearch/bleve/v2"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
)

// A batch is written when it has this many documents, or bytes of text. Bleve needs about 100 bytes of memory for each
// byte of Chinese text in a batch.
const batchDocuments, batchBytes = 2000, 256 << 10

// batch collects changes of an index, and writes them in one transaction.
type batch struct {
	index *index
	// hits are by the ids of their documents. Nil removes the document.
	hits  map[string]*pb.SearchHit
	bytes int
	// since is the server time in nanoseconds before which putMessage leaves messages out; 0 for none.
	since int64
	// withheld has for each timeline the first withheld message that putMessage has left out. A write keeps it.
	withheld map[tidemark.TimelineID]tidemark.SeqID
}

func (x *index) newBatch() *batch {
	return &batch{index: x, hits: map[string]*pb.SearchHit{}, withheld: map[tidemark.TimelineID]tidemark.SeqID{}}
}

func (b *batch) full() bool { return len(b.hits) >= batchDocuments || b.bytes >= batchBytes }

func (b *batch) isTooOld(t time.Time) bool { return b.since > 0 && t.UnixNano() < b.since }

func (b *batch) put(hit *pb.SearchHit) {
	b.hits[idOf(hit)] = hit
	b.bytes += len(textOf(hit))
}

func (b *batch) remove(timeline tidemark.TimelineID, seq tidemark.SeqID) {
	b.hits[documentID(timeline, seq)] = nil
}

// putMessage leaves out references and revision entries, so each message is found once. It also leaves out reactions
// and the news of participations.
func (b *batch) putMessage(m *client.Message) {
	switch {
	case m.Source != nil || m.Revises != nil || m.Type == tidemark.ParticipationType:
	case m.Withheld != nil:
		b.remove(m.Timeline, m.SeqID)
		b.withheld[m.Timeline] = min(m.SeqID, cmp.Or(b.withheld[m.Timeline], m.SeqID))
	case m.Silent && tidemark.TagsOf(m.Attributes).IsReaction():
	case m.Revision != nil && m.Revision.Redacted:
		b.remove(m.Timeline, m.SeqID)
	case b.isTooOld(m.ServerTime):
		if m.Revision != nil { // its former text may still wait for the next expiry
			b.remove(m.Timeline, m.SeqID)
		}
	default:
		b.put(messageHit(m))
	}
}

// removeThrough removes the messages of a timeline up to and including last.
func (b *batch) removeThrough(timeline tidemark.TimelineID, last tidemark.SeqID) error {
	if last == 0 {
		return nil
	}
	from, through := documentID(timeline, 1), documentID(timeline, last)
	for id := range b.hits {
		if from <= id && id <= through {
			b.hits[id] = nil
		}
	}
	return b.index.view(func(reader *snapshot) error {
		ids, err := reader.FieldDictRange(fieldID, []byte(from), []byte(through))
		if err != nil {
			return err
		}
		defer ids.Close()
		for {
			id, err := ids.Next()
			if id == nil || err != nil {
				return err
			}
			b.hits[id.Term] = nil
		}
	})
}

// write makes the changes durable together with p, which may be nil. It empties the batch.
func (b *batch) write(p *progress) error {
	err := b.index.write(func(changes *bleve.Batch) error {
		for id, hit := range b.hits {
			if hit == nil {
				changes.Delete(id)
				continue
			}
			d, err := documentOf(hit)
			if err == nil {
				err = changes.IndexAdvanced(d)
			}
			if err != nil {
				return err
			}
		}
		if p != nil {
			encoded, err := json.Marshal(p)
			if err != nil {
				return err
			}
			changes.SetInternal(keyProgress, encoded)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("write the index: %w", err)
	}
	clear(b.hits)
	b.bytes = 0
	return nil
}
