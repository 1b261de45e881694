package chats

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"tidemark"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/jsonstream"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
)

// slackLists name the conversations: public channels, private ones, group messages and direct messages. Each
// conversation has a folder with a file for each day. See https://slack.com/help/articles/220556107.
var slackLists = []string{"channels.json", "groups.json", "mpims.json", "dms.json"}

var slackDay = regexp.MustCompile(`^\d{4}-\d\d-\d\d\.json$`)

type slackConversation struct {
	ID       string   `json:"id"`
	Name     string   `json:"name"`
	Members  []string `json:"members"`
	Archived bool     `json:"is_archived"`
	Purpose  any      `json:"purpose"`
	Topic    any      `json:"topic"`
	Others   fields   `json:",embed"`
}

type slackUser struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Deleted bool   `json:"deleted"`
	Profile struct {
		DisplayName string             `json:"display_name"`
		RealName    string             `json:"real_name"`
		Others      map[string]ignored `json:",embed"`
	} `json:"profile"`
	Others map[string]ignored `json:",embed"`
}

type slackMessage struct {
	Type     ignored `json:"type"`
	Subtype  string  `json:"subtype"`
	TS       scalar  `json:"ts"`
	ThreadTS scalar  `json:"thread_ts"`
	User     string  `json:"user"`
	BotID    string  `json:"bot_id"`
	Username string  `json:"username"`
	Text     string  `json:"text"`
	// File is the form of older exports.
	File  *slackFile  `json:"file"`
	Files []slackFile `json:"files"`
	// Attachments are previews of links, and the cards of bots.
	Attachments []fields          `json:"attachments"`
	Blocks      []any             `json:"blocks"`
	Edited      any               `json:"edited"`
	Reactions   []countedReaction `json:"reactions"`
	Others      fields            `json:",embed"`
}

type slackFile struct {
	Name     string `json:"name"`
	Mimetype string `json:"mimetype"`
	Size     int64  `json:"size"`
	URL      string `json:"url_private"`
	Others   fields `json:",embed"`
}

type slackReader struct {
	roster
	name  string
	files fs.FS
	// timelines has the timeline of each folder, and channels the name of each channel.
	timelines map[string]tidemark.TimelineID
	channels  map[string]string
}

// ReadSlack reads the zip file of an export, or the directory into which it was unpacked.
func ReadSlack(stage *staging.Stage, in *staging.Input) error {
	files, err := in.Folder(".json")
	if err != nil {
		return err
	}
	if files == nil {
		return errors.New("an export of Slack is a zip file or a directory, and this is neither")
	}
	r := slackReader{newRoster(stage), in.Name, files, make(map[string]tidemark.TimelineID), make(map[string]string)}
	if err := fs.WalkDir(files, ".", r.visit); err != nil {
		return err
	}
	if len(r.timelines) == 0 {
		return errors.New("it is no export of Slack: no channels.json, groups.json, mpims.json or dms.json " +
			"names a conversation")
	}
	return nil
}

// visit reads the lists of a directory before the folders in it. An export of several workspaces has lists for each.
func (r *slackReader) visit(name string, entry fs.DirEntry, err error) error {
	switch {
	case err != nil:
		return err
	case entry.IsDir() && entry.Name() == "__MACOSX":
		return fs.SkipDir
	case entry.IsDir():
		return r.readLists(name)
	case !slackDay.MatchString(entry.Name()):
		return nil
	}
	timeline, listed := r.timelines[norm.NFC.String(path.Dir(name))]
	switch {
	case !listed && strings.HasPrefix(path.Base(path.Dir(name)), "FC:"):
		r.stage.LeftOut.Add("days with comments on files and canvases", 1)
		return nil
	case !listed:
		return r.stage.Reject(staging.Place{File: path.Join(r.name, name), Line: 1},
			fmt.Errorf("its folder is in none of %s", strings.Join(slackLists, ", ")))
	}
	return readSlackFile(r, name, func(at staging.Place, m *slackMessage) error { return r.add(at, timeline, m) })
}

