package kit

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/rpc/tidemarkv1"
)

// PrintMessage prints a message of the API. JSON has the field names of the .proto file.
func PrintMessage(a *App, message proto.Message, asTable func(*Table)) error {
	document, err := JSONOf(message)
	if err != nil {
		return err
	}
	return a.PrintOne(document, asTable)
}

// PrintMessages is PrintMessage for a list.
func PrintMessages[M proto.Message](a *App, messages []M, asTable func(*Table)) (err error) {
	documents := make([]json.RawMessage, len(messages))
	for i, message := range messages {
		if documents[i], err = JSONOf(message); err != nil {
			return err
		}
	}
	return PrintList(a, documents, documents, asTable)
}

// JSONOf renders a message of the API. Protojson adds spaces at random, to keep anyone from relying
// on them. Printing the result again removes them.
func JSONOf(message proto.Message) (json.RawMessage, error) {
	return protojson.MarshalOptions{UseProtoNames: true, EmitDefaultValues: true}.Marshal(message)
}

// ParticipantDocument is a participant in JSON.
type ParticipantDocument struct {
	Timeline   tidemark.TimelineID `json:"timeline"`
	User       tidemark.Principal  `json:"user"`
	Role       string              `json:"role"`
	FirstSeqID uint64              `json:"first_seq_id,string"`
	JoinedAt   time.Time           `json:"joined_at"`
}

// ParticipantDocumentOf converts a participant that a node returned.
func ParticipantDocumentOf(p *tidemark.Participant) ParticipantDocument {
	return ParticipantDocument{p.Timeline, p.User, p.Role.String(), uint64(p.First), p.JoinedTime.Go()}
}

// PositionText renders a log index and its cluster for people.
func PositionText(p *tidemarkv1.LogPlace) string {
	text := fmt.Sprintf("index %d of cluster %s", p.GetIndex(), cmp.Or(p.GetClusterId(), "without a name"))
	if p.GetEpoch() > 1 {
		text += fmt.Sprintf(", epoch %d", p.GetEpoch())
	}
	return text
}

// SpanText writes long durations in days and hours, as flags take them.
func SpanText(d time.Duration) string {
	const day = 24 * time.Hour
	if d < 2*day {
		return strings.Replace(strings.Replace(d.String(), "m0s", "m", 1), "h0m", "h", 1)
	}
	d = d.Round(time.Hour)
	return strings.Replace(fmt.Sprintf("%dd%dh", d/day, d%day/time.Hour), "d0h", "d", 1)
}
