package archive

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"tidemark/internal/raftlog"
)

// The leader alone cannot tell whether its location is the one that the others have, or whether its cluster is a copy.
// It asks the other voters.

// Voters are the other voting members of the cluster. All methods are safe for concurrent use.
type Voters interface {
	OtherVoters() []string
	// Consult returns what Archive.Answer of a member says.
	Consult(ctx context.Context, id string, question []byte) ([]byte, error)
}

// question asks a node for its home, and to read an object unless the name is empty.
type question struct {
	Name   string `json:"name,omitempty"`
	Size   uint64 `json:"size,omitempty"`
	SHA256 []byte `json:"sha256,omitempty"`
}

// answer is that of one node.
type answer struct {
	Home string `json:"home,omitempty"`
	Born int64  `json:"born,omitempty"`
	// Failure is empty if the node has read the object.
	Failure string `json:"failure,omitempty"`
}

func questionAbout(name string, content []byte) question {
	sum := sha256.Sum256(content)
	return question{Name: name, Size: uint64(len(content)), SHA256: sum[:]}
}

// Answer answers a question of the leader.
func (a *Archive) Answer(ctx context.Context, encoded []byte) ([]byte, error) {
	var q question
	if err := json.Unmarshal(encoded, &q); err != nil || q.Size > 2*raftlog.MaxEntryBytes {
		return nil, errors.New("the question about the archive is malformed")
	}
	reply := answer{Home: a.Home, Born: a.Born}
	if q.Name != "" {
		if err := a.look(ctx, q); err != nil {
			reply.Failure = err.Error()
		}
	}
	return json.Marshal(reply)
}

// look returns an error unless the node's location has an object.
func (a *Archive) look(ctx context.Context, q question) error {
	data, err := a.objects.get(ctx, q.Name, q.Size)
	if sum := sha256.Sum256(data); err == nil && !bytes.Equal(sum[:], q.SHA256) {
		return errors.New("the object store has not kept what was written")
	}
	return err
}

// poll asks all other voters at once. Each gives exactly one answer, at the latest when ctx ends. A failure names the
// node.
func (a *Archive) poll(ctx context.Context, q question) (answers <-chan answer, voters int) {
	if a.Voters == nil {
		return nil, 0
	}
	others, encoded := a.Voters.OtherVoters(), must(json.Marshal(q))
	all := make(chan answer, len(others))
	for _, id := range others {
		go func() {
			var reply answer
			data, err := a.Voters.Consult(ctx, id, encoded)
			if err == nil {
				err = json.Unmarshal(data, &reply)
			}
			if err != nil {
				reply.Failure = err.Error()
			}
			if reply.Failure != "" {
				reply.Failure = id + ": " + reply.Failure
			}
			all <- reply
		}()
	}
	return all, len(others)
}

// othersInMajority returns how many of some other voters make a majority with this one.
func othersInMajority(others int) int { return (others + 1) / 2 }

// witness returns an error unless a majority of the voters reads an object from their own locations. This node counts
// as one of them.
func (a *Archive) witness(ctx context.Context, name string, content []byte) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	answers, others := a.poll(ctx, questionAbout(name, content))
	var failures []string
	for lacking := othersInMajority(others); lacking > 0; {
		if reply := <-answers; reply.Failure == "" {
			lacking--
		} else if failures = append(failures, reply.Failure); len(failures) > others-othersInMajority(others) {
			slices.Sort(failures)
			return bucketError{fmt.Errorf("no majority of the voters reads what the leader has written, "+
				"so they may not share one --archive: %s", strings.Join(failures, "; "))}
		}
	}
	return nil
}

// homesPatience is how long the leader waits for the homes of the voters.
const homesPatience = 2 * time.Second

var errNoMajority = unavailable("no majority of the voters answers the leader")

// homes returns those of a majority of the voters or more, sorted. A home whose birth is known is there twice, also as
// HOME/BORN, because a leader at feature level 21 looks for the home alone.
func (a *Archive) homes(ctx context.Context) (homes []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, homesPatience)
	defer cancel()
	answers, others := a.poll(ctx, question{})
	replies := []answer{{Home: a.Home, Born: a.Born}}
	for range others {
		if reply := <-answers; reply.Failure == "" {
			replies = append(replies, reply)
		}
	}
	if len(replies) <= othersInMajority(others) {
		return nil, errNoMajority
	}
	for _, reply := range replies {
		if reply.Home == "" {
			continue
		}
		if homes = append(homes, reply.Home); reply.Born != 0 {
			homes = append(homes, fmt.Sprintf("%s/%d", reply.Home, reply.Born))
		}
	}
	slices.Sort(homes)
	return homes, nil
}

// areCopies reports whether some of the present data directories are copies of recorded ones, and none is an original.
// Directories that move one by one are no copies, because the leader records them in each round.
func areCopies(present, recorded []string) (copies bool) {
	for _, home := range present {
		// If both lists have the birth of a home, the entries with the birth decide.
		if slices.Contains(recorded, home) && !(hasBelow(present, home) && hasBelow(recorded, home)) {
			return false
		}
		id, _, _ := strings.Cut(home, "/")
		copies = copies || hasBelow(recorded, id)
	}
	return copies
}

// hasBelow reports whether one of the homes has further parts after a prefix.
func hasBelow(homes []string, prefix string) bool {
	return slices.ContainsFunc(homes, func(home string) bool { return strings.HasPrefix(home, prefix+"/") })
}
