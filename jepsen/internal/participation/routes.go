package participation

import (
	"maps"
	"slices"

	"tidemark"
)

// The ways by which a user receives entries.
const (
	byRead         = "a read"
	bySubscription = "a subscription"
	byInbox        = "its inbox"
)

// read judges a page. Every change of participants is an entry, so the last SeqId names the state that has answered.
func (j *judge) read(read *Read) {
	if read.Denied {
		if !read.Local {
			j.denial(&read.Call, byRead, tidemark.Reader)
		}
		return
	}
	r, user := j.rooms[read.Room], read.User
	then := r.guest(user).at(read.Last)
	if then.role == 0 {
		j.add(Leak, r.name, "%s has read the room at #%d, and was no participant then", user, read.Last)
		return
	}
	if reached := r.reached(read.Began); !read.Local && read.Last < reached {
		j.add(Miss, r.name, "%s has read the room at #%d after #%d was acknowledged", user, read.Last, reached)
	}
	var got, want []uint64
	for _, e := range read.Entries {
		got = append(got, e.Seq)
		j.entry(r, user, byRead, e)
	}
	count := min(read.Limit, read.Last+1-then.first)
	if read.MayBeShort {
		count = min(count, max(1, uint64(len(got))))
	}
	start := then.first
	if read.Newest {
		start = read.Last + 1 - count
	}
	for i := range count {
		want = append(want, start+i)
	}
	if len(got) > 0 && got[0] < then.first {
		j.add(Leak, r.name, "%s has read #%d, and saw the room from #%d then", user, got[0], then.first)
	} else if !slices.Equal(got, want) {
		j.add(Miss, r.name, "%s has read %v, and not %v", user, got, want)
	}
}

// subscriptions judges each one, and wants those who stay to the end to have got there.
func (j *judge) subscriptions(all []Subscription) {
	reached := map[[2]string]uint64{}
	for i := range all {
		key := [2]string{all[i].Room, all[i].User}
		reached[key] = max(reached[key], j.subscription(&all[i]))
	}
	for _, name := range slices.Sorted(maps.Keys(j.rooms)) {
		r := j.rooms[name]
		for _, user := range slices.Sorted(maps.Keys(r.guests)) {
			left := r.guests[user].ever(r.end, r.last(), func(s state) bool { return s.role == 0 })
			if got := reached[[2]string{name, user}]; !left && got < r.end {
				j.add(Miss, name, "the device of %s has stopped at #%d of %d", user, got, r.end)
			}
		}
	}
}

// subscription returns how far it has come.
func (j *judge) subscription(s *Subscription) (at uint64) {
	r := j.rooms[s.Room]
	j.denial(&s.Call, bySubscription, tidemark.Reader)
	at = s.After
	for _, e := range s.Entries {
		if e.Skip {
			hidden := func(then state) bool { return then.first >= e.Seq }
			if !r.guest(s.User).ever(r.reached(s.Began), r.possible(e.At), hidden) {
				j.add(Miss, r.name, "%s was told to skip from #%d to #%d, past its join", s.User, at, e.Seq)
			}
			at = max(at, e.Seq-1)
			continue
		}
		for s.Open && at+1 < e.Seq && r.guest(s.User).delivered[at+1] {
			at++
		}
		if e.Seq != at+1 {
			j.add(Miss, r.name, "%s got #%d after #%d by %s", s.User, e.Seq, at, bySubscription)
		}
		j.entry(r, s.User, bySubscription, e)
		at = e.Seq
	}
	return max(at, s.ByInbox)
}

// signal wants the sender to have been a writer, and the receiver a participant.
func (j *judge) signal(s *Signal) {
	r := j.rooms[s.Got.Room]
	had := func(c *Call, role tidemark.ParticipantRole) bool {
		suffices := func(then state) bool { return then.role >= role }
		return r.guest(c.User).ever(r.reached(c.Began), r.possible(s.Got.Ended), suffices)
	}
	switch {
	case r == nil || s.Sent.Room != s.Got.Room || !had(&s.Got, tidemark.Reader):
		j.add(Leak, s.Got.Room, "%s got a signal at %v, from outside its participation", s.Got.User, s.Got.Ended)
	case !had(&s.Sent, tidemark.Writer):
		j.add(BadWrite, r.name, "a signal came at %v from %s, who was not allowed to", s.Got.Ended, s.Sent.User)
	}
}

