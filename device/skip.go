package device

// isFarBehind reports whether a timeline that ends at a SeqId is not caught up with, by Config.MaxBehind.
func (r *ledger) isFarBehind(t *timeline, last uint64) bool {
	return r.maySkip(t) && !t.frozen() && last > t.Complete && last-t.Complete > r.config.MaxBehind
}

func (r *ledger) maySkip(t *timeline) bool {
	return r.config.MaxBehind > 0 && (r.isConversation(t.ID) || t.ID == r.inbox())
}

// mustProbe reports whether a subscription has to wait for the cursor. It would otherwise bring what is below the
// user's floor, or all that a skip spares.
func (r *ledger) mustProbe(t *timeline) bool {
	return t.Priority > Background && !t.subscribed && !t.probed && !r.isFeed(t.ID) &&
		(t.Complete == 0 || t.JoinedMillis != 0 || r.maySkip(t))
}

// skip has the stream of messages go on at the end of the timeline.
func (r *Replica) skip(t *timeline) {
	r.emit(Event{Kind: Skipped, Timeline: t.ID, From: t.Complete + 1, To: t.Announced})
	if t.ID == r.inbox() {
		r.setMissed(true)
	} else {
		r.drop(t, everything) // what is skipped may have edited or recalled any of it
		t.forgetViews()
		t.Stale = t.Stale || t.Counted < t.Announced
		if t.previewed < t.Announced {
			t.dropPreview()
		}
	}
	t.turn++
	t.wanted = nil
	r.unfollow(t)
	r.jump(t, t.Announced)
}

// jump moves Complete forward without the messages.
func (r *Replica) jump(t *timeline, to uint64) {
	if to > t.Complete {
		t.Complete = to
		t.Delivered = to
		t.Consumed = to
		t.Announced = max(t.Announced, to)
		t.Counted = max(t.Counted, to)
		t.Digest = nil
		r.forgetSent(t)
	}
	r.drain(t)
}
