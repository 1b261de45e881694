// Package hook has the words that all parts of a hook server share: its options, events, stored state and metrics.
package hook

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	"tidemark/messenger/hooks/signature"
)

// Options are the settings of a server. Start from DefaultOptions. Errors name each by its flag.
type Options struct {
	// Name identifies the hook, and so its position.
	Name string
	// URL is the endpoint. Transport reaches it; nil means http.DefaultTransport.
	URL       string
	Transport http.RoundTripper
	Signer    *signature.Signer

	// Events are some of Selectable.
	Events []string
	// Prefix selects the timelines.
	Prefix string
	// WithoutContent leaves out payloads and attributes.
	WithoutContent bool
	// Imported also sends the messages that were imported as history.
	Imported bool
	// FromStart begins a new hook at the oldest retained change, instead of now.
	FromStart bool
	// UndeliveredAfter is the time in which a device must store a message.
	UndeliveredAfter time.Duration
	// NotifyUnread also notifies of a message that is stored, unless the user has read it in that time.
	NotifyUnread bool
	// MaxNotices bounds the users and their notified conversations that the server remembers, together.
	MaxNotices int
	// MaxWaiting bounds the messages that are read from the feed before they are judged.
	MaxWaiting int
	// Workers is how many shares of the users this server notifies at once, beside the other servers that have workers.
	// With 0 it notifies all users in one stream while it is active, and none otherwise.
	Workers int
	// ChannelPosts is one of ChannelModes. ChannelRate is how many members of channels all workers compare in a second.
	ChannelPosts string
	ChannelRate  int

	// Batch bounds the events of a request, RequestTimeout its time, and MaxBackoff the pause after a failure.
	Batch                      int
	RequestTimeout, MaxBackoff time.Duration
	// Lease is how long a server that stands by waits for a report of the active one.
	Lease time.Duration

	Endpoints     []string
	Credentials   signin.Credentials
	ClientOptions []client.Option
	// Instance names this server in the State.
	Instance string
	Logger   *slog.Logger
	// Registerer may be nil.
	Registerer prometheus.Registerer
}

// DefaultOptions returns the defaults. Name, URL, Signer and Endpoints have none.
func DefaultOptions() Options {
	return Options{
		Events:           []string{TypeMessage, TypeRevision, TypeDeleted, TypeParticipants},
		UndeliveredAfter: 10 * time.Second,
		MaxNotices:       500_000,
		MaxWaiting:       50_000,
		ChannelPosts:     ChannelsNamed,
		ChannelRate:      1000,
		Batch:            500,
		RequestTimeout:   15 * time.Second,
		MaxBackoff:       time.Minute,
		Lease:            10 * time.Second,
		Logger:           slog.New(slog.DiscardHandler),
	}
}

// Selectable returns the types of events that Options.Events may have.
func Selectable() []string { return append(Basic(), TypeCorrected, TypeReacted) }

// Basic returns those of Selectable that need no other type.
func Basic() []string {
	return []string{TypeMessage, TypeRevision, TypeDeleted, TypeParticipants, TypeUndelivered, TypePresence}
}

// The values of Options.ChannelPosts say whom a post in a channel notifies, beside those that it names.
const (
	ChannelsNamed   = "named"
	ChannelsTopic   = "topic"
	ChannelsMembers = "members"
)

// ChannelModes returns the values of Options.ChannelPosts.
func ChannelModes() []string { return []string{ChannelsNamed, ChannelsTopic, ChannelsMembers} }

// MaxWorkers bounds the workers of a server, because each reads the whole change feed.
const MaxWorkers = 16

const maxChannelRate = 1_000_000

// maxBatch is about a page of the change feed, which a request never exceeds.
const maxBatch = 1000

// MaxRetryAfter keeps a mistaken header from stopping a hook until its feed is trimmed.
const MaxRetryAfter = time.Hour

// mostNotices need tens of gigabytes.
const mostNotices = 100_000_000

var validName = regexp.MustCompile(`^[A-Za-z0-9_.-]{1,64}$`)

// CheckName returns an error unless a hook can have the name.
func CheckName(name string) error {
	if !validName.MatchString(name) {
		return fmt.Errorf(`must be 1 to 64 letters, digits, "_", "." and "-"; it is %q`, name)
	}
	return nil
}

// ParseURL parses the address of an endpoint. Its error does not quote the text, which may have a password.
func ParseURL(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		return nil, errors.New("must be an address such as https://example.com/hooks")
	}
	return u, nil
}

