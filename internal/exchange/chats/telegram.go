package chats

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"golang.org/x/text/transform"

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

	Reactions []countedReaction `json:"reactions"`
	Poll      *struct {
		Question telegramText `json:"question"`
		Others   fields       `json:",embed"`
	} `json:"poll"`
	Edited scalar `json:"edited"`
	// These repeat Edited and Text.
	EditedUnixtime ignored `json:"edited_unixtime"`
	Entities       ignored `json:"text_entities"`
	Others         fields  `json:",embed"`
}

var telegramFormats = []string{"bold", "italic", "underline", "strikethrough", "code", "pre", "spoiler", "blockquote"}

// telegramText is a string, or an array of strings and formatted parts.
type telegramText struct {
	plain     string
	formatted bool
	mentions  []string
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
			User scalar `json:"user_id"`
		}
		if err := exchange.UnmarshalForeign(part, &entity); err != nil {
			return err
		}
		plain.WriteString(entity.Text)
		if entity.Href != "" && entity.Href != entity.Text {
			plain.WriteString(" (" + entity.Href + ")")
		}
		if entity.User != "" {
			t.mentions = append(t.mentions, telegramPeer(entity.User))
		}
		t.formatted = t.formatted || slices.Contains(telegramFormats, entity.Type)
	}
	t.plain = plain.String()
	return nil
}

type telegramReader struct {
	roster
	// export has the file and its folder, whose name has the date of the export.
	export string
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
	// topics has the title of each topic of a forum, by the id of its first message.
	topics map[scalar]string
}

// ReadTelegram reads the result.json of an account or of one chat.
func ReadTelegram(stage *staging.Stage, in *staging.Input, times timetext.Parser) error {
	r := telegramReader{roster: newRoster(stage), file: in.Name, times: times, chats: map[scalar]bool{}}
	r.stream = jsonstream.New(transform.NewReader(exchange.Text(in), &telegramRepair{}), exchange.MaxLineBytes)
	if path, err := filepath.Abs(in.Name); err == nil && in.Name != exchange.Stdin {
		r.export = filepath.Base(filepath.Dir(path)) + "/" + filepath.Base(path)
	}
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
	chat := telegramChat{topics: map[scalar]string{}}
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
		countField(r.stage, name)
		return r.stream.Skip()
	})
	if err != nil || chat.at.Line == 0 {
		return err
	}
	c := conversation{
		timeline: tidemark.TimelineID(chat.id), source: r.sourceOf(&chat), members: r.membersOf(&chat),
		name: string(chat.name), title: string(chat.name),
	}
	c.direct = len(c.members) > 0
	if chat.kind == "saved_messages" {
		c.title = "Saved messages"
	}
	return r.describe(chat.at, &c)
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
		if t.Others["action"] == "topic_created" {
			chat.topics[t.ID] = stringOf(t.Others["title"])
		}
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
		attributes: map[string]string{staging.SenderName: t.From, staging.ForwardedFrom: t.ForwardedFrom},
		// Older exports give the start of Unix time, in their zone, for a message that was not edited.
		edited: t.Edited >= "1971", mentions: t.Text.mentions,
	}
	r.setText(&m, t)
	if len(chat.senders) < 2 && m.sender != "" && !slices.Contains(chat.senders, m.sender) {
		chat.senders = append(chat.senders, m.sender)
	}
	if t.ReplyToPeer == "" {
		m.attributes[staging.ReplyTo] = string(t.ReplyTo)
		m.attributes[staging.Topic] = chat.topics[t.ReplyTo]
	} else {
		r.stage.LeftOut.Add("references of replies to other chats", 1)
	}
	for _, file := range []staging.Attachment{
		{Path: t.Photo, Type: "image/jpeg", Size: t.PhotoSize, Export: r.export},
		{Path: t.File, Name: t.FileName, Type: t.MimeType, Size: t.FileSize, Export: r.export},
	} {
		// A remark in brackets stands for a file that was not exported.
		if strings.HasPrefix(file.Path, "(") {
			file.Path = ""
			file.Export = ""
		} else if file.Path == "" {
			continue
		}
		m.attachments = append(m.attachments, file)
	}
	m.addReactions(r.stage, t.Reactions)
	r.stage.ScanMentions(t.Text.plain, nil) // Telegram has no word for everybody.
	if t.Text.formatted {
		r.stage.LeftOut.Add("formats of texts", 1)
	}
	return m.addTo(r.stage, at)
}

func (r *telegramReader) setText(m *message, t *telegramMessage) {
	m.words = cmp.Or(t.Text.plain, t.StickerEmoji)
	text := newBody(r.stage, m.words, m.renaming(r.stage, nil))
	if t.Poll != nil {
		m.words = cmp.Or(m.words, t.Poll.Question.plain)
		text.addLine(t.Poll.Question.plain)
		text.add("", "poll", t.Poll.Others)
	}
	if len(t.Others) > 0 {
		text.addObject("", t.Others)
	}
	m.text = text.String()
	m.markup = text.source()
}
