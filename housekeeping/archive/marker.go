package archive

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strconv"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/internal/query"
)

// marker is the content of the object by which an owner says that this is its location, and that it is alive.
type marker struct {
	Generation uint64    `json:"generation"`
	Written    time.Time `json:"written"`
	// Expires is well after the owner would have written the next one.
	Expires time.Time `json:"expires"`
	// Seal was in the writer's log before it wrote the marker. A marker from below feature level 15 has none.
	Seal uint64 `json:"seal,omitempty,string"`
	// Nonce differs in each attempt, so that two locations never have the same bytes by chance.
	Nonce string `json:"nonce,omitempty"`
	// Reads names the latest former owners whose objects the owner may still need.
	Reads []string `json:"reads,omitempty"`
}

const (
	markerFile = "owner.json"
	// maxMarkerBytes has room for maxReads names.
	maxMarkerBytes = 1 << 10
	maxReads       = 12
)

func markerName(owner tidemark.History) string { return query.OwnerPrefix(owner) + markerFile }

// generationMarkerName is that of a second copy of a marker. A request that was given up may arrive late, and replace
// the owner's marker by an older one. It cannot replace this copy.
func generationMarkerName(owner tidemark.History, generation uint64) string {
	return query.GenerationPrefix(owner, generation) + markerFile
}

// disputeName is that of the object which says that two clusters write as one owner.
func disputeName(owner tidemark.History) string {
	return query.OwnerPrefix(owner) + "disputed/" + markerFile
}

func (a *Archive) readMarker(ctx context.Context, owner tidemark.History) (marker, error) {
	return a.readMarkerAt(ctx, markerName(owner))
}

func (a *Archive) readMarkerAt(ctx context.Context, name string) (m marker, err error) {
	data, err := a.objects.get(ctx, name, maxMarkerBytes)
	if err == nil && json.Unmarshal(data, &m) != nil {
		return marker{}, bucketError{fmt.Errorf("%s is malformed: %w", name, bucket.ErrNotFound)}
	}
	return m, err
}

// isAbsent reports whether an error says that there is no such object, or no directory yet.
func isAbsent(err error) bool {
	return errors.Is(err, bucket.ErrNotFound) || errors.Is(err, fs.ErrNotExist)
}

func random64() uint64 {
	var random [8]byte
	rand.Read(random[:])
	return binary.BigEndian.Uint64(random[:])
}

// location returns a hash of the node's location, which is never 0. It differs between histories too, so that a
// restored cluster does not rely on what its parent has seen.
func (a *Archive) location() uint64 {
	sum := sha256.Sum256(a.history().Append([]byte(bucket.Address(a.Bucket))))
	return binary.BigEndian.Uint64(sum[:]) | 1
}

// begin writes the marker, has a majority read it, and then begins the generation that it names. Every other copy of
// the location is stale from then on. The caller holds claiming.
func (a *Archive) begin(ctx context.Context) error {
	now, err := a.node.AgreedTime()
	if err != nil {
		return errClocks
	}
	state, err := a.state()
	if err == nil && state.NextSeal == 0 {
		if err = a.record(ctx, fsm.TendArchive{Intend: random64() | 1}); err == nil {
			state, err = a.state()
		}
	}
	if err != nil {
		return err
	}
	if state.NextSeal == 0 {
		return tidemark.ErrNotLeader // another leader has used the seal
	}
	own := a.own(&state)
	m := marker{
		Generation: state.Generation + 1, Written: now.UTC(), Expires: now.Add(2 * a.sweepEvery()).UTC(),
		Seal: state.NextSeal, Nonce: rand.Text(), Reads: formerOwners(&state, own),
	}
	if err := a.publish(ctx, own, &m); err != nil {
		return err
	}
	return a.record(ctx, fsm.TendArchive{Begin: true, Seal: m.Seal, Location: a.location(), Grace: a.PresentGrace()})
}

func formerOwners(state *query.ArchiveState, own tidemark.History) (names []string) {
	for _, owner := range state.Owners {
		if state.Runs > 0 && owner.History != own && !owner.Foreign {
			names = append(names, query.OwnerName(owner.History))
		}
	}
	return names[max(0, len(names)-maxReads):]
}

// publish writes both copies of a marker, and returns an error unless a majority reads it.
func (a *Archive) publish(ctx context.Context, own tidemark.History, m *marker) error {
	data, err := json.Marshal(m)
	if err != nil {
		return err
	}
	copied := generationMarkerName(own, m.Generation)
	for _, name := range []string{markerName(own), copied} {
		if err := a.objects.put(ctx, name, data); err != nil {
			return err
		}
		if err := a.look(ctx, questionAbout(name, data)); err != nil {
			return bucketError{fmt.Errorf("read back %s: %w", name, err)}
		}
	}
	return a.witness(ctx, copied, data)
}

func isMarker(name string) bool { return path.Base(name) == markerFile }

// markedGeneration is the inverse of generationMarkerName.
func markedGeneration(owner tidemark.History, name string) (generation uint64, ok bool) {
	generation, err := strconv.ParseUint(path.Base(path.Dir(name)), 10, 64)
	return generation, err == nil && name == generationMarkerName(owner, generation)
}
