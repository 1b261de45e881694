package delivery

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"tidemark/messenger/hooks/hook"
)

const (
	// maxAnswerBytes is how much of an answer is read, so that its connection can be used again.
	maxAnswerBytes = 64 << 10
)

// answerError is an answer other than 2xx. It leaves out the body, which may quote messages: errors are stored in the
// cluster, where no redaction would reach them.
type answerError struct{ status int }

func (e *answerError) Error() string { return "the endpoint answered " + e.text() }

func (e *answerError) text() string {
	return strings.TrimSpace(fmt.Sprint(e.status, " ", http.StatusText(e.status)))
}

// refusal returns the answer if it says that the endpoint will never take the events as they are, and otherwise nil.
// 400 is no refusal: many receivers answer so to a wrong signature, and every event would be set aside.
func refusal(err error) *answerError {
	answer, ok := errors.AsType[*answerError](err)
	if ok && (answer.status == http.StatusUnprocessableEntity || answer.status == http.StatusRequestEntityTooLarge) {
		return answer
	}
	return nil
}

// noAnswerError is a request that has ended without an answer.
type noAnswerError struct{ cause error }

func (e *noAnswerError) Error() string { return "no answer from the endpoint: " + e.cause.Error() }
func (e *noAnswerError) Unwrap() error { return e.cause }

// statusOf returns the status with which a request has failed, or 0.
func statusOf(err error) int {
	if answer, ok := errors.AsType[*answerError](err); ok {
		return answer.status
	}
	return 0
}

func isTimeout(err error) bool {
	timeout, ok := errors.AsType[net.Error](err)
	return ok && timeout.Timeout() || statusOf(err) == http.StatusGatewayTimeout
}

// eventsMayCause reports whether a request might have passed with fewer or other events. It would not if the endpoint
// was not reached, wants a pause, or objects to the address or the signature.
func eventsMayCause(err error) bool {
	if _, ok := errors.AsType[*noAnswerError](err); ok {
		op, isOp := errors.AsType[*net.OpError](err)
		_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
		return !untrusted && !(isOp && op.Op == "dial")
	}
	status := statusOf(err)
	return status >= http.StatusBadRequest && status != http.StatusUnauthorized && status != http.StatusNotFound &&
		status != http.StatusTooManyRequests
}

// endpoint posts requests for all streams of a server. It is safe for concurrent use.
type endpoint struct {
	options *hook.Options
	http    *http.Client
	metrics *hook.Metrics

	mu sync.Mutex
	// notBefore is the time of the last Retry-After, and pausedBy the answer that had it.
	notBefore time.Time
	pausedBy  error
}

func newEndpoint(o *hook.Options, m *hook.Metrics) *endpoint {
	return &endpoint{options: o, metrics: m, http: &http.Client{
		Transport:     o.Transport,
		Timeout:       o.RequestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// pause returns how long the endpoint still wants no requests, and the answer that said so.
func (e *endpoint) pause() (time.Duration, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return time.Until(e.notBefore), e.pausedBy
}

// post makes one attempt, and returns nil if the endpoint took the body. It fails at once during a pause, because the
// body would be out of date afterwards.
func (e *endpoint) post(ctx context.Context, id string, body []byte) error {
	if left, cause := e.pause(); left > 0 {
		return cause
	}
	began := time.Now()
	err := e.exchange(ctx, id, body)
	if err != nil && ctx.Err() != nil {
		return ctx.Err()
	}
	e.metrics.RequestSeconds.Observe(time.Since(began).Seconds())
	switch {
	case err == nil:
		e.metrics.Requests.WithLabelValues(hook.OutcomeTaken).Inc()
	case refusal(err) != nil:
		e.metrics.Requests.WithLabelValues(hook.OutcomeRefused).Inc()
	default:
		e.metrics.Requests.WithLabelValues(hook.OutcomeFailed).Inc()
	}
	return err
}

func (e *endpoint) exchange(ctx context.Context, id string, body []byte) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, e.options.URL, bytes.NewReader(body))
	if err != nil {
		return unreachable(err)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("User-Agent", "tidemark-hooks")
	e.options.Signer.Sign(request.Header, id, time.Now(), body)
	answer, err := e.http.Do(request)
	if err != nil {
		return unreachable(err)
	}
	defer answer.Body.Close()
	_, _ = io.CopyN(io.Discard, answer.Body, maxAnswerBytes) // the status is the answer, whatever follows it
	if answer.StatusCode/100 == 2 {
		return nil
	}
	err = &answerError{answer.StatusCode}
	if wait := retryAfter(answer.Header.Get("Retry-After")); wait > 0 {
		e.mu.Lock()
		defer e.mu.Unlock()
		if until := time.Now().Add(wait); until.After(e.notBefore) {
			e.notBefore = until
		}
		// With a time to retry, even 413 is temporary (RFC 9110, section 15.5.14).
		e.pausedBy = fmt.Errorf("%v, and asked for a pause of %v", err, wait.Round(time.Second))
		return e.pausedBy
	}
	return err
}

// unreachable takes the address out of an error: its path or query may be a secret.
func unreachable(err error) error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		err = wrapped.Err
	}
	return &noAnswerError{err}
}

// retryAfter reads seconds or a date. It returns 0 for anything else.
func retryAfter(header string) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 64); err == nil || errors.Is(err, strconv.ErrRange) {
		return time.Duration(min(seconds, uint64(hook.MaxRetryAfter/time.Second))) * time.Second
	}
	if date, err := http.ParseTime(header); err == nil {
		return min(time.Until(date), hook.MaxRetryAfter)
	}
	return 0
}
