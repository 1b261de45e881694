package chats

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"tidemark"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/jsonstream"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
)

// telegramMessage is described at https://core.telegram.org/import-export.
type telegramMessage struct {
	ID   scalar `json:"id"`
	Type string `json:"type"`
	// Date is in the zone of the computer that made the export. Older exports have no Unixtime.
	Date          scalar       `json:"date"`
	Unixtime      scalar       `json:"date_unixtime"`
	From          string       `json:"from"`
	FromID        scalar       `json:"from_id"`
	ForwardedFrom string       `json:"forwarded_from"`
	ReplyTo       scalar       `json:"reply_to_message_id"`
	ReplyToPeer   scalar       `json:"reply_to_peer_id"`
	Text          telegramText `json:"text"`
	StickerEmoji  string       `json:"sticker_emoji"`

	Photo     string `json:"photo"`
	PhotoSize int64  `json:"photo_file_size"`
	File      string `json:"file"`
	FileName  string `json:"file_name"`
	FileSize  int64  `json:"file_size"`
	MimeType  string `json:"mime_type"`

	Reactions []struct {
		Count int `json:"count"`
	} `json:"reactions"`
	Poll struct {
		Question telegramText `json:"question"`
	} `json:"poll"`
	Others map[string]ignored `json:",embed"`
}

// telegramContents are members of a message that have no counterpart here.
var telegramContents = map[string]string{
	"location_information": "locations", "contact_information": "contacts", "invoice_information": "invoices",
	"game_title": "games", "todo_list": "checklists", "giveaway_information": "giveaways",
	"rich_message": "contents of rich messages",
}

var telegramFormats = []string{"bold", "italic", "underline", "strikethrough", "code", "pre", "spoiler", "blockquote"}

// telegramText is a string, or an array of strings and formatted parts.
type telegramText struct {
	plain     string
	formatted bool
}

// UnmarshalJSON implements json.Unmarshaler.
func (t *telegramText) UnmarshalJSON(value []byte) error {
	if jsontext.Value(value).Kind() != '[' {
		return (*scalar)(&t.plain).UnmarshalJSON(value)
	}
	var parts []jsontext.Value
	if err := exchange.UnmarshalForeign(value, &parts); err != nil {
		return err
	}
	var plain strings.Builder
	for _, part := range parts {
		if text, ok := exchange.TextOf(part); ok {
			plain.WriteString(text)
			continue
		}
		var entity struct {
			Type string `json:"type"`
			Text string `json:"text"`
			Href string `json:"href"`
		}
		if err := exchange.UnmarshalForeign(part, &entity); err != nil {
			return err
		}
		plain.WriteString(entity.Text)
		if entity.Href != "" && entity.Href != entity.Text {
			plain.WriteString(" (" + entity.Href + ")")
		}
		t.formatted = t.formatted || slices.Contains(telegramFormats, entity.Type)
	}
	t.plain = plain.String()
	return nil
}

type telegramReader struct {
	stage  *staging.Stage
	file   string
	stream *jsonstream.Stream
	times  timetext.Parser
	// owner is the user whose account was exported, if the export says so.
	owner string
	// chats has the ids that were read.
	chats map[scalar]bool
}

// telegramChat is what is known of the chat that is being read.
type telegramChat struct {
	at             staging.Place
	id, name, kind scalar
	// senders has the first two.
	senders []string
}

// ReadTelegram reads the result.json of an account or of one chat.
func ReadTelegram(stage *staging.Stage, in *staging.Input, times timetext.Parser) error {
	r := telegramReader{stage: stage, file: in.Name, stream: newStream(in), times: times, chats: map[scalar]bool{}}
	if r.stream.Peek() != '{' {
		_, err := r.stream.Token()
		if err == nil {
			err = errors.New("it is no object")
		} else if errors.Is(err, io.EOF) {
			err = errors.New("the file is empty")
		}
		return fmt.Errorf("%w; give the result.json of an export in the format JSON", err)
	}
	if err := r.readChat(true); err != nil {
		return err
	}
	if len(r.chats) == 0 {
		return errors.New("it is no result.json of Telegram with chats: it has no member messages")
	}
	return r.stream.End()
}

// readChat reads a chat, or at the top the export of an account, which has lists of chats.
func (r *telegramReader) readChat(top bool) error {
	var chat telegramChat
	err := r.stream.Object(func(name string) error {
		switch {
		case name == "id":
			return r.read(name, &chat.id)
		case name == "name":
			return r.read(name, &chat.name)
		case name == "type":
			return r.read(name, &chat.kind)
		case name == "messages":
			return r.readMessages(&chat)
		case top && name == "personal_information":
			return r.member("user_id", r.readOwner)
		case top && (name == "chats" || name == "left_chats"):
			return r.member("list", r.readList)
		}
		return r.stream.Skip()
	})
	if err != nil || chat.at.Line == 0 {
		return err
	}
	timeline := tidemark.TimelineID(chat.id)
	for _, user := range r.membersOf(&chat) {
		if err := r.stage.AddMember(chat.at, timeline, user, 0); err != nil {
			return err
		}
	}
	return describe(r.stage, chat.at, timeline, r.sourceOf(&chat), string(chat.name))
}

func (r *telegramReader) readList() error {
	return r.stream.Array(func() error { return r.readChat(false) })
}

// member reads one member of the next object, and skips the others.
func (r *telegramReader) member(wanted string, read func() error) error {
	return r.stream.Object(func(name string) error {
		if name == wanted {
			return read()
		}
		return r.stream.Skip()
	})
}