func (r *slackReader) readLists(dir string) error {
	for _, list := range []string{"users.json", "org_users.json"} {
		err := readSlackFile(r, path.Join(dir, list), func(_ staging.Place, u *slackUser) error {
			r.deactivated[u.ID] = u.Deleted
			r.stage.LeftOut.Add(profiles, len(u.Others)+len(u.Profile.Others))
			r.names[u.ID] = cmp.Or(u.Profile.DisplayName, u.Profile.RealName, u.Name)
			return nil
		})
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	for _, list := range slackLists {
		err := readSlackFile(r, path.Join(dir, list), func(at staging.Place, c *slackConversation) error {
			return r.addConversation(at, dir, list, c)
		})
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (r *slackReader) addConversation(at staging.Place, dir, list string, c *slackConversation) error {
	timeline := tidemark.TimelineID(c.ID)
	if timeline == "" {
		return r.stage.Reject(at, errors.New("id is missing"))
	}
	// macOS decomposes the letters in names of files.
	r.timelines[norm.NFC.String(path.Join(dir, cmp.Or(c.Name, c.ID)))] = timeline
	// Only the members of a private channel may learn its name.
	if list == "channels.json" {
		r.channels[c.ID] = c.Name
	}
	if c.Archived {
		r.archive(timeline)
	}
	countFields(r.stage, "channel.", c.Others)
	plain := r.resolving(&message{})
	return r.describe(at, &conversation{
		timeline: timeline, source: "slack", name: c.Name, members: c.Members,
		description: withEmoji(plain(inner(c.Purpose, "value"))), topic: withEmoji(plain(inner(c.Topic, "value"))),
		direct: list == "dms.json" || list == "mpims.json",
	})
}

// inner returns a text in a value, if that is an object.
func inner(value any, name string) string {
	object, _ := value.(fields)
	return stringOf(object[name])
}

func readSlackFile[T any](r *slackReader, name string, visit func(staging.Place, *T) error) error {
	file, err := r.files.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	stream := jsonstream.New(exchange.Text(file), exchange.MaxLineBytes)
	if err = eachElement(r.stage, path.Join(r.name, name), stream, visit); err == nil {
		err = stream.End()
	}
	return staging.InFile(name, err)
}

// slackLeftOut describes a subtype that nobody has written as a message, and is empty for all others.
func slackLeftOut(subtype string) string {
	switch {
	case subtype == "message_changed", subtype == "message_deleted", subtype == "tombstone":
		return "records of edits and deletions"
	case strings.HasPrefix(subtype, "channel_"), strings.HasPrefix(subtype, "group_"), slices.Contains([]string{
		"pinned_item", "unpinned_item", "bot_add", "bot_remove", "reminder_add", "huddle_thread", "message_replied",
	}, subtype):
		return notices
	}
	return ""
}

func (r *slackReader) add(at staging.Place, timeline tidemark.TimelineID, s *slackMessage) error {
	if what := slackLeftOut(s.Subtype); what != "" {
		r.stage.LeftOut.Add(what, 1)
		if err := r.addPlaceholder(at, timeline, s); err != nil {
			return err
		}
		if id := s.deletes(); id != "" {
			gone := tidemark.Draft{Timeline: timeline, ID: tidemark.MessageID(id), ClientTime: tidemark.NoTime}
			return r.stage.Add(staging.Entry{Place: at, Kind: staging.Deletion, Draft: gone})
		}
		return nil
	}
	sent, err := timeOf("ts", s.TS, timetext.Parser{})
	if err != nil {
		return r.stage.Reject(at, err)
	}
	m := message{
		timeline: timeline, id: string(s.TS), sender: cmp.Or(s.User, s.BotID, inner(s.Others["comment"], "user")),
		time: sent, words: plainText(s.mainText(), nil), edited: !isEmpty(s.Edited),
	}
	m.attributes = map[string]string{staging.SenderName: cmp.Or(s.Username, r.names[m.sender],
		inner(s.Others["user_profile"], "real_name"), inner(s.Others["bot_profile"], "name"))}
	text := newBody(r.stage, s.Text, r.resolving(&m))
	if comment := inner(s.Others["comment"], "comment"); !strings.Contains(s.Text, comment) {
		text.addLine(comment)
	}
	text.add("", "blocks", s.Blocks)
	// What a message quotes or previews mentions nobody. A bot's card does if it is all of the message.
	own, quoted := text.plain, r.resolving(&message{})
	for _, card := range s.Attachments {
		if text.plain = quoted; s.Text == "" && !isQuote(card) {
			text.plain = own
		}
		text.add("", "attachments", card)
	}
	text.plain = quoted
	m.markup = lastingMarkup(text.source())
	if s.ThreadTS != s.TS {
		m.attributes[staging.ReplyTo] = string(s.ThreadTS)
		m.root = string(s.ThreadTS)
	}
	if s.File != nil && len(s.Files) == 0 {
		s.Files = []slackFile{*s.File}
	}
	for _, file := range s.Files {
		url := file.address()
		if url == "" {
			m.attachments = append(m.attachments, file.placeholder())
			continue
		}
		attachment := staging.Attachment{Name: file.Name, Type: file.Mimetype, Size: file.Size, URL: url}
		if title := take(file.Others, "title"); title != file.Name {
			attachment.Title = title
		}
		m.attachments = append(m.attachments, attachment)
		text.addLine(toSlackEscapes.Replace(take(file.Others, "preview")))
		r.stage.LeftOut.Add("further fields of files", len(file.Others))
	}
	m.text = withEmoji(text.String())
	if m.text == "" && len(m.attachments) == 0 && s.Subtype != "" {
		m.text = withoutContent(s.Subtype)
	}
	countFields(r.stage, "", s.Others)
	m.addReactions(r.stage, s.Reactions)
	r.stage.LeftOut.Add(staging.UnknownMentions, strings.Count(s.Text, "<!subteam^"))
	return m.addTo(r.stage, at)
}

// addPlaceholder keeps a notice or a tombstone that begins a thread.
func (r *slackReader) addPlaceholder(at staging.Place, timeline tidemark.TimelineID, s *slackMessage) error {
	if s.ThreadTS == "" || s.ThreadTS != s.TS || strings.HasPrefix(s.Subtype, "message_") {
		return nil
	}
	sent, err := timeOf("ts", s.TS, timetext.Parser{})
	if err != nil {
		return r.stage.Reject(at, err)
	}
	m := message{timeline: timeline, id: string(s.TS), time: sent}
	switch {
	case s.Subtype == "tombstone":
		return m.addPlaceholder(r.stage, at, "This message was deleted.")
	case s.Subtype == "huddle_thread":
		return m.addPlaceholder(r.stage, at, "A huddle happened.")
	case s.Text == "":
		return nil
	}
	m.sender = s.User // The text names it, so its erasure must find the notice.
	return m.addPlaceholder(r.stage, at, withEmoji(r.resolving(&m)(s.Text)))
}

// withoutContent is the text of a message that Slack draws from other data than it exports.
func withoutContent(subtype string) string {
	if strings.HasPrefix(subtype, "sh_room_") {
		return "A call happened."
	}
	return fmt.Sprintf("Slack has exported no text for this message (%.60s).", subtype)
}

// isQuote reports whether a card is a forwarded message or the preview of a link.
func isQuote(card fields) bool {
	return card["is_share"] == true || card["is_msg_unfurl"] == true || !isEmpty(card["from_url"])
}

var slackLabel = regexp.MustCompile(`(<(?:[@#]|!subteam\^)[^<>|]+)\|[^<>]*>`)

// lastingMarkup removes what differs between two exports of one text: tokens, and the names beside ids.
func lastingMarkup(text string) string {
	if strings.Contains(text, "=xox") {
		text = slackToken.ReplaceAllString(text, "")
	}
	return slackLabel.ReplaceAllString(text, "$1>")
}

// placeholder stands for a file without an address.
func (f *slackFile) placeholder() staging.Attachment {
	if f.Others["mode"] == "tombstone" {
		return staging.Attachment{Title: "This file was deleted.", Missing: staging.FileDeleted}
	}
	return staging.Attachment{Name: f.Name, Title: "Slack has hidden this file.", Missing: staging.FileHidden}
}

// deletes returns the id of the message whose deletion this one records, or "".
func (s *slackMessage) deletes() string {
	switch s.Subtype {
	case "tombstone":
		return string(s.TS)
	case "message_deleted":
		return cmp.Or(stringOf(s.Others["original_ts"]), stringOf(s.Others["deleted_ts"]))
	}
	return ""
}

// mainText returns the text of a message, or the summaries of its cards if it has none.
func (s *slackMessage) mainText() string {
	if s.Text != "" {
		return s.Text
	}
	var cards []string
	for _, card := range s.Attachments {
		cards = append(cards, cmp.Or(stringOf(card["fallback"]), stringOf(card["text"])))
	}
	return strings.Join(cards, "\n")
}

// slackToken opens every file of the export.
var slackToken = regexp.MustCompile(`[?&](?:amp;)?(?:t|token)=xox[\w.-]+`)

// address returns that of a file without the token. A file of another service needs the rest of its query.
func (f *slackFile) address() string {
	if f.Others["is_external"] == true || f.Others["mode"] == "external" {
		return slackToken.ReplaceAllString(f.URL, "")
	}
	url, _, _ := strings.Cut(f.URL, "?")
	return url
}

var slackEverybody = regexp.MustCompile(`<!(channel|everyone|group|here)[|>]`)

// resolving returns the markup function for a message, which collects its mentions.
func (r *slackReader) resolving(m *message) func(string) string {
	name := func(target, label string) string {
		id := target[1:]
		if target[0] == '#' {
			return "#" + cmp.Or(label, r.channels[id], id)
		}
		m.mentions = append(m.mentions, id)
		return "@" + cmp.Or(r.stage.Users().Names[id], r.names[id], label, id)
	}
	return func(text string) string {
		if strings.Contains(text, "=xoxe-") {
			text = slackToken.ReplaceAllString(text, "")
		}
		m.everybody = m.everybody || slackEverybody.MatchString(text)
		return plainText(text, name)
	}
}

// Slack writes mentions and links as <target> or <target|label>, and escapes these three characters in the text.
var (
	slackMarkup  = regexp.MustCompile(`<[^<>]+>`)
	slackEscapes = strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">")
)

// unlabelled returns the text for a command such as here, subteam^S1 or date^1709633730^{date}.
func unlabelled(command string) string {
	if rest, ok := strings.CutPrefix(command, "date^"); ok {
		seconds, _, _ := strings.Cut(rest, "^")
		if at, err := timeOf("date", scalar(seconds), timetext.Parser{}); err == nil {
			return at.Go().UTC().Format("2006-01-02 15:04 MST")
		}
	}
	return "@" + strings.TrimPrefix(command, "subteam^")
}

// plainText resolves the markup. name resolves users and channels. If it is nil, they keep their ids.
func plainText(text string, name func(target, label string) string) string {
	return slackEscapes.Replace(slackMarkup.ReplaceAllStringFunc(text, func(markup string) string {
		target, label, _ := strings.Cut(markup[1:len(markup)-1], "|")
		switch {
		case name != nil && len(target) > 1 && (target[0] == '@' || target[0] == '#'):
			return name(target, label)
		case name != nil && label == "" && strings.HasPrefix(target, "!"):
			return unlabelled(target[1:])
		case strings.HasPrefix(target, "!"):
			return cmp.Or(label, "@"+target[1:])
		case strings.HasPrefix(target, "@"), label == "":
			return target
		case strings.HasPrefix(target, "#"):
			return "#" + label
		case strings.HasSuffix(target, "//"+label), strings.HasSuffix(target, ":"+label), target == label:
			return label
		}
		return label + " (" + target + ")"
	}))
}
