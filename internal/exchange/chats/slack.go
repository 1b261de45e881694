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
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
)

// slackLists name the conversations: public channels, private ones, group messages and direct messages. Each
// conversation has a folder with a file for each day. See https://slack.com/help/articles/220556107.
var slackLists = []string{"channels.json", "groups.json", "mpims.json", "dms.json"}

var slackDay = regexp.MustCompile(`^\d{4}-\d\d-\d\d\.json$`)

type slackConversation struct {
	ID      string   `json:"id"`
	Name    string   `json:"name"`
	Members []string `json:"members"`
}

type slackUser struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Profile struct {
		DisplayName string `json:"display_name"`
		RealName    string `json:"real_name"`
	} `json:"profile"`
}

type slackMessage struct {
	Subtype  string `json:"subtype"`
	TS       scalar `json:"ts"`
	ThreadTS scalar `json:"thread_ts"`
	User     string `json:"user"`
	BotID    string `json:"bot_id"`
	Username string `json:"username"`
	Text     string `json:"text"`
	// File is the form of older exports.
	File  *slackFile  `json:"file"`
	Files []slackFile `json:"files"`
	// Attachments are previews of links, and the cards of bots.
	Attachments []struct {
		Fallback string `json:"fallback"`
		Text     string `json:"text"`
	} `json:"attachments"`
	Blocks    []ignored `json:"blocks"`
	Reactions []struct {
		Count int `json:"count"`
	} `json:"reactions"`
}

type slackFile struct {
	Name     string `json:"name"`
	Mimetype string `json:"mimetype"`
	Size     int64  `json:"size"`
	URL      string `json:"url_private"`
}

type slackReader struct {
	stage *staging.Stage
	name  string
	files fs.FS
	// timelines has the timeline of each folder, and users the name of each user.
	timelines map[string]tidemark.TimelineID
	users     map[string]string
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
	r := slackReader{stage, in.Name, files, make(map[string]tidemark.TimelineID), make(map[string]string)}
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
			r.users[u.ID] = cmp.Or(u.Profile.DisplayName, u.Profile.RealName, u.Name)
			return nil
		})
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	for _, list := range slackLists {
		err := readSlackFile(r, path.Join(dir, list), func(at staging.Place, c *slackConversation) error {
			return r.addConversation(at, dir, c)
		})
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (r *slackReader) addConversation(at staging.Place, dir string, c *slackConversation) error {
	timeline := tidemark.TimelineID(c.ID)
	if timeline == "" {
		return r.stage.Reject(at, errors.New("id is missing"))
	}
	// macOS decomposes the letters in names of files.
	r.timelines[norm.NFC.String(path.Join(dir, cmp.Or(c.Name, c.ID)))] = timeline
	for _, user := range c.Members {
		if err := r.stage.AddMember(at, timeline, user, 0); err != nil {
			return err
		}
	}
	return describe(r.stage, at, timeline, "slack", c.Name)
}

func readSlackFile[T any](r *slackReader, name string, visit func(staging.Place, *T) error) error {
	file, err := r.files.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	stream := newStream(file)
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
		return nil
	}
	sent, err := timeOf("ts", s.TS, timetext.Parser{})
	if err != nil {
		return r.stage.Reject(at, err)
	}
	m := message{timeline: timeline, id: string(s.TS), sender: cmp.Or(s.User, s.BotID), time: sent}
	m.text = plainText(r.textOf(s))
	m.attributes = map[string]string{staging.SenderName: cmp.Or(s.Username, r.users[s.User])}
	if s.ThreadTS != s.TS {
		m.attributes[staging.ReplyTo] = string(s.ThreadTS)
	}
	if s.File != nil && len(s.Files) == 0 {
		s.Files = []slackFile{*s.File}
	}
	for _, file := range s.Files {
		// The query has a token that opens every file of the export.
		url, _, _ := strings.Cut(file.URL, "?")
		if url == "" {
			r.stage.LeftOut.Add("files that Slack has deleted or hidden", 1)
			continue
		}
		m.attachments = append(m.attachments,
			attachment{Name: file.Name, Type: file.Mimetype, Size: file.Size, URL: url})
	}
	for _, reaction := range s.Reactions {
		r.stage.LeftOut.Add(reactions, reaction.Count)
	}
	return m.addTo(r.stage, at)
}

// textOf returns the text of a message, or that of its cards if it has none.
func (r *slackReader) textOf(s *slackMessage) string {
	if s.Text != "" {
		r.stage.LeftOut.Add("previews of links, and cards", len(s.Attachments))
		return s.Text
	}
	var cards []string
	for _, card := range s.Attachments {
		cards = append(cards, cmp.Or(card.Fallback, card.Text))
	}
	r.stage.LeftOut.Add("blocks of messages that have no text", len(s.Blocks))
	return strings.Join(cards, "\n")
}

// Slack writes mentions and links as <target> or <target|label>, and escapes these three characters in the text.
var (
	slackMarkup  = regexp.MustCompile(`<[^<>]+>`)
	slackEscapes = strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">")
)

// plainText resolves the markup. A mention has the id of the user, as a sender does.
func plainText(text string) string {
	return slackEscapes.Replace(slackMarkup.ReplaceAllStringFunc(text, func(markup string) string {
		target, label, _ := strings.Cut(markup[1:len(markup)-1], "|")
		switch {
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
