package rush

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/internal/auth/pki"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

const (
	// sayEvery is the least time between two lines of progress about the same work.
	sayEvery = 5 * time.Second
	// compactionTime bounds the wait for the nodes to merge what the fill has written.
	compactionTime = 2 * time.Minute
	// A step begins when no lag is above caughtUp. catchUpTime bounds the wait for that.
	caughtUp, catchUpTime = 2 * time.Second, time.Hour
	// crowdMessages is the number of messages whose receipts are counted.
	crowdMessages = 3
)

// run measures one deployment. One goroutine uses it, and during a step another one uses opened.
type run struct {
	Config
	// id tells the users of this benchmark from those of others.
	id     string
	texts  [][]byte
	report *Report
	result *Result

	deployed *Deployment
	fleet    *fleet
	// opened is the conversation that each user has on the screen.
	opened []int
	saidAt time.Time
}

func (r *run) say(format string, args ...any) {
	if r.saidAt = time.Now(); r.Against != "" {
		format = r.result.Name + ": " + format
	}
	r.Progress(fmt.Sprintf(format, args...))
}

func (r *run) sayNowAndThen(format string, args ...any) {
	if time.Since(r.saidAt) >= sayEvery {
		r.say(format, args...)
	}
}

// progress announces some work, and returns the function that tells how much of it is done.
func (r *run) progress(what string, total int) func(done int) {
	r.say("%s: %d", what, total)
	return func(done int) { r.sayNowAndThen("%s: %d of %d", what, done, total) }
}

// measure fills a deployment, connects the devices, and calls measureModes.
func (r *run) measure(ctx context.Context, d *Deployment, measureModes func() error) error {
	r.deployed = d
	sign, err := d.Issuer.signer()
	if err != nil {
		return err
	}
	trust, err := pki.Files{CA: d.GatewayCA}.ClientConfig()
	if err != nil {
		return fmt.Errorf("--gateway-ca: %w", err)
	}
	users := d.Issuer.PrincipalPrefix + "bench-" + r.id + "-"
	r.fleet = newFleet(ctx, newPopulation(r.Shape, users, r.ConversationPrefix+r.Prefix+"/"), sign)
	defer r.fleet.close()
	r.fleet.direct = slices.Contains(r.Modes, Blocks)
	if err := r.reachGateways(trust); err != nil {
		return err
	}
	for _, part := range []func() error{
		r.fill, r.measureIdle, r.connect, r.countReceipts, r.openConversations, measureModes,
	} {
		if err := part(); err != nil {
			return cmp.Or(context.Cause(r.fleet.ctx), err)
		}
	}
	return nil
}

// reachGateways finds a wrong address or token before anything is written.
func (r *run) reachGateways(trust *tls.Config) error {
	f := r.fleet
	web := f.traffic.webClient(trust)
	var urls []string
	for _, url := range r.deployed.Gateways {
		urls = append(urls, strings.TrimSuffix(url, "/"))
		err := f.reach(device.WebSocket(web, urls[len(urls)-1]))
		if _, refused := errors.AsType[device.Goodbye](err); refused {
			return fmt.Errorf("%s refuses a device: %w; compare --signing-key and --jwt flags with the nodes", url, err)
		} else if err != nil {
			return fmt.Errorf("a device cannot connect to %s: %w", url, err)
		}
	}
	f.dial = device.WebSocket(web, urls...)
	_, err := takeSample(f.ctx, r.deployed.servers(), f)
	return err
}

