package client

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"sync"
	"time"
	"unicode/utf8"

	"tidemark"
	"tidemark/internal/api/textstream"
	pb "tidemark/rpc/tidemarkv1"
)

// New text leaves after each streamTick. The whole text leaves after each streamRepeat, for those who come late or have
// lost a signal. Gateways pass it only to them.
const streamTick, streamRepeat = 100 * time.Millisecond, time.Second

// streamStoreTime bounds the edit that ends a stream.
const streamStoreTime = 30 * time.Second

// StreamText appends a draft as a placeholder, and calls write. Open screens show what that writes as it grows, and
// one edit then stores it as the payload. A write beyond [tidemark.MaxPayloadBytes] fails.
//
// If write fails, the text so far is stored, and its error is returned. The edit has 30 seconds, even if ctx has ended.
// If the message was edited or recalled meanwhile, that stays, and the error is that of [Client.Revise]. The result is
// nil only if the append has failed. Without any text, the placeholder stays.
func (c *Client) StreamText(
	ctx context.Context, draft Draft, write func(io.Writer) error, opts ...AppendOption,
) (*AppendResult, error) {
	placed, err := c.Append(ctx, draft, opts...)
	if err != nil {
		return nil, err
	}
	s := &textStream{sessions: c.Sessions(), logger: c.options.logger, draft: draft, seq: placed.SeqID}
	failure := s.showWhile(ctx, write)
	text := s.written()
	if failure != nil {
		text = withoutPartialRune(text)
	}
	if len(text) == 0 {
		return placed, failure
	}
	// The end of ctx is the usual way to stop a model, and must not take back what users have read.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), streamStoreTime)
	defer cancel()
	content := Content{Type: draft.Type, Payload: text, Attributes: draft.Attributes}
	_, err = c.Revise(ctx, draft.Timeline, placed.SeqID, content, RevisedBy(draft.Sender), ExpectRevision(0))
	return placed, errors.Join(failure, err)
}

// withoutPartialRune drops the character within which a text was cut off.
func withoutPartialRune(text []byte) []byte {
	for at := max(0, len(text)-utf8.UTFMax+1); at < len(text); at++ {
		if !utf8.FullRune(text[at:]) {
			return text[:at]
		}
	}
	return text
}

// textStream signals a growing text. Its writer never waits for the cluster.
type textStream struct {
	sessions *Sessions
	logger   *slog.Logger
	draft    Draft
	seq      tidemark.SeqID
	refused  sync.Once

	mu   sync.Mutex
	text []byte
}

func (s *textStream) Write(piece []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if size := len(s.text) + len(piece); size > tidemark.MaxPayloadBytes {
		return 0, tidemark.Invalid("payload", "would have %d bytes; limit is %d", size, tidemark.MaxPayloadBytes)
	}
	s.text = append(s.text, piece...)
	return len(piece), nil
}

func (s *textStream) written() []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text
}

func (s *textStream) showWhile(ctx context.Context, write func(io.Writer) error) error {
	var showing sync.WaitGroup
	defer showing.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	showing.Go(func() { s.show(ctx) })
	return write(s)
}

func (s *textStream) show(ctx context.Context) {
	ticks, repeats := time.Tick(streamTick), time.Tick(streamRepeat)
	for sent := 0; ctx.Err() == nil; {
		select {
		case <-ticks:
			sent = s.signal(ctx, sent)
		case <-repeats:
			sent = 0
		case <-ctx.Done():
		}
	}
}

// signal sends the text from an offset on, and returns how far it has come. The next tick makes up for a failure.
func (s *textStream) signal(ctx context.Context, offset int) int {
	for text := s.written(); offset < len(text); {
		end := min(len(text), offset+textstream.MaxPieceBytes)
		_, err := s.sessions.Signal(ctx, &pb.SignalRequest{
			Timelines: []string{string(s.draft.Timeline)}, Sender: s.draft.Sender, Type: textstream.Type,
			Payload: textstream.Payload(s.seq, offset, text[offset:end]),
		})
		if errors.Is(err, tidemark.ErrPermissionDenied) { // the edit may still succeed, so no caller would hear of it
			s.refused.Do(func() {
				s.logger.Warn("screens do not get the streamed text", "timeline", s.draft.Timeline, "error", err)
			})
		}
		if err != nil {
			break
		}
		offset = end
	}
	return offset
}
