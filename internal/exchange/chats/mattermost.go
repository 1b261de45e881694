package chats

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"tidemark"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
)

// mattermostLine is described at https://docs.mattermost.com/onboard/bulk-loading-data-format.html. Its type names
// the member that it has.
type mattermostLine struct {
	Type    string `json:"type"`
	Version scalar `json:"version"`
	Channel *struct {
		Team        string `json:"team"`
		Name        string `json:"name"`
		DisplayName string `json:"display_name"`
		Purpose     string `json:"purpose"`
		Header      string `json:"header"`
		DeletedAt   int64  `json:"deleted_at"`
		Others      fields `json:",embed"`
	} `json:"channel"`
	User          *mattermostUser `json:"user"`
	DirectChannel *struct {
		// Newer servers write Participants in place of Members.
		Members      []string `json:"members"`
		Participants []struct {
			Username string `json:"username"`
		} `json:"participants"`
		Header string `json:"header"`
		Others fields `json:",embed"`
	} `json:"direct_channel"`
	Post       *mattermostPost `json:"post"`
	DirectPost *mattermostPost `json:"direct_post"`
}

type mattermostUser struct {
	Username  string `json:"username"`
	FirstName string `json:"first_name"`
	LastName  string `json:"last_name"`
	DeleteAt  int64  `json:"delete_at"`
	Teams     []struct {
		Name     string `json:"name"`
		Channels []struct {
			Name  string `json:"name"`
			Roles string `json:"roles"`
		} `json:"channels"`
	} `json:"teams"`
	Others map[string]ignored `json:",embed"`
}

// mattermostPost is a post, a direct post or a reply.
type mattermostPost struct {
	Team           string           `json:"team"`
	Channel        string           `json:"channel"`
	ChannelMembers []string         `json:"channel_members"`
	User           string           `json:"user"`
	Type           string           `json:"type"`
	Message        string           `json:"message"`
	CreateAt       scalar           `json:"create_at"`
	Replies        []jsontext.Value `json:"replies"`
	EditAt         any              `json:"edit_at"`
	Reactions      []any            `json:"reactions"`
	Attachments    []struct {
		Path string `json:"path"`
	} `json:"attachments"`
	Props  fields `json:"props"`
	Others fields `json:",embed"`
}

// mattermostReader relies on the order of the format: channels precede users, and users precede posts.
type mattermostReader struct {
	roster
	known map[string]bool
	// directs are added at the end, because each of their posts names them again.
	directs map[tidemark.TimelineID]*directChannel
	// rejected is the last line with a bad post. It is reported once, however many replies it has.
	rejected int
}

type directChannel struct {
	conversation
	at staging.Place
}

// ReadMattermost reads a bulk export: its JSON Lines, or the zip file or directory that has them.
func ReadMattermost(stage *staging.Stage, in *staging.Input) error {
	files, err := in.Folder(".jsonl")
	if err != nil {
		return err
	}
	if files == nil {
		return readMattermost(stage, in.Name, in)
	}
	names, err := fs.Glob(files, "*.jsonl")
	if err != nil || len(names) != 1 {
		return fmt.Errorf("an export of Mattermost has one .jsonl file at its top, and this has %d", len(names))
	}
	file, err := files.Open(names[0])
	if err != nil {
		return err
	}
	defer file.Close()
	return staging.InFile(names[0], readMattermost(stage, path.Join(in.Name, names[0]), file))
}

func readMattermost(stage *staging.Stage, name string, source io.Reader) error {
	r := mattermostReader{
		roster: newRoster(stage), known: map[string]bool{}, directs: map[tidemark.TimelineID]*directChannel{},
	}
	values := exchange.NewValues(exchange.Text(source))
	for first := true; ; first = false {
		value, number, err := values.Next()
		at := staging.Place{File: name, Line: number}
		var line mattermostLine
		if err == nil {
			if invalid := exchange.UnmarshalForeign(value, &line); invalid != nil {
				err = &exchange.LineError{Line: number, Err: invalid}
			}
		}
		broken, isBroken := errors.AsType[*exchange.LineError](err)
		switch {
		case first && err != nil && !errors.Is(err, io.EOF):
		case first && line.Type != "version":
			return errors.New(`it is no bulk export of Mattermost: its first line must have the type "version"`)
		case errors.Is(err, io.EOF):
			return r.addDirects()
		case isBroken:
			err = stage.Reject(at, broken.Err)
		case err == nil:
			err = r.addLine(at, &line)
		}
		if err != nil {
			return err
		}
	}
}