func (f *fleet) reach(dial device.Dialer) error {
	ctx, cancel := context.WithTimeout(f.ctx, welcomeTime)
	defer cancel()
	conn, err := dial(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	hello, err := f.hello(f.user(0))
	if err == nil {
		_, err = f.greet(ctx, conn, hello)
	}
	return err
}

func (r *run) fill() error {
	ctx, p := r.fleet.ctx, r.fleet.population
	sdk, err := r.deployed.Credentials.Client(r.deployed.Endpoints)
	if err != nil {
		return err
	}
	defer sdk.Close()
	if err := r.inspect(sdk); err != nil {
		return err
	}
	began := time.Now()
	if err := p.writeHistory(ctx, sdk, r.texts, r.progress("writing conversations", len(p.conversations))); err != nil {
		return fmt.Errorf("writing conversations: %w", err)
	}
	if err := p.join(ctx, sdk, r.progress("joining conversations", len(p.conversations))); err != nil {
		return fmt.Errorf("joining conversations: %w", err)
	}
	r.result.Filled = time.Since(began)
	plan := measure.Plan{
		Target: r.deployed.Target, Timeout: fillTimeout, Progress: r.Progress,
		Load: load.Load{Callers: bareCallers, Warmup: min(r.Warmup, time.Second), Duration: min(r.Duration, probeTime)},
	}
	plan.Prefix = r.Prefix
	r.say("measuring bare appends")
	if err := plan.AwaitCompactions(ctx, compactionTime); err != nil {
		return err
	}
	if r.result.BareAppend, err = bareAppend(ctx, plan, sdk, r.texts); err != nil {
		return err
	}
	return plan.AwaitCompactions(ctx, compactionTime)
}

// inspect notes the version of the nodes, and refuses a prefix that is in use.
func (r *run) inspect(sdk *client.Client) error {
	ctx, cancel := context.WithTimeout(r.fleet.ctx, r.Timeout)
	defer cancel()
	status, err := sdk.Cluster().Status(ctx)
	if err != nil {
		return err
	}
	r.result.Version = status.GetVersion()
	first := r.fleet.timeline(0)
	switch _, err := sdk.Get(ctx, tidemark.TimelineID(first), 1); {
	case err == nil:
		return tidemark.Invalid("prefix", "must be new, but %s exists", first)
	case errors.Is(err, tidemark.ErrTimelineNotFound):
		return nil
	default:
		return err
	}
}

// during returns a sample before and after some work.
func (r *run) during(work func() error) (before, after *sample, err error) {
	if before, err = takeSample(r.fleet.ctx, r.deployed.servers(), r.fleet); err != nil {
		return nil, nil, err
	}
	if err := work(); err != nil {
		return nil, nil, err
	}
	after, err = takeSample(r.fleet.ctx, r.deployed.servers(), r.fleet)
	return before, after, err
}

func (r *run) sleep(d time.Duration) error { return load.SleepUntil(r.fleet.ctx, time.Now().Add(d)) }

func (r *run) measureIdle() error {
	r.say("measuring idle servers")
	before, after, err := r.during(func() error { return r.sleep(min(r.Duration, probeTime)) })
	if err != nil {
		return err
	}
	cpu := after.cpu.since(before.cpu, after.at.Sub(before.at).Seconds())
	r.result.Idle = seconds(cpu.sum())
	r.result.IdleByServer = durations(cpu)
	return nil
}

// connect also measures what the devices add to the memory of the gateways. Only a local gateway gives that.
func (r *run) connect() error {
	live := func() (bytes int64, err error) {
		if r.Nodes == 0 {
			return 0, nil
		}
		memory, err := new(measure.Target).ReadMemory(r.fleet.ctx, r.deployed.GatewayHTTP[0])
		return memory.Live, err
	}
	before, err := live()
	if err != nil {
		return err
	}
	if err := r.fleet.connect(r.progress("connecting devices", r.Online)); err != nil {
		return err
	}
	after, err := live()
	r.result.DeviceMemory = max(after-before, 0) / int64(r.Online)
	return err
}

// countReceipts has all members of the crowd watch and read a few messages.
func (r *run) countReceipts() error {
	f := r.fleet
	r.opened = make([]int, r.Online)
	members := f.conversations[crowd].members
	r.say("counting receipts among %d devices", len(members))
	for _, user := range members {
		r.open(user, crowd)
	}
	// Nothing tells that the last receipt has come, so each message is followed by a pause.
	quiet := func() error { return cmp.Or(f.settle(), r.sleep(min(r.Duration/crowdMessages, time.Second))) }
	if err := quiet(); err != nil {
		return err
	}
	before, after, err := r.during(func() (err error) {
		for n := 0; n < crowdMessages && err == nil; n++ {
			f.phones[0].send(r.newMessage(0, r.texts[n%len(r.texts)], time.Now()))
			err = quiet()
		}
		return err
	})
	if err != nil {
		return err
	}
	r.result.Watchers = len(members)
	frames := after.frames.since(before.frames, crowdMessages)
	r.result.Receipts = frames["receipt"] + frames["receipts"] + frames["receipt_counts"]
	return nil
}

// openConversations gives each user a conversation on the screen.
func (r *run) openConversations() error {
	progress, random := r.progress("opening conversations", r.Online), rand.New(rand.NewPCG(r.Seed, 0))
	for user := range r.Online {
		r.open(user, r.fleet.choose(user, random))
		if progress(user); (user+1)%maxConnecting == 0 || user+1 == r.Online {
			if err := r.fleet.settle(); err != nil {
				return err
			}
		}
	}
	return nil
}

// catchUp waits until hooks and search have done what earlier steps have left.
func (r *run) catchUp() error {
	for began := time.Now(); ; {
		s, err := takeSample(r.fleet.ctx, r.deployed.servers(), r.fleet)
		if err != nil {
			return err
		}
		lags := fmt.Sprintf("hooks are %.0f s behind, and search %.0f s", s.lags[hooks], s.lags[search])
		if math.IsInf(s.lags[search], 1) {
			lags = "the search server is building its index"
		}
		switch {
		case max(s.lags[hooks], s.lags[search]) <= caughtUp.Seconds():
			return nil
		case time.Since(began) > catchUpTime:
			return fmt.Errorf("after %v without load, %s", catchUpTime, lags)
		}
		if r.sayNowAndThen("waiting: %s", lags); r.sleep(time.Second) != nil {
			return context.Cause(r.fleet.ctx)
		}
	}
}