func (r *telegramReader) read(name string, into *scalar) error {
	value, line, err := r.stream.Value()
	if err != nil {
		return err
	}
	if err := into.UnmarshalJSON(value); err != nil {
		return fmt.Errorf("line %d: %s %w", line, name, err)
	}
	return nil
}

func (r *telegramReader) readOwner() error {
	var id scalar
	err := r.read("user_id", &id)
	r.owner = telegramPeer(id)
	return err
}

// telegramPeer returns an id such as user42. Older exports have only the number.
func telegramPeer(id scalar) string {
	if id != "" && strings.Trim(string(id), "0123456789") == "" {
		return "user" + string(id)
	}
	return string(id)
}

// membersOf returns both sides of a personal chat, whose id is that of the other user.
func (r *telegramReader) membersOf(chat *telegramChat) []string {
	if !slices.Contains([]scalar{"personal_chat", "bot_chat", "saved_messages"}, chat.kind) {
		r.stage.Remarks.Add("groups and channels without participants, because Telegram exports none", 1)
		return nil
	}
	if chat.kind == "saved_messages" {
		return []string{cmp.Or(r.owner, telegramPeer(chat.id))}
	}
	// In older exports, the ids of senders differ from those of their chats and accounts.
	var members []string
	for _, user := range append(chat.senders, r.owner, telegramPeer(chat.id)) {
		if user != "" && len(members) < 2 && !slices.Contains(members, user) {
			members = append(members, user)
		}
	}
	return members
}

// sourceOf tells the chat from others with its id. Each account has its own chat with a user or a service, and users,
// basic groups and channels are numbered separately.
func (r *telegramReader) sourceOf(chat *telegramChat) staging.Source {
	peer := telegramPeer(chat.id)
	switch chat.kind {
	case "personal_chat", "bot_chat":
		owner := r.owner
		if i := slices.IndexFunc(chat.senders, func(user string) bool { return user != peer }); owner == "" && i >= 0 &&
			(len(chat.senders) == 1 || slices.Contains(chat.senders, peer)) {
			owner = chat.senders[i]
		}
		return staging.PrivateSource("telegram chat", owner, peer)
	case "saved_messages":
		return staging.PrivateSource("telegram notes", cmp.Or(r.owner, peer))
	case "replies", "verification_codes":
		return staging.PrivateSource("telegram service", r.owner)
	case "private_group":
		return "telegram group"
	}
	return "telegram channel"
}

func (r *telegramReader) readMessages(chat *telegramChat) error {
	chat.at = staging.Place{File: r.file, Line: r.stream.Line()}
	if chat.id == "" {
		return fmt.Errorf("line %d: the id of a chat must precede its messages, as Telegram writes it", chat.at.Line)
	}
	if r.chats[chat.id] {
		return fmt.Errorf("line %d: two chats have the id %s; export them one by one, "+
			"and import each with its own --prefix", chat.at.Line, chat.id)
	}
	r.chats[chat.id] = true
	return eachElement(r.stage, r.file, r.stream,
		func(at staging.Place, m *telegramMessage) error { return r.add(at, chat, m) })
}

func (r *telegramReader) add(at staging.Place, chat *telegramChat, t *telegramMessage) error {
	switch t.Type {
	case "service":
		r.stage.LeftOut.Add(notices, 1)
		return nil
	case "unsupported":
		r.stage.LeftOut.Add("messages that Telegram could not export", 1)
		return nil
	}
	sent, err := timeOf("date", cmp.Or(t.Unixtime, t.Date), r.times)
	if err != nil {
		return r.stage.Reject(at, err)
	}
	m := message{
		timeline: tidemark.TimelineID(chat.id), id: string(t.ID), sender: telegramPeer(t.FromID), time: sent,
		text:       cmp.Or(t.Text.plain, t.StickerEmoji, t.Poll.Question.plain),
		attributes: map[string]string{staging.SenderName: t.From, "forwarded_from": t.ForwardedFrom},
	}
	if len(chat.senders) < 2 && m.sender != "" && !slices.Contains(chat.senders, m.sender) {
		chat.senders = append(chat.senders, m.sender)
	}
	if t.ReplyToPeer == "" {
		m.attributes[staging.ReplyTo] = string(t.ReplyTo)
	} else {
		r.stage.LeftOut.Add("references of replies to other chats", 1)
	}
	for _, file := range []attachment{
		{Path: t.Photo, Type: "image/jpeg", Size: t.PhotoSize},
		{Path: t.File, Name: t.FileName, Type: t.MimeType, Size: t.FileSize},
	} {
		// A remark in brackets stands for a file that was not exported.
		if strings.HasPrefix(file.Path, "(") {
			file.Path = ""
		} else if file.Path == "" {
			continue
		}
		m.attachments = append(m.attachments, file)
	}
	r.countLeftOut(t)
	return m.addTo(r.stage, at)
}

func (r *telegramReader) countLeftOut(t *telegramMessage) {
	for _, reaction := range t.Reactions {
		r.stage.LeftOut.Add(reactions, reaction.Count)
	}
	if t.Text.formatted {
		r.stage.LeftOut.Add("formats of texts", 1)
	}
	if t.Poll.Question.plain != "" {
		r.stage.LeftOut.Add("results of polls", 1)
	}
	for name := range t.Others {
		if what, ok := telegramContents[name]; ok {
			r.stage.LeftOut.Add(what, 1)
		}
	}
}
