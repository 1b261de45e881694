package pebblestore

import (
	"cmp"
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// resolveIDs sets Seq and ToSeq of a range to the entries that its ids name. The page has its head and its floor. An id
// before either gets the same error as one that was never used, so it tells nothing of hidden history.
func (v *view) resolveIDs(page *query.Page, r *query.Range) (err error) {
	seen := page.Head
	seen.First = max(seen.First, page.Floor)
	if r.ID != "" {
		if r.Seq, err = v.seqOf(&seen, r.ID); err != nil {
			return err
		}
	}
	field := "to_seq_id"
	if r.ToID != "" {
		field = "to_message_id"
		r.ToSeq, err = v.seqOf(&seen, r.ToID)
	}
	if err != nil || r.ToSeq == 0 {
		return err
	}
	return r.CheckEnd(field, r.ToSeq)
}

// stepped returns the SeqID that is n entries further in a direction.
func stepped(seq tidemark.SeqID, direction query.Direction, n int) tidemark.SeqID {
	if direction == query.Backward {
		n = -n
	}
	return seq + tidemark.SeqID(n)
}

// fillAround reads half a page from r.Seq on, and gives the room that is left to the older entries. If these end
// first, the newer ones get the rest.
func (v *view) fillAround(page *query.Page, r *query.Range) error {
	half := *r
	half.Start, half.Limit, half.MaxBytes = query.StartID, r.Limit-r.Limit/2, r.MaxBytes-r.MaxBytes/2
	if err := v.fill(page, &half); err != nil {
		return err
	}
	page.Next = continuation(page, query.Forward)
	if r.Seq > max(page.Head.First, page.Floor) {
		page.Older = r.Seq - 1
	}
	err := v.extend(page, r, query.Backward, &page.Older)
	if err == nil && page.Older == 0 {
		err = v.extend(page, r, query.Forward, &page.Next)
	}
	page.More = page.Next != 0
	return err
}

// extend adds entries to one side of a page, up to the limits of the range. from is where that side continues, or 0 at
// its end, and moves on with the entries.
func (v *view) extend(page *query.Page, r *query.Range, direction query.Direction, from *tidemark.SeqID) error {
	rest := *r
	rest.Start, rest.Seq, rest.Direction = query.StartSeq, *from, direction
	rest.Limit, rest.MaxBytes = r.Limit-len(page.Messages), r.MaxBytes-pageBytes(page)
	if *from == 0 || rest.Limit == 0 {
		return nil
	}
	part := query.Page{Head: page.Head, Floor: page.Floor}
	err := v.fill(&part, &rest)
	switch some := len(page.Messages) > 0; {
	case some && err != nil && v.shortens(err):
		return nil
	case err != nil:
		return err
	case some && pageBytes(&part) > rest.MaxBytes: // only the first message of a page may exceed the limit
		return nil
	}
	*from = continuation(&part, direction)
	if len(page.Messages) == 0 || (direction == query.Backward && len(part.Messages) > 0) {
		page.PreviousDigest = part.PreviousDigest
	}
	page.Messages = extended(page.Messages, part.Messages, direction)
	page.Summaries = extended(page.Summaries, part.Summaries, direction)
	page.PreviousDigests = extended(page.PreviousDigests, part.PreviousDigests, direction)
	return nil
}

func extended[T any](list, part []T, direction query.Direction) []T {
	if direction == query.Backward {
		return slices.Insert(list, 0, part...)
	}
	return append(list, part...)
}

// continuation returns where the next page in a direction starts, or 0 if there is none.
func continuation(page *query.Page, direction query.Direction) tidemark.SeqID {
	switch n := len(page.Messages); {
	case !page.More || n == 0:
		return page.Next
	case direction == query.Forward:
		return cmp.Or(page.Next, page.Messages[n-1].SeqID+1)
	}
	return cmp.Or(page.Next, page.Messages[0].SeqID-1)
}

// pageBytes returns what a page counts against Range.MaxBytes.
func pageBytes(page *query.Page) int {
	size := len(page.PreviousDigests) * previousDigestBytes
	for i := range page.Messages {
		size += page.Messages[i].ReplyBytes()
	}
	for i := range page.Summaries {
		size += summaryBytes(&page.Summaries[i])
	}
	return size
}
