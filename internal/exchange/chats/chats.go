// Package chats reads the exports of Slack, Telegram and Mattermost into a staging.Stage.
//
// All of them give messages of the type text, with the same attributes. Timelines and senders are named by what does
// not change between two exports, so a later export continues an earlier one.
package chats

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"

	"github.com/go-json-experiment/json/jsontext"

	"tidemark"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/jsonstream"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
)

// What all readers count as left out.
const (
	reactions    = "reactions"
	notices      = "notices, such as joins and new topics"
	fileContents = "files, of which the attribute attachments has the address"
)

// attachment is an element of the attribute attachments.
type attachment struct {
	Name string `json:"name,omitempty"`
	// Type is a media type.
	Type string `json:"type,omitempty"`
	Size int64  `json:"size,omitempty"`
	// URL is an address at the source, and Path one within the export.
	URL  string `json:"url,omitempty"`
	Path string `json:"path,omitempty"`
}

// message is what the sources have in common.
type message struct {
	timeline   tidemark.TimelineID
	id, sender string
	madeID     bool
	time       tidemark.Time
	text       string
	// attributes may have empty values, which are left out.
	attributes  map[string]string
	attachments []attachment
}

func (m *message) addTo(stage *staging.Stage, at staging.Place) error {
	maps.DeleteFunc(m.attributes, func(_, value string) bool { return value == "" })
	if len(m.attachments) > 0 {
		const key = "attachments"
		room := tidemark.MaxAttributesBytes - tidemark.AttributesFromMap(m.attributes).Size() - len(key)
		list, n := listOf(m.attachments, room)
		if n > 0 {
			m.attributes[key] = list
		}
		stage.LeftOut.Add(fileContents, n)
		stage.LeftOut.Add("files whose address does not fit into the attributes", len(m.attachments)-n)
	}
	return stage.Add(staging.Entry{
		Place: at, Kind: staging.Message, Time: m.time, MadeID: m.madeID,
		Draft: tidemark.Draft{
			Timeline: m.timeline, ID: tidemark.MessageID(m.id), Sender: m.sender, Type: "text",
			Payload: []byte(m.text), Attributes: tidemark.AttributesFromMap(m.attributes), ClientTime: m.time,
		},
	})
}

// listOf returns a JSON array of the first n attachments, as many as fit into room bytes.
func listOf(attachments []attachment, room int) (list string, n int) {
	var items [][]byte
	for room--; n < len(attachments); n++ {
		item, _ := json.Marshal(attachments[n]) // Texts and numbers always encode.
		if room -= len(item) + 1; room < 0 {
			break
		}
		items = append(items, item)
	}
	return "[" + string(bytes.Join(items, []byte(","))) + "]", n
}

// describe adds the source of a timeline, and its name unless that is empty.
func describe(
	stage *staging.Stage, at staging.Place, timeline tidemark.TimelineID, source staging.Source, name string,
) error {
	return stage.Add(staging.Entry{
		Place: at, Kind: staging.Settings, Draft: tidemark.Draft{Timeline: timeline}, Source: source, Name: name,
	})
}

// scalar is a string or a number. Versions of an export differ in which one they write.
type scalar string

// UnmarshalJSON implements json.Unmarshaler.
func (s *scalar) UnmarshalJSON(value []byte) error {
	text, ok := exchange.TextOf(value)
	if !ok && jsontext.Value(value).Kind() != 'n' {
		return errors.New("is no string and no number")
	}
	*s = scalar(text)
	return nil
}

// ignored is a value that is only counted.
type ignored struct{}

// UnmarshalJSON implements json.Unmarshaler.
func (*ignored) UnmarshalJSON([]byte) error { return nil }

func timeOf(field string, text scalar, times timetext.Parser) (tidemark.Time, error) {
	if text == "" {
		return tidemark.NoTime, fmt.Errorf("%s is missing", field)
	}
	at, err := times.Parse(string(text))
	if err != nil {
		return tidemark.NoTime, fmt.Errorf("%s %w", field, err)
	}
	return tidemark.TimeOf(field, at)
}

func newStream(source io.Reader) *jsonstream.Stream {
	return jsonstream.New(exchange.Text(source), exchange.MaxLineBytes)
}

// eachElement decodes the elements of the next array of a file, and rejects those that are no T.
func eachElement[T any](
	stage *staging.Stage, file string, stream *jsonstream.Stream, visit func(staging.Place, *T) error,
) error {
	return stream.Array(func() error {
		value, line, err := stream.Value()
		if err != nil {
			return err
		}
		at := staging.Place{File: file, Line: line}
		var element T
		if err := exchange.UnmarshalForeign(value, &element); err != nil {
			return stage.Reject(at, err)
		}
		return visit(at, &element)
	})
}