// Check returns an error for the first setting that is wrong.
func (o *Options) Check() error {
	if err := CheckName(o.Name); err != nil {
		return fmt.Errorf("--name %w", err)
	}
	if _, err := ParseURL(o.URL); err != nil {
		return fmt.Errorf("--url %w", err)
	}
	if err := o.checkSelection(); err != nil {
		return err
	}
	if err := o.checkNotifications(); err != nil {
		return err
	}
	if o.Batch < 1 || o.Batch > maxBatch {
		return fmt.Errorf("--batch must be 1 to %d; it is %d", maxBatch, o.Batch)
	}
	if o.MaxNotices < 1 || o.MaxNotices > mostNotices {
		return fmt.Errorf("--max-notices must be 1 to %d; it is %d", mostNotices, o.MaxNotices)
	}
	for _, d := range []struct {
		flag               string
		value, least, most time.Duration
	}{
		{"--undelivered-after", o.UndeliveredAfter, 0, 24 * time.Hour},
		{"--request-timeout", o.RequestTimeout, time.Millisecond, 10 * time.Minute},
		{"--max-backoff", o.MaxBackoff, time.Millisecond, MaxRetryAfter},
		{"--lease", o.Lease, time.Second, 10 * time.Minute},
	} {
		if d.value < d.least || d.value > d.most {
			return fmt.Errorf("%s must be %v to %v; it is %v", d.flag, d.least, d.most, d.value)
		}
	}
	return nil
}

func (o *Options) checkSelection() error {
	known := strings.Join(Selectable(), ", ")
	if len(o.Events) == 0 {
		return fmt.Errorf("--events must have some of %s", known)
	}
	for _, event := range o.Events {
		if !slices.Contains(Selectable(), event) {
			return fmt.Errorf("--events has %q; there are %s", event, known)
		}
		if !slices.Contains(Basic(), event) && !o.Wants(TypeUndelivered) {
			return fmt.Errorf("--events has %s, which needs undelivered too", event)
		}
	}
	if o.NotifyUnread && !o.Wants(TypeUndelivered) {
		return errors.New("--notify-unread needs undelivered in --events")
	}
	if strings.HasPrefix(o.Prefix, Prefix) {
		return fmt.Errorf("--prefix must not begin with %q: the timelines of hooks send no events", Prefix)
	}
	if o.Prefix == "" {
		return nil
	}
	return tidemark.TimelineID(o.Prefix).Validate("--prefix")
}

func (o *Options) checkNotifications() error {
	switch {
	case o.Workers < 0 || o.Workers > MaxWorkers:
		return fmt.Errorf("--workers must be 0 to %d; it is %d", MaxWorkers, o.Workers)
	case !slices.Contains(ChannelModes(), o.ChannelPosts):
		return fmt.Errorf("--channel-posts is %q; there are %s", o.ChannelPosts, strings.Join(ChannelModes(), ", "))
	case o.ChannelRate < 1 || o.ChannelRate > maxChannelRate:
		return fmt.Errorf("--channel-rate must be 1 to %d; it is %d", maxChannelRate, o.ChannelRate)
	case o.Workers > 0 && !o.Wants(TypeUndelivered):
		return errors.New("--workers needs undelivered in --events")
	case o.ChannelPosts != ChannelsNamed && !o.Wants(TypeUndelivered):
		return errors.New("--channel-posts needs undelivered in --events")
	}
	return nil
}

// Wants reports whether the hook has selected one of the types.
func (o *Options) Wants(events ...string) bool {
	return slices.ContainsFunc(events, func(event string) bool { return Selects(o.Events, event) })
}

// Selects reports whether a selection of types has one of them. A hook that gets a text also gets its removal.
func Selects(selection []string, event string) bool {
	switch {
	case slices.Contains(selection, event):
		return true
	case event == TypeRevision:
		return Selects(selection, TypeMessage)
	case event == TypeDeleted:
		return Selects(selection, TypeRevision)
	}
	return false
}

// WantsChanges reports whether the hook has StreamChanges.
func (o *Options) WantsChanges() bool {
	return o.Wants(TypeMessage, TypeRevision, TypeDeleted, TypeParticipants)
}

// Ignores reports whether a change has no event, whatever its type.
func (o *Options) Ignores(c *client.Change) bool {
	return IsOwn(c.Timeline) || c.Imported && !o.Imported
}

// AwaitsRemoval reports whether the event of a message has to wait, because the message is withheld. A backend would
// take it for gone, but its content may return. m may be nil.
func (o *Options) AwaitsRemoval(m *client.Message) bool {
	return m != nil && m.Withheld != nil && !o.WithoutContent
}
