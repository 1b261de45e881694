package gateway

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"tidemark"
	"tidemark/internal/auth/pki"
	"tidemark/internal/overload"
	"tidemark/internal/overload/ratelog"
	"tidemark/messenger/hooks/signature"
)

// BeforeAppend names a backend that allows or refuses each append and edit. docs/reference/hooks.md has the
// protocol.
type BeforeAppend struct {
	// URL is empty for no backend.
	URL string
	// Signer signs the requests. It is required with a URL.
	Signer *signature.Signer
	// CurrentAuthorities returns those that verify the backend. If it is nil, those of the system do.
	CurrentAuthorities func() *x509.CertPool
	// Timeout bounds one request. It is positive, and at most MaxBeforeAppendTimeout.
	Timeout time.Duration
	// AllowUnanswered stores a message if the backend does not answer. Otherwise the device has to retry.
	AllowUnanswered bool

	// dial, if set, lets a test replace the network.
	dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// MaxBeforeAppendTimeout bounds BeforeAppend.Timeout: the other requests of a session wait meanwhile.
const MaxBeforeAppendTimeout = 10 * time.Second

const (
	// maxQuestions are in flight at a time. Their connections must fit into the files that a server reserves.
	maxQuestions = 128
	// maxVerdictBytes bounds the header and the body of an answer, and maxReasonBytes what a device gets of it.
	maxVerdictBytes, maxReasonBytes = 64 << 10, 1 << 10
)

// errNoAnswer marks the failures to which BeforeAppend.AllowUnanswered applies. A wrong answer, such as 401 after a
// change of the secret, would turn the check off for good.
var errNoAnswer = errors.New("no answer")

// backend asks the user's backend about writes. It is safe for concurrent use.
type backend struct {
	BeforeAppend
	// A transport follows no redirects.
	transport *pki.Transport
	// Users take turns for inFlight, so one of them cannot use up the time of the others.
	admitted, inFlight *overload.Pool
	metrics            *metrics
	logger             *slog.Logger
	lines              ratelog.Lines[bool]
}

func newBackend(o BeforeAppend, m *metrics, logger *slog.Logger) (*backend, error) {
	switch u, err := url.Parse(o.URL); {
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil:
		return nil, tidemark.Invalid("before_append", "must be an http:// or https:// URL without a user")
	case o.Signer == nil || o.Timeout <= 0 || o.Timeout > MaxBeforeAppendTimeout:
		return nil, tidemark.Invalid("before_append", "needs a secret, and a timeout of up to %v",
			MaxBeforeAppendTimeout)
	}
	transport := &http.Transport{
		DialContext: (&net.Dialer{Timeout: o.Timeout}).DialContext, TLSHandshakeTimeout: o.Timeout,
		MaxConnsPerHost: maxQuestions, MaxIdleConnsPerHost: maxQuestions, IdleConnTimeout: time.Minute,
		MaxResponseHeaderBytes: maxVerdictBytes, DisableCompression: true, ForceAttemptHTTP2: true,
	}
	if o.dial != nil {
		transport.DialContext = o.dial
	}
	if o.CurrentAuthorities == nil {
		o.CurrentAuthorities = func() *x509.CertPool { return nil }
	}
	return &backend{
		BeforeAppend: o, metrics: m, logger: logger, transport: pki.NewTransport(transport, o.CurrentAuthorities),
		admitted: overload.NewPool(maxCalls, overload.Caps{Principal: maxCallsOfToken}),
		inFlight: overload.NewPool(maxQuestions, overload.Caps{}),
	}, nil
}

// judge returns nil if a write may be stored.
func (b *backend) judge(ctx context.Context, user string, w *write) *refusal {
	caller := overload.Client{Class: overload.Write, Principal: user}
	if b.admitted.TryTake(caller, 1) != nil {
		b.metrics.checks.WithLabelValues(checkFailed).Inc()
		return checkUnavailable()
	}
	defer b.admitted.Release(caller, 1)
	began := time.Now()
	v, err := b.ask(ctx, caller, questionOf(user, w))
	if err != nil && ctx.Err() != nil {
		// The caller chooses its own deadline, so that must never allow a message.
		return checkUnavailable()
	}
	b.metrics.checkSeconds.Observe(time.Since(began).Seconds())
	if err != nil {
		b.lines.Warn(b.logger, errors.Is(err, errNoAnswer), "the backend of --before-append gives no usable answer",
			"error", err)
	}
	outcome, refused := checkAllowed, (*refusal)(nil)
	switch {
	case errors.Is(err, errNoAnswer) && b.AllowUnanswered:
		outcome = checkSkipped
	case err != nil:
		outcome, refused = checkFailed, checkUnavailable()
	case !*v.Allow:
		reason := strings.ToValidUTF8(v.Reason[:min(len(v.Reason), maxReasonBytes)], "")
		outcome, refused = checkRefused, refusedByBackend(&w.draft, cmp.Or(reason, "the message was refused"))
	}
	b.metrics.checks.WithLabelValues(outcome).Inc()
	return refused
}

// question is the body of a request. Its message is spelled as in the events of the hook server.
type question struct {
	Type         string   `json:"type"`
	User         string   `json:"user"`
	Timeline     string   `json:"timeline"`
	RevisesSeqID uint64   `json:"revises_seq_id,string,omitempty"`
	Inboxes      []string `json:"inboxes,omitempty"`
	Message      struct {
		ID     string `json:"message_id"`
		Sender string `json:"sender"`
		Type   string `json:"type"`
		// Body is there even if the payload is not UTF-8. One wrong byte would otherwise hide a text from the backend.
		Body       string            `json:"body"`
		Payload    []byte            `json:"payload,omitempty"`
		Attributes map[string]string `json:"attributes,omitempty"`
		Tags       []string          `json:"tags,omitempty"`
		Timer      *uint32           `json:"timer_seconds,omitempty"`
		ExpiresAt  time.Time         `json:"expires_at,omitzero"`
	} `json:"message"`
}

func questionOf(user string, w *write) *question {
	d := &w.draft
	q := &question{Type: "append", User: user, Timeline: string(d.Timeline), Inboxes: w.append.GetFanOut().GetInboxes()}
	if w.edit != nil {
		q.Type = "edit"
		q.RevisesSeqID = w.edit.GetSeqId()
	} else {
		q.Message.Timer = w.append.TimerSeconds
	}
	if at := w.append.GetExpiresAt(); at != nil {
		q.Message.ExpiresAt = at.AsTime()
	}
	q.Message.ID = string(d.ID)
	q.Message.Sender = d.Sender
	q.Message.Type = d.Type
	q.Message.Body = strings.ToValidUTF8(string(d.Payload), string(utf8.RuneError))
	q.Message.Attributes = d.Attributes.Map()
	q.Message.Tags = slices.Collect(tidemark.TagsOf(q.Message.Attributes).All())
	if !utf8.Valid(d.Payload) {
		q.Message.Payload = d.Payload
	}
	return q
}

// verdict is the body of an answer.
type verdict struct {
	Allow  *bool  `json:"allow"`
	Reason string `json:"reason"`
}

// ask returns a verdict with Allow, or an error.
func (b *backend) ask(ctx context.Context, caller overload.Client, q *question) (verdict, error) {
	ctx, cancel := context.WithTimeout(ctx, b.Timeout)
	defer cancel()
	if err := b.inFlight.Await(ctx, caller, 1); err != nil {
		return verdict{}, fmt.Errorf("%w to %d earlier requests: %w", errNoAnswer, maxQuestions, err)
	}
	defer b.inFlight.Release(caller, 1)
	body, err := json.Marshal(q)
	if err != nil {
		return verdict{}, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, b.URL, bytes.NewReader(body))
	if err != nil {
		return verdict{}, err
	}
	request.Header.Set("Content-Type", "application/json")
	// This header is not sent. It lets the transport repeat a request on an idle connection that the backend closed.
	request.Header["Idempotency-Key"] = nil
	hash := sha256.Sum256(body)
	b.Signer.Sign(request.Header, fmt.Sprintf("check_%x", hash[:16]), time.Now(), body)
	response, err := b.transport.RoundTrip(request)
	if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); untrusted {
		return verdict{}, err
	}
	if err != nil {
		return verdict{}, fmt.Errorf("%w: %w", errNoAnswer, err)
	}
	defer response.Body.Close()
	return readVerdict(response)
}

func readVerdict(response *http.Response) (v verdict, err error) {
	body, err := io.ReadAll(io.LimitReader(response.Body, maxVerdictBytes+1))
	switch status := response.StatusCode; {
	case status == http.StatusRequestEntityTooLarge: // no retry would help, and it would hold up the conversation
		return verdict{Allow: new(false), Reason: "the message is too large"}, nil
	case status == http.StatusTooManyRequests || status >= http.StatusInternalServerError:
		return v, fmt.Errorf("%w: status %d", errNoAnswer, status)
	case status != http.StatusOK:
		return v, fmt.Errorf("the status is %d, and must be 200", status)
	case err != nil:
		return v, fmt.Errorf("%w: %w", errNoAnswer, err)
	case len(body) > maxVerdictBytes:
		return v, fmt.Errorf("the answer has more than %d bytes", maxVerdictBytes)
	case json.Unmarshal(body, &v) != nil || v.Allow == nil:
		return v, errors.New(`the answer must be {"allow": true} or {"allow": false, "reason": "…"}`)
	}
	return v, nil
}
