package chats

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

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
	} `json:"channel"`
	User          *mattermostUser `json:"user"`
	DirectChannel *struct {
		// Newer servers write Participants in place of Members.
		Members      []string `json:"members"`
		Participants []struct {
			Username string `json:"username"`
		} `json:"participants"`
	} `json:"direct_channel"`
	Post       *mattermostPost `json:"post"`
	DirectPost *mattermostPost `json:"direct_post"`
}

type mattermostUser struct {
	Username string `json:"username"`
	DeleteAt int64  `json:"delete_at"`
	Teams    []struct {
		Name     string `json:"name"`
		Channels []struct {
			Name  string `json:"name"`
			Roles string `json:"roles"`
		} `json:"channels"`
	} `json:"teams"`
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
	Replies        []mattermostPost `json:"replies"`
	Reactions      []ignored        `json:"reactions"`
	Attachments    []struct {
		Path string `json:"path"`
	} `json:"attachments"`
	Props struct {
		Attachments *ignored `json:"attachments"`
	} `json:"props"`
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
			return nil
		case isBroken:
			err = stage.Reject(at, broken.Err)
		case err == nil:
			err = line.addTo(stage, at)
		}
		if err != nil {
			return err
		}
	}
}

func (l *mattermostLine) addTo(stage *staging.Stage, at staging.Place) error {
	switch {
	case l.Type == "version" && l.Version != "1":
		return fmt.Errorf("line %d: the version is %q, and only 1 is known", at.Line, l.Version)
	case l.Type == "version":
		return nil
	case l.Type == "channel" && l.Channel != nil:
		return describe(stage, at, channelOf(l.Channel.Team, l.Channel.Name), "mattermost", l.Channel.DisplayName)
	case l.Type == "user" && l.User != nil:
		return l.User.addTo(stage, at)
	case l.Type == "post" && l.Post != nil:
		return l.Post.addTo(stage, at, channelOf(l.Post.Team, l.Post.Channel), "")
	case l.Type == "direct_post" && l.DirectPost != nil:
		return l.DirectPost.addTo(stage, at, directChannelOf(l.DirectPost.ChannelMembers), "")
	case l.Type == "direct_channel" && l.DirectChannel != nil:
		members := l.DirectChannel.Members
		for _, participant := range l.DirectChannel.Participants {
			members = append(members, participant.Username)
		}
		for _, user := range members {
			if err := stage.AddMember(at, directChannelOf(members), user, 0); err != nil {
				return err
			}
		}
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
	return tidemark.TimelineID("@" + name)
}

func (u *mattermostUser) addTo(stage *staging.Stage, at staging.Place) error {
	for _, team := range u.Teams {
		if u.DeleteAt != 0 {
			stage.LeftOut.Add("memberships of deactivated users", len(team.Channels))
			continue
		}
		for _, channel := range team.Channels {
			var role tidemark.ParticipantRole
			if slices.Contains(strings.Fields(channel.Roles), "channel_admin") {
				role = tidemark.Moderator
			}
			if err := stage.AddMember(at, channelOf(team.Name, channel.Name), u.Username, role); err != nil {
				return err
			}
		}
	}
	return nil
}

// addTo adds the post and its replies. The id leaves out the text, which an edit changes.
func (p *mattermostPost) addTo(
	stage *staging.Stage, at staging.Place, timeline tidemark.TimelineID, replyTo string,
) error {
	sent, err := timeOf("create_at", p.CreateAt, timetext.Parser{})
	if err != nil {
		return stage.Reject(at, err)
	}
	m := message{
		timeline: timeline, id: string(p.CreateAt) + "-" + p.User, madeID: true, sender: p.User, time: sent,
		text: p.Message, attributes: map[string]string{staging.ReplyTo: replyTo},
	}
	for _, file := range p.Attachments {
		m.attachments = append(m.attachments, attachment{Name: path.Base(file.Path), Path: file.Path})
	}
	stage.LeftOut.Add(reactions, len(p.Reactions))
	if p.Props.Attachments != nil {
		stage.LeftOut.Add("cards of bots", 1)
	}
	if strings.HasPrefix(p.Type, "system_") {
		stage.LeftOut.Add(notices, 1)
	} else if err := m.addTo(stage, at); err != nil {
		return err
	}
	for i := range p.Replies {
		if err := p.Replies[i].addTo(stage, at, timeline, m.id); err != nil {
			return err
		}
	}
	return nil
}
