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
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"tidemark"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/jsonstream"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
)

// What all readers count as left out.
const (
	profiles     = "further fields of users"
	notices      = "notices, such as joins and new topics"
	fileContents = "files, of which the attribute attachments has the address"
)

// message is what the sources have in common.
type message struct {
	timeline   tidemark.TimelineID
	id, sender string
	madeID     bool
	time       tidemark.Time
	// text is the body, and words the main text: see staging.Entry.Words.
	text, words string
	// markup is what staging.SourceMarkup hashes. That is stored, so it must not change.
	markup string
	parent uint64
	edited bool
	// mentions has users of the source.
	mentions  []string
	everybody bool
	// root is the id of the first message of its thread, and rootOrdinal its staging.Entry.Root.
	root        string
	rootOrdinal uint64
	// moreReactions says that the source counts more than it lists.
	reactions     []staging.Reaction
	moreReactions bool
	// attributes may have empty values, which are left out.
	attributes  map[string]string
	attachments []staging.Attachment
}

// spareBytes of the attributes stay free for a suffix of staging.ReplyTo, and for staging.SourceTime.
const spareBytes = 64

// maxMentions bounds the attribute staging.Mentions.
const maxMentions = 50

// complete adds the attributes that stand for the other fields.
func (m *message) complete(stage *staging.Stage) {
	if m.edited {
		m.attributes[staging.Edited] = "true"
	}
	if m.text != m.words {
		m.attributes[staging.SourceWords] = staging.WordsOf(m.words)
	}
	if m.text != m.words || m.text != m.markup {
		m.attributes[staging.SourceMarkup] = staging.WordsOf(m.markup)
	}
	tidy(stage, m.attributes)
	slices.Sort(m.mentions)
	if m.mentions = slices.Compact(m.mentions); len(m.mentions) > 0 {
		stage.LeftOut.Add("mentions that do not fit into the attributes", len(m.mentions)-maxMentions)
		m.mentions = m.mentions[:min(len(m.mentions), maxMentions)]
		m.attributes[staging.Mentions] = strings.Join(m.mentions, " ")
	}
	if len(m.attachments) == 0 {
		return
	}
	for i, file := range m.attachments {
		if file.Path != "" {
			m.attachments[i].Path = stage.FilePrefix() + file.Path
		}
	}
	used := tidemark.AttributesFromMap(m.attributes).Size() + len(staging.Attachments) + spareBytes
	for _, user := range m.mentions {
		used += max(len(stage.Users().Principal(user))-len(user), 0)
	}
	list, n := listOf(m.attachments, tidemark.MaxAttributesBytes-used)
	if n > 0 {
		m.attributes[staging.Attachments] = list
	}
	for i, file := range m.attachments {
		switch {
		case file.Missing != "":
			stage.LeftOut.Add("files that Slack has deleted or hidden", 1)
		case file.Path == "" && file.URL == "":
			stage.LeftOut.Add("files that were not exported", 1)
		case i < n:
			stage.LeftOut.Add(fileContents, 1)
		default:
			stage.LeftOut.Add("files whose address does not fit into the attributes", 1)
		}
	}
}

func (m *message) addTo(stage *staging.Stage, at staging.Place) error {
	// Its readers saw something that the export lacks, such as a photo that destroys itself.
	if m.text == "" && len(m.attachments) == 0 {
		m.text = "The export has no content for this message."
	}
	m.complete(stage)
	return stage.Add(staging.Entry{
		Place: at, Kind: staging.Message, Time: m.time, MadeID: m.madeID,
		Words: staging.WordsOf(m.words), Parent: m.parent, Root: m.rootOrdinal,
		Reactions: m.reactions, AllReactions: !m.moreReactions,
		Tagging: exchange.Tagging{
			Plain: stage.MentionTags(m.mentions, m.everybody), Reply: m.root != "", To: tidemark.MessageID(m.root),
		},
		Draft: tidemark.Draft{
			Timeline: m.timeline, ID: tidemark.MessageID(m.id), Sender: m.sender, Type: "text",
			Payload: []byte(m.text), Attributes: tidemark.AttributesFromMap(m.attributes), ClientTime: m.time,
		},
	})
}

// addPlaceholder adds a notice that begins a thread, and would be left out otherwise. It mentions nobody.
func (m *message) addPlaceholder(stage *staging.Stage, at staging.Place, text string) error {
	notice := message{
		timeline: m.timeline, id: string(staging.PlaceholderID(tidemark.MessageID(m.id))), sender: m.sender,
		time: m.time, text: text, words: m.id, attributes: map[string]string{},
	}
	return notice.addTo(stage, at)
}

// listOf returns a JSON array of the first n attachments, as many as fit into room bytes.
func listOf(attachments []staging.Attachment, room int) (list string, n int) {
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

// renaming returns the markup function of a source that writes mentions as @user.
func (m *message) renaming(stage *staging.Stage, known map[string]bool) func(string) string {
	return func(text string) string {
		text, users := stage.Users().Rename(text, known)
		m.mentions = append(m.mentions, users...)
		return text
	}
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
