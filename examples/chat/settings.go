package chat

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"tidemark"
)

// setTimer makes the later messages of a conversation disappear after some seconds, or with 0 lets them stay.
// In a group a moderator decides that, and in a direct conversation either user.
func (b *Backend) setTimer(ctx context.Context, caller tidemark.Principal, r request) (any, error) {
	const key = tidemark.TimerAttribute
	const most = uint64(tidemark.MaxLifetime / time.Second)
	if r.Seconds == nil || *r.Seconds > most {
		return nil, tidemark.Invalid("seconds", "must be from 0 to %d", most)
	}
	after, seconds := time.Duration(*r.Seconds)*time.Second, strconv.FormatUint(*r.Seconds, 10)
	// The decision outlasts a second attempt, which finds the attribute already set.
	var d decision
	return r.Conversation, b.change(ctx, r.Conversation, func(g *roster) (_ decision, err error) {
		role := tidemark.Moderator
		if g.attributes["between"] != "" {
			role = tidemark.Writer
		}
		if err := g.need(caller, role); err != nil || cmp.Or(g.attributes[key], "0") == seconds {
			return d, err
		}
		// This changes nothing, and fails if the other user of a direct conversation has blocked the caller.
		if _, err := b.cluster.SetParticipants(ctx, g.id, tidemark.ParticipantChange{AddedBy: caller}); err != nil {
			return d, err
		}
		// The attribute comes first, so no notice promises what the cluster has refused.
		if after == 0 {
			d.notice = notice("%s turned disappearing messages off", nameOf(caller))
			_, err = b.cluster.UpdateTimeline(ctx, g.id, nil, key)
			return d, err
		}
		d.notice = notice("%s set new messages to disappear after %s", nameOf(caller), inWords(after))
		_, err = b.cluster.UpdateTimeline(ctx, g.id, map[string]string{key: seconds})
		return d, err
	})
}

// inWords writes whole seconds in the largest unit that divides them.
func inWords(d time.Duration) string {
	const day = 24 * time.Hour
	count, unit := int64(d/time.Second), "second"
	for i, size := range []time.Duration{time.Minute, time.Hour, day, 7 * day} {
		if d%size == 0 {
			count, unit = int64(d/size), []string{"minute", "hour", "day", "week"}[i]
		}
	}
	if count != 1 {
		unit += "s"
	}
	return fmt.Sprintf("%d %s", count, unit)
}

// setPermissions lets a moderator change who may react, and who may mention everybody. The cluster enforces both.
func (b *Backend) setPermissions(ctx context.Context, caller tidemark.Principal, r request) (any, error) {
	if r.ReadersReact == nil && r.ModeratorsMentionAll == nil {
		return nil, tidemark.Invalid("readers_react or moderators_mention_all", "must be given")
	}
	return r.Conversation, b.change(ctx, r.Conversation, func(g *roster) (d decision, _ error) {
		var changes []string
		tell := func(wanted *bool, is bool, on, off string) {
			switch {
			case wanted == nil || *wanted == is:
			case *wanted:
				changes = append(changes, on)
			default:
				changes = append(changes, off)
			}
		}
		tell(r.ReadersReact, g.settings.ReadersReact, "let readers react", "stopped readers from reacting")
		tell(r.ModeratorsMentionAll, g.settings.ModeratorsMentionAll, "kept @all to moderators", "opened @all to all")
		if len(changes) > 0 {
			d.ReadersReact, d.ModeratorsMentionAll = r.ReadersReact, r.ModeratorsMentionAll
			d.notice = notice("%s %s", nameOf(caller), strings.Join(changes, " and "))
		}
		return d, g.need(caller, tidemark.Moderator)
	})
}
