package rush

import (
	"cmp"
	"net/url"
	"slices"
	"time"

	"tidemark"
	"tidemark/testbed/measure"
)

// The modes say what runs beside the nodes and the gateways.
const (
	// Plain has nothing else.
	Plain = "plain"
	// Full has a hook with webhooks and notifications, and a search server.
	Full = "full"
	// Released is Plain with Shape.ReleasedDevices. It is compared with Plain of the baseline.
	Released = "released"
	// Blocks is Plain after each user has blocked 100 others. It is compared with Plain of the same servers.
	Blocks = "blocks"
	// Deployed has whatever a deployment runs.
	Deployed = "deployed"
	// With Shape.Large, these follow Plain or Deployed. Only in the second do the large conversations get anything.
	largeIdle, largeBusy = "large-idle", "large-busy"
)

// Shape says who the users are, and what they do.
type Shape struct {
	// Users are each in about Conversations. Online of them have a device connected, and Senders of those write.
	// Senders is 0 for all.
	Users         int `json:"users"`
	Conversations int `json:"conversations"`
	LargestGroup  int `json:"largest_group"`
	Online        int `json:"online"`
	Senders       int `json:"senders"`
	// History is the number of messages with which a conversation begins, if a member is online.
	History int `json:"history"`
	// Starts and Opens are the app starts and the opened conversations for each message.
	Starts float64 `json:"starts"`
	Opens  float64 `json:"opens"`
	// Reads is the share of the messages that are marked read although their conversation is not open.
	Reads float64 `json:"reads"`
	Seed  uint64  `json:"seed"`
	// ReleasedDevices speak version 1 of the protocol to any gateway.
	ReleasedDevices bool `json:"released_devices,omitempty"`
	// Large adds a group and a channel, each with posts and likes.
	Large bool `json:"large,omitempty"`
}

// Pace says at which rates the users write, in messages a second, and for how long.
type Pace struct {
	// Rates are measured one after the other. Without any, the sustained rate is searched from FirstRate up to MaxRate.
	Rates     []int `json:"rates,omitempty"`
	FirstRate int   `json:"first_rate"`
	MaxRate   int   `json:"max_rate"`
	// Overload times the sustained rate is measured last, unless that is 0 or above MaxRate.
	Overload int `json:"overload,omitempty"`
	// Limit is the highest p99 from send to arrival at which a rate counts as sustained.
	Limit    time.Duration `json:"limit_ns"`
	Warmup   time.Duration `json:"warmup_ns"`
	Duration time.Duration `json:"duration_ns"`
}

// firstRate is the rate that is measured of all servers.
func (p *Pace) firstRate() int {
	if len(p.Rates) > 0 {
		return p.Rates[0]
	}
	return min(p.FirstRate, p.MaxRate)
}

// Deployment is what runs already.
type Deployment struct {
	// Target has the nodes, and the credentials of an admin. Its Prefix is not used.
	measure.Target
	// Gateways are the URLs to which devices connect. GatewayCA is the file by which they trust them, or empty for
	// the authorities of the system.
	Gateways  []string
	GatewayCA string
	// These are the addresses of metrics. A server that is left out is not in the figures.
	GatewayHTTP, HooksHTTP, SearchHTTP []string
	Issuer                             Issuer
}

// Config says what to measure, and how.
type Config struct {
	Shape
	Pace
	// Text is an export, whose messages the users write.
	Text string
	// Prefix is in the id of each timeline, or empty for a new one. ConversationPrefix comes before it in those of
	// conversations.
	Prefix, ConversationPrefix string
	// Nodes is the number of nodes that Binary runs on loopback, in each of the Modes. Against is a binary that is
	// measured in the same way before, or empty. If Nodes is 0, Deployment is measured.
	Nodes           int
	Binary, Against string
	Modes           []string
	Deployment      Deployment
	// Profiles is the directory for CPU profiles, or empty for none.
	Profiles string
	// Timeout bounds a call of the SDK.
	Timeout  time.Duration
	Progress func(string)
}

// These limits are beyond what one machine can play. They keep products from overflowing.
const (
	maxUsers = 1_000_000
	maxCount = 1000
	maxGroup = 5000
	maxRate  = 1_000_000
	maxTime  = 24 * time.Hour
)

func within[T int | float64 | time.Duration](field string, value, least, most T) error {
	if !(value >= least && value <= most) { // also not a number
		return tidemark.Invalid(field, "must be %v to %v; it is %v", least, most, value)
	}
	return nil
}

// Validate returns an error that names the first flag whose value is wrong.
func (c *Config) Validate() error {
	err := cmp.Or(
		within("users", c.Users, smallestGroup, maxUsers), within("conversations", c.Conversations, 1, maxCount),
		within("largest-group", c.LargestGroup, smallestGroup, maxGroup), within("online", c.Online, 2, c.Users),
		within("senders", c.Senders, 0, c.Online), within("history", c.History, 1, maxCount),
		within("starts", c.Starts, 0, 1), within("opens", c.Opens, 0, 1), within("reads", c.Reads, 0, 1),
		within("max-rate", c.MaxRate, 1, maxRate), within("first-rate", c.FirstRate, 1, maxRate),
		within("limit", c.Limit, time.Millisecond, time.Minute), within("warmup", c.Warmup, 0, maxTime),
		within("duration", c.Duration, time.Second, maxTime), within("overload", c.Overload, 0, maxCount),
		tidemark.TimelineID(c.ConversationPrefix+c.Prefix+"/0").Validate("prefix"),
	)
	for _, rate := range c.Rates {
		err = cmp.Or(err, within("rates", rate, 1, c.MaxRate))
	}
	unknown := func(mode string) bool { return mode != Plain && mode != Full && mode != Released && mode != Blocks }
	switch {
	case err != nil:
		return err
	case c.Nodes == 0:
		return c.Deployment.validate()
	case len(c.Modes) == 0 || slices.ContainsFunc(c.Modes, unknown):
		return tidemark.Invalid("modes", "must be %s, %s or both, or have %s or %s; it is %q",
			Plain, Full, Released, Blocks, c.Modes)
	case c.Large && !slices.Contains(c.Modes, Plain):
		return tidemark.Invalid("large", "needs the mode %s", Plain)
	case slices.Contains(c.Modes, Blocks) && (slices.Contains(c.Modes, Released) || c.Against != ""):
		return tidemark.Invalid("modes", "has %s, which goes with neither %s nor --against", Blocks, Released)
	}
	return nil
}

func (d *Deployment) validate() error {
	for _, gateway := range d.Gateways {
		if u, err := url.Parse(gateway); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return tidemark.Invalid("gateway-urls", "must be like https://chat.example.com; one is %q", gateway)
		}
	}
	switch secure := d.Credentials.TLS != nil; {
	case len(d.Gateways) == 0:
		return tidemark.Invalid("gateway-urls", "must name the gateways of the cluster; or start one with --local 3")
	case secure && (d.Issuer.KeyFile == "" || d.Issuer.Name == ""):
		return tidemark.Invalid("signing-key", "and --jwt-issuer must be given: each user signs in with a token")
	case !secure && d.Issuer.KeyFile != "":
		return tidemark.Invalid("signing-key", "needs a cluster with certificates, and --ca or --tls")
	}
	return d.Target.Validate()
}