func (r *mattermostReader) addLine(at staging.Place, l *mattermostLine) error {
	stage := r.stage
	switch {
	case l.Type == "version" && l.Version != "1":
		return fmt.Errorf("line %d: the version is %q, and only 1 is known", at.Line, l.Version)
	case l.Type == "version":
		return nil
	case l.Type == "channel" && l.Channel != nil:
		c := l.Channel
		if c.Team == "" || c.Name == "" {
			return stage.Reject(at, errors.New("team or name is missing"))
		}
		if c.DeletedAt != 0 {
			r.archive(channelOf(c.Team, c.Name))
		}
		countFields(stage, "channel.", c.Others)
		return r.describe(at, &conversation{
			timeline: channelOf(c.Team, c.Name), source: "mattermost", name: cmp.Or(c.DisplayName, c.Name),
			description: c.Purpose, topic: withEmoji(c.Header),
		})
	case l.Type == "user" && l.User != nil:
		return r.addUser(at, l.User)
	case l.Type == "post" && l.Post != nil:
		if l.Post.Team == "" || l.Post.Channel == "" {
			return stage.Reject(at, errors.New("team or channel is missing"))
		}
		return r.addPost(at, l.Post, thread{timeline: channelOf(l.Post.Team, l.Post.Channel)})
	case l.Type == "direct_post" && l.DirectPost != nil:
		if len(l.DirectPost.ChannelMembers) == 0 {
			return stage.Reject(at, errors.New("channel_members is empty, so the post belongs to no conversation"))
		}
		return r.addPost(at, l.DirectPost, thread{timeline: r.direct(at, l.DirectPost.ChannelMembers).timeline})
	case l.Type == "direct_channel" && l.DirectChannel != nil:
		members := l.DirectChannel.Members
		for _, participant := range l.DirectChannel.Participants {
			members = append(members, participant.Username)
		}
		if len(members) == 0 {
			stage.LeftOut.Add("direct channels without members", 1)
			return nil
		}
		r.direct(at, members).topic = withEmoji(l.DirectChannel.Header)
		countFields(stage, "direct_channel.", l.DirectChannel.Others)
		return nil
	case l.Type == "":
		return stage.Reject(at, errors.New("type is missing"))
	case slices.Contains([]string{"channel", "user", "post", "direct_post", "direct_channel"}, l.Type):
		return stage.Reject(at, fmt.Errorf("%s is missing", l.Type))
	case slices.Contains([]string{"team", "scheme", "role", "emoji", "bot"}, l.Type):
		stage.LeftOut.Add(fmt.Sprintf("lines of the type %q", l.Type), 1)
		return nil
	}
	return stage.Reject(at, fmt.Errorf("the type %.40q is unknown", l.Type))
}

// channelOf returns the empty id, which the stage rejects, if a name is missing.
func channelOf(team, channel string) tidemark.TimelineID {
	if team == "" || channel == "" {
		return ""
	}
	return tidemark.TimelineID(team + "/" + channel)
}

// DirectMark begins the timeline of each direct channel of Mattermost.
const DirectMark = "@"

// maxDirectName leaves room for a prefix.
const maxDirectName = 200

// directChannelOf names a channel by its members, which is all that the export says of it.
func directChannelOf(members []string) tidemark.TimelineID {
	name := strings.Join(slices.Compact(slices.Sorted(slices.Values(members))), "+")
	if name == "" {
		return ""
	}
	if len(name) > maxDirectName {
		name = fmt.Sprintf("%x", sha256.Sum256([]byte(name)))
	}
	return tidemark.TimelineID(DirectMark + name)
}

// direct returns the channel of some users. Ids have the new names of users, so a map can undo a rename.
func (r *mattermostReader) direct(at staging.Place, members []string) *directChannel {
	names := make([]string, len(members))
	for i, user := range members {
		names[i] = r.stage.Users().Name(user)
	}
	id := directChannelOf(names)
	if r.directs[id] == nil {
		c := conversation{timeline: id, source: "mattermost", members: members, direct: true}
		r.directs[id] = &directChannel{c, at}
	}
	return r.directs[id]
}

func (r *mattermostReader) addDirects() error {
	for _, id := range slices.Sorted(maps.Keys(r.directs)) {
		if err := r.describe(r.directs[id].at, &r.directs[id].conversation); err != nil {
			return err
		}
	}
	return nil
}

