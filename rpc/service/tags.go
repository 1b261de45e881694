package service

import (
	"cmp"
	"context"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
	"tidemark/rpc/service/internal/check"
)

// CountTagsRequest asks for counts of tags and summaries of messages. Its User is set by the call.
type CountTagsRequest struct {
	query.TagQuery
	Consistency Consistency
}

// TagCounts is the answer to a CountTagsRequest.
type TagCounts struct {
	query.TagCounts
	Shown
}

// CountTags counts in what the caller can see of one timeline.
func (s *Service) CountTags(ctx context.Context, r *CountTagsRequest) (counts TagCounts, err error) {
	if err := r.validate(); err != nil {
		return counts, err
	}
	p, age, err := s.guard.awaitAllowed(ctx, &r.Consistency, r.allowed)
	if err != nil {
		return counts, err
	}
	r.User = userOfCounts(p, r.Reader, r.Timeline)
	sight := s.guard.history.sight(ctx, viewerOf(p, tidemark.VerbRead, r.Reader))
	if counts.TagCounts, err = sight.CountTags(&r.TagQuery); err != nil {
		return counts, s.guard.refusal(ctx, err)
	}
	counts.Shown = s.gate.shown(&r.Consistency, counts.Applied, age)
	return counts, nil
}

// userOfCounts returns whose reactions and marks an answer has.
func userOfCounts(p *access.Permissions, reader tidemark.ReaderID, id tidemark.TimelineID) tidemark.Principal {
	return tidemark.Principal(cmp.Or(reader.User(), query.OwnerOf(id), string(p.Principal())))
}

func (r *CountTagsRequest) validate() error {
	if err := r.Timeline.Validate("timeline"); err != nil {
		return err
	}
	if len(r.Tags)+len(r.SeqIDs) == 0 {
		return tidemark.Invalid("tags", "or seq_ids must be given")
	}
	if err := AtMost("seq_ids", len(r.SeqIDs), tidemark.MaxCountedTags, "items"); err != nil {
		return err
	}
	for _, seq := range r.SeqIDs {
		if err := check.SeqID("seq_ids", seq); err != nil {
			return err
		}
	}
	if err := validateTags(r.Tags, tidemark.MaxCountedTags); err != nil || r.Reader == "" {
		return err
	}
	return r.Reader.Validate("reader")
}

func validateTags(tags []string, limit int) error {
	err := AtMost("tags", len(tags), limit, "tags")
	for i := 0; i < len(tags) && err == nil; i++ {
		err = tidemark.ValidateTag("tags", tags[i])
	}
	return err
}

// validateTagOptions validates the options for tags, if the read has any.
func (r *ReadRequest) validateTagOptions() error {
	switch o := r.Tags; {
	case o == nil:
		return nil
	case r.WithoutContent:
		return tidemark.Invalid("without_content", "does not go with the options for tags, which tell of content")
	case len(o.Tags) > 0 && (o.WithoutReactions || o.WithoutReplies):
		return tidemark.Invalid("tags", "does not go with without_reactions or without_replies")
	}
	return validateTags(r.Tags.Tags, tidemark.MaxTags)
}
