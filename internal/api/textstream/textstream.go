// Package textstream is the format of the signals that carry streamed text. docs/build/streaming.md describes it.
package textstream

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// Type is that of the signals.
	Type = "tidemark.stream"
	// MaxPieceBytes leaves room for the two numbers in a signal.
	MaxPieceBytes = 16_000
	// Life is how long a device shows a text after its last piece. While a writer only repeats its text, a gateway
	// sends an empty piece after each KeepAlive.
	Life, KeepAlive = 8 * time.Second, 2 * time.Second
)

// ErrRestricted is returned when a user streams text, and gateways pass that only from backends.
var ErrRestricted = fmt.Errorf("%w: only a backend or an --unchecked-user may stream text, because nothing checks it",
	tidemark.ErrPermissionDenied)

// BackendVerbs mark a backend: it has one of them on a timeline, without taking part in it.
const BackendVerbs = tidemark.VerbAppendAs | tidemark.VerbModerate

// MayShow reports whether an app might take a signal for streamed text, whatever its payload. The device layers compare
// the type exactly, but other code may ignore case or invisible characters, or stop at a zero byte.
func MayShow(s *pb.SignalRequest) bool {
	name, _, _ := strings.Cut(s.GetType(), "\x00")
	visible := strings.Map(func(r rune) rune {
		if r == ' ' || !unicode.IsPrint(r) {
			return -1
		}
		return r
	}, name)
	return strings.EqualFold(visible, Type)
}

// Key names a stream. It has the user, so that nobody can disturb the stream of another one.
type Key struct {
	Timeline, User string
	SeqID          uint64
}

// Piece is some bytes of a stream. It may begin or end within a character.
type Piece struct {
	Key
	Offset int
	Text   []byte
}

// Payload returns that of a piece's signal.
func Payload(seq tidemark.SeqID, offset int, text []byte) []byte {
	return fmt.Appendf(nil, "%d %d %s", seq, offset, text)
}

// Parse returns the piece in a signal for one timeline, if it has one. The signal may be nil.
func Parse(s *pb.SignalRequest) (Piece, bool) {
	if s.GetType() != Type || len(s.GetTimelines()) != 1 {
		return Piece{}, false
	}
	parts := bytes.SplitN(s.GetPayload(), []byte(" "), 3)
	if len(parts) < 3 {
		return Piece{}, false
	}
	seq, badSeq := strconv.ParseUint(string(parts[0]), 10, 64)
	offset, badOffset := strconv.ParseUint(string(parts[1]), 10, 30)
	p := Piece{Key{s.GetTimelines()[0], tidemark.UserOf(s.GetSender()), seq}, int(offset), parts[2]}
	return p, badSeq == nil && badOffset == nil && p.End() <= tidemark.MaxPayloadBytes
}

// End returns the offset after the piece.
func (p Piece) End() int { return p.Offset + len(p.Text) }

// Extends reports whether the piece continues a text of some length without a gap.
func (p Piece) Extends(length int) bool { return p.Offset <= length && length < p.End() }

// After returns what the piece adds to a text of some length, which is at least its offset.
func (p Piece) After(length int) []byte { return p.Text[min(length-p.Offset, len(p.Text)):] }

// Restarts reports whether the piece begins the text anew, after a stream whose last piece has come so long ago.
func (p Piece) Restarts(silence time.Duration) bool {
	return silence >= Life && p.Offset == 0 && len(p.Text) > 0
}

// maxStreams bounds what a gateway keeps for a subscription, and a device for all its conversations.
const maxStreams = 64

// Recent has a value for each of the streams that have grown last. Its zero value is empty.
type Recent[V any] []stream[V]

type stream[V any] struct {
	key   Key
	value V
}

// Get returns the zero value for an unknown stream.
func (r Recent[V]) Get(key Key) (value V) {
	if at := slices.IndexFunc(r, func(s stream[V]) bool { return s.key == key }); at >= 0 {
		return r[at].value
	}
	return value
}

// Put makes a stream the most recent one.
func (r *Recent[V]) Put(key Key, value V) {
	r.Delete(func(k Key) bool { return k == key })
	if len(*r) == maxStreams {
		*r = slices.Delete(*r, 0, 1)
	}
	*r = append(*r, stream[V]{key, value})
}

// Timelines returns that of each stream.
func (r Recent[V]) Timelines() (ids []string) {
	for _, s := range r {
		ids = append(ids, s.key.Timeline)
	}
	return ids
}

// Delete forgets the streams that match.
func (r *Recent[V]) Delete(matches func(Key) bool) {
	*r = slices.DeleteFunc(*r, func(s stream[V]) bool { return matches(s.key) })
}
