package main

import (
	"cmp"
	"context"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/e2e/sdk"
)

func readOptions(r sdk.Request) (options []client.ReadOption) {
	add := func(wanted bool, option client.ReadOption) {
		if wanted {
			options = append(options, option)
		}
	}
	add(r.Session, client.Session())
	add(r.Reverse, client.Newest(0))
	add(r.StartSeqID != 0, client.From(tidemark.SeqID(r.StartSeqID)))
	add(r.StartMillis != 0, client.FromTime(time.UnixMilli(r.StartMillis)))
	add(r.EndSeqID != 0, client.To(tidemark.SeqID(r.EndSeqID)))
	add(r.EndMillis != 0, client.ToTime(time.UnixMilli(r.EndMillis)))
	add(r.MessagesOnly, client.MessagesOnly())
	add(r.Sender != "", client.SentBy(r.Sender))
	return options
}

func (d *driver) read(ctx context.Context, r sdk.Request) (answer sdk.Line, err error) {
	options := append(readOptions(r), client.PageSize(cmp.Or(r.PageSize, tidemark.MaxPageMessages)))
	for message, err := range d.client.Messages(ctx, tidemark.TimelineID(r.Timeline), options...) {
		if err != nil {
			return answer, err
		}
		answer.Messages = append(answer.Messages, messageOf(&message))
	}
	return answer, nil
}

func (d *driver) page(ctx context.Context, r sdk.Request) (sdk.Line, error) {
	options := append(readOptions(r), client.Limit(r.PageSize))
	page, err := d.client.Read(ctx, tidemark.TimelineID(r.Timeline), options...)
	if err != nil {
		return sdk.Line{}, err
	}
	answer := sdk.Line{Messages: messagesOf(page.Messages), More: page.More, Next: uint64(page.Next)}
	// A page without gaps has no Next. The caller goes on beside its messages.
	if n := len(page.Messages); page.More && page.Next == 0 && n > 0 {
		answer.Next = answer.Messages[n-1].SeqID + 1
		if r.Reverse {
			answer.Next = answer.Messages[0].SeqID - 1
		}
	}
	return answer, nil
}

func messagesOf(messages []client.Message) (lines []sdk.Message) {
	for i := range messages {
		lines = append(lines, messageOf(&messages[i]))
	}
	return lines
}

func syncRequest(r sdk.Request) client.SyncRequest {
	request := client.SyncRequest{Reader: tidemark.ReaderID(r.Reader), Limit: r.PageSize}
	for timeline, start := range r.Have {
		have := client.Have{
			Timeline: tidemark.TimelineID(timeline), After: tidemark.SeqID(start.SeqID), FromCursor: start.Cursor,
		}
		if start.Digest != nil {
			have.Digests = []client.Digest{{SeqID: have.After, Digest: tidemark.Digest(start.Digest)}}
		}
		request.Have = append(request.Have, have)
	}
	for timeline, delivered := range r.Acks {
		item := client.AckItem{Timeline: tidemark.TimelineID(timeline), Delivered: tidemark.SeqID(delivered)}
		request.Acks = append(request.Acks, item)
	}
	return request
}

func newsOf(t client.SyncedTimeline) sdk.News {
	return sdk.News{Timeline: string(t.Timeline.ID), Messages: messagesOf(t.Messages), Diverged: t.Diverged != nil}
}

func (d *driver) sync(ctx context.Context, r sdk.Request) (answer sdk.Line, err error) {
	synced, err := d.client.Sync(ctx, syncRequest(r))
	if err != nil {
		return answer, err
	}
	answer.More = synced.More
	for _, timeline := range synced.Timelines {
		answer.News = append(answer.News, newsOf(timeline))
	}
	for _, failed := range synced.FailedAcks {
		answer.FailedAcks = append(answer.FailedAcks, string(failed.Timeline))
	}
	return answer, nil
}

func (d *driver) syncAll(ctx context.Context, r sdk.Request) (answer sdk.Line, err error) {
	for timeline, err := range d.client.SyncAll(ctx, syncRequest(r)) {
		if err != nil {
			return answer, err
		}
		answer.News = append(answer.News, newsOf(timeline))
	}
	return answer, nil
}

func (d *driver) ack(ctx context.Context, r sdk.Request) (sdk.Line, error) {
	item := client.AckItem{Timeline: tidemark.TimelineID(r.Timeline), Read: tidemark.SeqID(r.AfterSeqID)}
	cursors, err := d.client.Ack(ctx, tidemark.ReaderID(r.Reader), item)
	if err != nil {
		return sdk.Line{}, err
	}
	return sdk.Line{ReadSeqID: uint64(cursors[0].Read)}, nil
}