// entry judges an entry that a user has received from the room itself.
func (j *judge) entry(r *room, user, route string, e Entry) {
	if e.Seq == 0 || e.Seq > r.last() || !r.covers(r.guest(user), e.Seq, e.Seq, e.At) {
		j.add(Leak, r.name, "%s got #%d by %s at %v, from outside its participation", user, e.Seq, route, e.At)
		return
	}
	j.text(r, user, route, e)
}

// text judges the content of an entry that the user may have. An edit can be later than the entry that shows it, and
// the message that it revises can be earlier.
func (j *judge) text(r *room, user, route string, e Entry) {
	g, message, written := r.guest(user), r.message(e.Seq), r.seqs[e.Text]
	switch {
	case e.Text == "":
		if !r.mayBeEmpty(g, route, e) {
			j.add(Miss, r.name, "%s got #%d by %s without its text", user, e.Seq, route)
		}
	case written == 0 || r.message(written) != message:
		j.add(Leak, r.name, "%s got #%d by %s with the foreign text %q", user, e.Seq, route, e.Text)
	case !r.covers(g, message, written, e.At):
		j.add(Leak, r.name, "%s got #%d by %s with the text that #%d gave to #%d, from outside its participation",
			user, e.Seq, route, written, message)
	}
}

// mayBeEmpty reports whether there is a reason for an entry to have no text.
func (r *room) mayBeEmpty(g *guest, route string, e Entry) bool {
	message := r.message(e.Seq)
	for _, seq := range r.revisions[message] {
		superseded := message != e.Seq && seq > e.Seq
		withheld := route == byInbox && !g.delivered[seq]
		if w := r.write(seq); w.Began <= e.At && (w.Kind == Recall || superseded || withheld) {
			return true
		}
	}
	revisesHidden := func(s state) bool { return message < s.first && s.first <= e.Seq && e.Seq < s.removal }
	return route != byInbox && slices.ContainsFunc(g.states, revisesHidden)
}

// inbox judges each entry, and compares a whole inbox with the model.
func (j *judge) inbox(inbox *Inbox) {
	got := map[string][]Delivery{}
	for _, d := range inbox.Entries {
		r := j.rooms[d.Room]
		if r == nil || d.Event == "" && !r.guest(inbox.User).delivered[d.Seq] {
			j.add(Leak, d.Room, "%s got #%d by %s, from outside its participation", inbox.User, d.Seq, byInbox)
			continue
		}
		if d.Event == "" {
			j.text(r, inbox.User, byInbox, d.Entry)
		}
		got[d.Room] = append(got[d.Room], d)
	}
	if inbox.Whole {
		for _, name := range slices.Sorted(maps.Keys(j.rooms)) {
			j.wholeInbox(j.rooms[name], inbox.User, got[name])
		}
	}
}

func (j *judge) wholeInbox(r *room, user string, got []Delivery) {
	want := r.guest(user).inbox
	same := 0
	for same < min(len(got), len(want)) && want[same].is(got[same]) {
		same++
	}
	switch {
	case same < len(got) && same < len(want):
		j.add(Miss, r.name, "the inbox of %s has %+v where %+v is due", user, got[same], want[same])
	case same < len(got):
		j.add(Miss, r.name, "the inbox of %s has %+v after all that is due", user, got[same])
	case same < len(want) && want[same].seq <= r.end:
		j.add(Miss, r.name, "the inbox of %s ends before %+v", user, want[same])
	}
}

func (d due) is(got Delivery) bool {
	return got.Event == d.event && (d.event != "" || got.Seq == d.seq)
}