func (r *mattermostReader) addUser(at staging.Place, u *mattermostUser) error {
	r.known[u.Username] = true
	r.names[u.Username] = strings.TrimSpace(u.FirstName + " " + u.LastName)
	r.deactivated[u.Username] = u.DeleteAt != 0
	r.stage.LeftOut.Add(profiles, len(u.Others))
	for _, team := range u.Teams {
		for _, channel := range team.Channels {
			var role tidemark.ParticipantRole
			if slices.Contains(strings.Fields(channel.Roles), "channel_admin") {
				role = tidemark.Moderator
			}
			if err := r.join(at, channelOf(team.Name, channel.Name), u.Username, role); err != nil {
				return err
			}
		}
	}
	return nil
}

// thread is where a post belongs. For a reply it has the id and the staging.Entry.Parent of the post above it.
type thread struct {
	timeline tidemark.TimelineID
	id       string
	parent   uint64
	depth    int
	// root and rootOrdinal are the same for the post at the top.
	root        string
	rootOrdinal uint64
}

// maxReplyDepth bounds how often a line is decoded. Mattermost itself writes no replies within replies.
const maxReplyDepth = 8

func (r *mattermostReader) reject(at staging.Place, err error) error {
	if r.rejected == at.Line {
		r.stage.LeftOut.Add("further bad replies of a bad line", 1)
		return nil
	}
	r.rejected = at.Line
	return r.stage.Reject(at, err)
}

// addPost adds a post and its replies. The id leaves out the text, which an edit changes.
func (r *mattermostReader) addPost(at staging.Place, p *mattermostPost, in thread) error {
	sent, err := timeOf("create_at", p.CreateAt, timetext.Parser{})
	if err != nil {
		return r.reject(at, err)
	}
	if in.depth > maxReplyDepth {
		return r.reject(at, fmt.Errorf("replies are nested more than %d deep", maxReplyDepth))
	}
	m := message{
		timeline: in.timeline, id: string(p.CreateAt) + "-" + r.stage.Users().Name(p.User), madeID: true,
		sender: p.User, time: sent, parent: in.parent, attributes: map[string]string{staging.ReplyTo: in.id},
		root: in.root, rootOrdinal: in.rootOrdinal,
	}
	below := thread{timeline: in.timeline, id: m.id, depth: in.depth + 1, root: in.root, rootOrdinal: in.rootOrdinal}
	isNotice := strings.HasPrefix(p.Type, "system_")
	if isNotice && in.depth == 0 && len(p.Replies) > 0 && p.Message != "" {
		if err := m.addPlaceholder(r.stage, at, p.Message); err != nil {
			return err
		}
	}
	before := r.stage.Added()
	if isNotice {
		r.stage.LeftOut.Add(notices, 1)
	} else if err := r.addContent(at, &m, p); err != nil {
		return err
	}
	if r.stage.Added() > before {
		below.parent = r.stage.Added()
	}
	if in.depth == 0 {
		below.root = below.id
		below.rootOrdinal = below.parent
	}
	for _, value := range p.Replies {
		var reply mattermostPost
		if err = exchange.UnmarshalForeign(value, &reply); err != nil {
			err = r.reject(at, fmt.Errorf("a reply: %w", err))
		} else {
			err = r.addPost(at, &reply, below)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *mattermostReader) addContent(at staging.Place, m *message, p *mattermostPost) error {
	text := newBody(r.stage, p.Message, m.renaming(r.stage, r.known))
	text.add("", "props.attachments", p.Props["attachments"])
	delete(p.Props, "attachments")
	text.addLine(take(p.Props, "card"))
	m.text = withEmoji(text.String())
	m.markup = text.source()
	m.words = p.Message
	m.edited = !isEmpty(p.EditAt)
	m.attributes[staging.SenderName] = cmp.Or(take(p.Props, "override_username"), r.names[p.User])
	for _, file := range p.Attachments {
		m.attachments = append(m.attachments, staging.Attachment{Name: path.Base(file.Path), Path: file.Path})
	}
	m.everybody = r.stage.ScanMentions(p.Message, r.known, staging.WordsForEverybody...)
	for _, reaction := range p.Reactions {
		user, name := inner(reaction, "user"), inner(reaction, "emoji_name")
		origin := r.stage.Users().Name(user) + " " + name
		m.reactions = append(m.reactions, staging.Reaction{User: user, Key: keyOfName(name), Origin: origin})
	}
	countFields(r.stage, "props.", p.Props)
	countFields(r.stage, "", p.Others)
	return m.addTo(r.stage, at)
}
