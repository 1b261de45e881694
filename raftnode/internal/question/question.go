// Package question carries the small questions that reads wait for between nodes. A gRPC call costs more than the read
// itself, so they have a format of their own, on connections of peer.KindQuestions. Numbers are big-endian.
//
//	question                          answer
//	offset  size  field               offset  size  field
//	0       8     its number          0       8     the number of the question
//	8       1     Kind                8       8     term
//	9       8     argument            16      8     index
//	                                  24      8     all ones: 0.6 takes other values for a promise not to vote
//	                                  32      1     0, or which error it is; see failures
//	                                  33      1+n   the error as text
//
// A connection uses each number once. An answer therefore reaches only the caller that asked for it, however late it
// is, and was made after that caller had asked.
package question

import (
	"encoding/binary"
	"errors"
	"io"
	"math"

	"tidemark"
)

// Kind says what is asked. The values are part of the format: never renumber them.
type Kind uint8

const (
	// Term asks for Answer.Term, as peer.Service.Term does.
	Term Kind = 1
	// ReadIndex asks the leader for a read index, as peer.Service.ReadIndex does. The argument is the term of the
	// asking node. The answer is also a commit that a follower may apply: see package commits.
	ReadIndex Kind = 2
	// Commit asks the leader for Answer.Index and Answer.Term of a commit after the argument, and waits for one: see
	// commits.Announcer.
	Commit Kind = 3
)

// Question is what one node asks another.
type Question struct {
	Kind     Kind
	Argument uint64
}

// Answer has the fields that the Kind of its question names. The others are zero.
type Answer struct{ Term, Index uint64 }

const (
	questionBytes = 17
	answerBytes   = 34
	maxErrorBytes = 255
)

// failures are the errors that the asking node recognizes with errors.Is, by their code. Any other one has the code
// otherFailure.
var failures = map[byte]error{2: tidemark.ErrNotLeader, 3: tidemark.ErrNoLeader, 4: tidemark.ErrStopping}

const otherFailure = 1

// remoteError is an error that the other node has answered with.
type remoteError struct {
	text string
	// kind is one of failures, or nil.
	kind error
}

func (e remoteError) Error() string { return e.text }
func (e remoteError) Unwrap() error { return e.kind }

func appendQuestion(b []byte, number uint64, q Question) []byte {
	b = binary.BigEndian.AppendUint64(b, number)
	b = append(b, byte(q.Kind))
	return binary.BigEndian.AppendUint64(b, q.Argument)
}

func decodeQuestion(b *[questionBytes]byte) (number uint64, q Question) {
	return binary.BigEndian.Uint64(b[:]), Question{Kind(b[8]), binary.BigEndian.Uint64(b[9:])}
}

// reply is an answer or an error, with the number of its question.
type reply struct {
	number uint64
	answer Answer
	err    error
}

func appendReply(b []byte, r reply) []byte {
	b = binary.BigEndian.AppendUint64(b, r.number)
	b = binary.BigEndian.AppendUint64(b, r.answer.Term)
	b = binary.BigEndian.AppendUint64(b, r.answer.Index)
	b = binary.BigEndian.AppendUint64(b, math.MaxUint64)
	if r.err == nil {
		return append(b, 0, 0)
	}
	text := r.err.Error()
	text = text[:min(len(text), maxErrorBytes)]
	b = append(b, codeOf(r.err), byte(len(text)))
	return append(b, text...)
}

func codeOf(err error) byte {
	for code := byte(otherFailure + 1); failures[code] != nil; code++ {
		if errors.Is(err, failures[code]) {
			return code
		}
	}
	return otherFailure
}

// readReply reads one reply, with the help of b.
func readReply(from io.Reader, b *[answerBytes]byte) (reply, error) {
	if _, err := io.ReadFull(from, b[:]); err != nil {
		return reply{}, err
	}
	text := make([]byte, b[33])
	if _, err := io.ReadFull(from, text); err != nil {
		return reply{}, err
	}
	r := reply{number: binary.BigEndian.Uint64(b[:])}
	if code := b[32]; code != 0 {
		r.err = remoteError{string(text), failures[code]}
		return r, nil
	}
	r.answer = Answer{Term: binary.BigEndian.Uint64(b[8:]), Index: binary.BigEndian.Uint64(b[16:])}
	return r, nil
}
