package notify

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/internal/delivery"
)

// conversationKind is what notifications need of a conversation's settings.
type conversationKind struct{ isChannel, collapsesThreads bool }

// kindOf returns the zero kind for a timeline that is gone or denied.
func (s *Notifier) kindOf(ctx context.Context, id tidemark.TimelineID) (conversationKind, error) {
	settings, err := s.Cluster.Conversation(ctx, id)
	if hook.IsGone(err) || errors.Is(err, tidemark.ErrPermissionDenied) {
		return conversationKind{}, nil
	}
	return conversationKind{settings.Count > 0 && settings.WithoutFanOut, settings.CollapsedThreads}, err
}

// channelNews says which changes of a page concern all members of a channel.
type channelNews struct {
	// passes has the posts, replies and revisions. ofTopic has those of them that a topic hears of.
	passes  map[*client.Change]strand
	ofTopic map[*client.Change]bool
	moments map[moment]bool
}

// moment stands for the log entry of a post.
type moment struct {
	timeline tidemark.TimelineID
	micros   int64
}

// covers reports whether a change only says that a post has changed all dialogs. Its broadcast compares them.
func (n channelNews) covers(c *client.Change) bool {
	return c.Kind == tidemark.ChangeDialog && c.User == "" && n.moments[moment{c.Timeline, c.Time.UnixMicro()}]
}

// findChannelNews asks for the settings of each timeline whose changes look like those of a channel.
func (u *worker) findChannelNews(ctx context.Context, changes []client.Change) (channelNews, error) {
	if u.Options.ChannelPosts == hook.ChannelsNamed {
		return channelNews{}, nil
	}
	var candidates []*client.Change
	kinds := map[tidemark.TimelineID]*conversationKind{}
	for i := range changes {
		c := &changes[i]
		if !c.Timeline.HasDialogs() || hook.IsOwn(c.Timeline) || c.Imported {
			continue
		}
		if mayBePost(c) || c.Message != nil && c.Message.Revises != nil {
			candidates = append(candidates, c)
			kinds[c.Timeline] = &conversationKind{}
		}
	}
	calls, ctx := errgroup.WithContext(ctx)
	calls.SetLimit(delivery.ReadsAtOnce)
	for id, kind := range kinds {
		calls.Go(func() (err error) {
			*kind, err = u.kindOf(ctx, id)
			return err
		})
	}
	err := calls.Wait()
	news := channelNews{map[*client.Change]strand{}, map[*client.Change]bool{}, map[moment]bool{}}
	for _, c := range candidates {
		kind, m := kinds[c.Timeline], c.Message
		if !kind.isChannel {
			continue
		}
		isReply := m.Revises == nil && kind.collapsesThreads && hook.ThreadOf(m) != 0
		news.passes[c] = strand{c.Timeline, isReply}
		news.ofTopic[c] = m.Revises == nil && !isReply || recalls(m)
		news.moments[moment{c.Timeline, m.ServerTime.UnixMicro()}] = true
	}
	return news, err
}

// mayBePost reports whether a message counts, and has reached no inbox but those of its sender and of whom it names.
func mayBePost(c *client.Change) bool {
	if !notifies(c.Message) {
		return false
	}
	if c.Message.Revision != nil { // nothing tells whom it has named before the edit
		return c.InboxCount <= tidemark.MaxTags+1
	}
	tags := tidemark.TagsOf(c.Message.Attributes)
	return !slices.ContainsFunc(c.Inboxes(), func(in tidemark.InboxEntry) bool {
		user, _ := ownerOf(in.Inbox)
		return user != tidemark.UserOf(c.Message.Sender) && !tags.Has(tidemark.MentionTag(tidemark.Principal(user)))
	})
}

func recalls(m *client.Message) bool { return m != nil && m.Revises != nil && m.Revises.Redacted }
