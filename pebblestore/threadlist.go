package pebblestore

import (
	"cmp"
	"slices"
	"sort"

	"tidemark"
	"tidemark/internal/query"
)

// threadBytes is an upper bound for a thread in a reply, without its timeline and its root message.
const threadBytes = 96

// timeThreads sets the times of threads. An archived reply has that of its run.
func (v *view) timeThreads(number uint64, threads []tidemark.Thread) (err error) {
	for i := 0; i < len(threads) && err == nil; i++ {
		threads[i].ActiveTime, err = v.timeOf(number, threads[i].Last, atLatest)
	}
	return err
}

// ofDialog returns Dialog.Threads.
func (n *unreadCounts) ofDialog(v *view, number uint64) (*tidemark.DialogThreads, error) {
	if !n.conversation.CollapsedThreads {
		return nil, nil
	}
	threads := n.threads
	return &threads, v.timeThreads(number, threads.Latest)
}

// listedThread is a thread with its place in a list.
type listedThread struct {
	tidemark.Thread
	place query.ThreadPlace
}

func compareThreads(a, b query.ThreadPlace) int {
	return cmp.Or(compareActivity(a.Activity, b.Activity), cmp.Compare(a.SeqID, b.SeqID))
}

// threadPager fills a page of a user's threads.
type threadPager struct {
	user   *userView
	query  *query.ThreadQuery
	listed []listedThread
}

// Threads implements query.ThreadSight. It reads up to a page from each conversation with unread threads.
func (s sight) Threads(q *query.ThreadQuery) (page query.ThreadPage, err error) {
	if err := validateLimit(q.Limit); err != nil {
		return page, err
	}
	err = s.withUser(q.User, func(u *userView, cache *userCache) error {
		p := threadPager{user: u, query: q}
		numbers, err := p.timelines(cache)
		for i := 0; i < len(numbers) && err == nil; i++ {
			err = p.add(numbers[i])
		}
		if err != nil {
			return err
		}
		if !q.All {
			slices.SortFunc(p.listed, func(a, b listedThread) int { return compareThreads(b.place, a.place) })
		}
		page.Applied = u.view.index
		return p.fill(&page)
	})
	return page, err
}

// timelines returns the numbers of those that may have a thread for the list.
func (p *threadPager) timelines(cache *userCache) (numbers []uint64, err error) {
	if p.query.Timeline != "" {
		h, found, err := p.user.view.head(p.query.Timeline)
		if !found {
			return nil, err
		}
		return []uint64{h.Number}, nil
	}
	counted, err := cache.tally(p.user, &p.query.DialogScope)
	for number, share := range counted.shares {
		if share.hasReplies {
			numbers = append(numbers, number)
		}
	}
	return numbers, err
}

func (p *threadPager) add(number uint64) error {
	s, shown, err := p.user.dialogIn(&p.query.DialogScope, number)
	if !shown {
		return err
	}
	if p.query.All {
		return p.addAll(&s.head)
	}
	k, err := p.user.view.counting(&s.head, &s.cursor.Cursor)
	if err != nil || !k.conversation.CollapsedThreads {
		return err
	}
	return k.withTally(func(t *threadTally) error { return p.addUnread(&s.head, t) })
}

// addUnread adds the unread threads of a timeline, one more than a page. Times rise with SeqIDs, so a search finds the
// end of the page before.
func (p *threadPager) addUnread(h *tidemark.Head, tally *threadTally) (err error) {
	placeOf := func(last tidemark.SeqID) query.ThreadPlace {
		time, failed := p.user.view.timeOf(h.Number, last, atLatest)
		err = cmp.Or(err, failed)
		return query.ThreadPlace{Activity: query.Activity{Time: time, Number: h.Number}, SeqID: last}
	}
	end := len(tally.byLast)
	if after := p.query.After; after != nil {
		end = sort.Search(end, func(i int) bool { return compareThreads(placeOf(tally.byLast[i].key), *after) >= 0 })
	}
	for _, t := range tally.latest(end, p.query.Limit+1) {
		place := placeOf(t.Last)
		t.Timeline = h.Timeline
		t.ActiveTime = place.Time
		p.listed = append(p.listed, listedThread{t, place})
	}
	return err
}

// addAll adds the user's records by root, one more than a page.
func (p *threadPager) addAll(h *tidemark.Head) error {
	v := p.user.view
	if c, err := v.conversationIn(h); !c.CollapsedThreads {
		return err
	}
	after := cmp.Or(p.query.After, &query.ThreadPlace{})
	from := userThreads{h.Number, keyOfUser(string(p.user.user))}.key(userFollowings, after.SeqID+1)
	return v.scanNumbers(from, func(root tidemark.SeqID, n numbers) bool {
		f := followingOf(n)
		t := tidemark.Thread{Timeline: h.Timeline, Root: root, Read: f.read, ActiveTime: tidemark.NoTime}
		t.Following = f.state == threadFollowed
		t.Left = f.state == threadLeft
		p.listed = append(p.listed, listedThread{t, query.ThreadPlace{SeqID: root}})
		return len(p.listed) <= p.query.Limit
	})
}

func (p *threadPager) fill(page *query.ThreadPage) error {
	room := p.query.MaxBytes
	for i, t := range p.listed[:min(len(p.listed), p.query.Limit)] {
		root, err := p.root(&t.Thread)
		if err != nil {
			return err
		}
		if room -= threadBytes + len(t.Timeline); root != nil {
			room -= root.ReplyBytes()
		}
		if room < 0 && i > 0 {
			break
		}
		page.Threads = append(page.Threads, t.Thread)
		page.Roots = append(page.Roots, root)
		page.End = t.place
	}
	page.More = len(page.Threads) < len(p.listed)
	return nil
}

// root returns nil without previews, and for a root that the user cannot see, or that is archived or withheld.
func (p *threadPager) root(t *tidemark.Thread) (*tidemark.Message, error) {
	if !p.query.WithPreviews {
		return nil, nil
	}
	v := p.user.view
	s, err := p.user.standingIn(t.Timeline)
	if err != nil || t.Root < s.cursor.Floor {
		return nil, err
	}
	if hot, err := v.hotMessage(&s.head, t.Root); err != nil || hot.SeqID == 0 {
		return nil, err
	}
	root, err := v.message(t.Timeline, s.head.Number, t.Root)
	if root.Withheld != nil || isRefusedAsWithheld(err) {
		return nil, nil
	}
	return &root, err
}
