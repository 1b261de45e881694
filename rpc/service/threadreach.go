package service

import (
	"strings"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
)

// A reply in a collapsed thread writes to each follower, also in a conversation without fan-out. It therefore needs the
// same care as a delivery to many inboxes.

// maxBatchFollowers bounds the followers that the replies of an atomic batch reach, because that is one command.
const maxBatchFollowers = 2 * tidemark.MaxThreadFollowers

// threadReach goes by the applied state. It is zero unless the draft is a reply in a collapsed thread.
func threadReach(store Store, d *tidemark.Draft) (query.ThreadReach, error) {
	if len(d.Attributes) == 0 {
		return query.ThreadReach{}, nil
	}
	if tags, _ := d.Tags(); tags.Thread != 0 {
		return store.ThreadReach(d.Timeline, 0, tags.Thread)
	}
	return query.ThreadReach{}, nil
}

// reachesFollowers reports whether a draft may have to wait for the turn of its conversation as a reply, and would then
// hold up the writes that are proposed with it. After an error of the store it says so.
func reachesFollowers(store Store, d *tidemark.Draft) bool {
	r, err := threadReach(store, d)
	return err != nil || r.Most > 0
}

// checkFollowers refuses an atomic batch whose replies may reach too many followers. A reply also reaches the senders
// of the earlier items in its thread, and those whom they mention.
func checkFollowers(store Store, items []*fsm.Append) error {
	reached, joined := 0, map[tidemark.MessagePlace]map[string]bool{}
	for i := range items {
		d := &items[i].Draft
		r, err := threadReach(store, d)
		if err != nil {
			return err
		}
		if r.Most == 0 {
			continue
		}
		tags, _ := d.Tags()
		root := tidemark.MessagePlace{Timeline: d.Timeline, SeqID: tags.Thread}
		if joined[root] == nil {
			joined[root] = map[string]bool{}
		}
		joined[root][tidemark.UserOf(d.Sender)] = true
		for tag := range tags.All() {
			if user, named := strings.CutPrefix(tag, "@"); named {
				joined[root][user] = true
			}
		}
		reached += min(r.Followers+r.Founders+len(joined[root]), r.Most)
	}
	if reached > maxBatchFollowers {
		return tidemark.Invalid("items", "have replies that may reach %d followers; limit is %d in an atomic batch",
			reached, maxBatchFollowers)
	}
	return nil
}
