package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	"tidemark/messenger/gateway"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/load"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/measure"
)

// DevicesConfig says how to measure a gateway.
type DevicesConfig struct {
	// Plan has the Rate of the appends to inboxes, and the Duration of each run.
	measure.Plan
	// Binary runs the gateways and the devices.
	Binary string
	// Gateways is their number. With more than one, only memory and broadcasts are measured.
	Gateways int
	// Devices is the number of users, each with one device. TLS encrypts their connections.
	Devices int
	TLS     bool
	// TailLeader is that of gateway.Options.
	TailLeader bool
}

// DevicesReport is what was measured.
type DevicesReport struct {
	measure.Origin
	Gateways int  `json:"gateways"`
	Devices  int  `json:"devices"`
	TLS      bool `json:"tls"`
	// Memory is that of the first gateway with none, a quarter, half, three quarters and all of the devices.
	Memory []measure.Memory `json:"memory"`
	Runs   []DevicesRun     `json:"runs"`
	// Back is how long the devices took to return after they were dropped. Online counts them at each second of it.
	Back   time.Duration `json:"back_ns"`
	Online []int         `json:"online_by_second"`
	// AppendP99 is that of the appends that ended in each second after the drop, from when each began.
	AppendP99 []time.Duration `json:"append_p99_by_second_ns"`
	// RefusedAcks counts the acknowledgements of broadcasts that a device had to send again.
	RefusedAcks int `json:"refused_acks"`
}

// DevicesRun is one run.
type DevicesRun struct {
	Name      string       `json:"name"`
	PerSecond float64      `json:"per_second"`
	Latency   load.Latency `json:"latency"`
}

const (
	broadcastTimeline = "broadcast"
	devicePayload     = 256
	// pushedDevices are those of the user who gets the pushes.
	pushedDevices = 10
	memorySteps   = 4
	burstMessages = 10
	deviceCallers = 64
)

// devicesBench is one measurement.
type devicesBench struct {
	DevicesConfig
	report *DevicesReport
	sites  []*site
	// ca is the file by which devices trust the gateways; empty for no TLS.
	ca  string
	sdk *client.Client
	// users begins the name of each user.
	users string
}

// site is a gateway and its devices.
type site struct {
	*localcluster.Gateway
	fleet   *fleetProcess
	devices int
}

// ErrSecureCluster is the error of Devices for a cluster with certificates.
var ErrSecureCluster = tidemark.Invalid("cluster", "must have no certificates: the devices have no tokens")

// Devices starts gateways, connects devices to them, and measures.
func Devices(ctx context.Context, cfg DevicesConfig) (_ *DevicesReport, err error) {
	if cfg.Credentials.TLS != nil {
		return nil, ErrSecureCluster
	}
	b := &devicesBench{
		DevicesConfig: cfg, report: &DevicesReport{Gateways: cfg.Gateways, Devices: cfg.Devices, TLS: cfg.TLS},
		users: "bench-" + uuid.NewString()[:8] + "-",
	}
	dir, err := os.MkdirTemp("", "tidemark-gateway-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if b.sdk, err = client.New(cfg.Endpoints); err != nil {
		return nil, err
	}
	defer b.sdk.Close()
	defer func() {
		for _, s := range b.sites {
			s.fleet.kill()
			err = errors.Join(err, s.Kill())
		}
	}()
	for range cfg.Gateways {
		if err := b.startSite(ctx, dir); err != nil {
			return nil, err
		}
	}
	steps := []func(context.Context) error{b.connect, b.broadcast}
	if cfg.Gateways == 1 {
		steps = append(steps, b.deliver, b.push, b.stampede, b.acknowledgedBroadcast)
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	return b.report, nil
}

func (b *devicesBench) startSite(ctx context.Context, dir string) error {
	addresses, err := localcluster.FreeAddresses(2)
	if err != nil {
		return err
	}
	name, args := fmt.Sprint("g", len(b.sites)+1), []string{"--endpoints", strings.Join(b.Endpoints, ",")}
	if b.TailLeader {
		args = append(args, "--tail-leader")
	}
	if b.TLS {
		authority, err := localcluster.OpenCertificates(dir)
		if err != nil {
			return err
		}
		files, err := authority.IssueServer(name, []string{"127.0.0.1"}, 24*time.Hour)
		if err != nil {
			return err
		}
		b.ca, args = files.CA, append(args, "--device-cert", files.Cert, "--device-key", files.Key)
	}
	ctx, cancel := context.WithTimeout(ctx, fleetPatience)
	defer cancel()
	s := &site{}
	s.Gateway, err = localcluster.StartGateway(ctx, b.Binary, dir, name, addresses[0], addresses[1], args...)
	if err != nil {
		return err
	}
	if s.fleet, err = startFleet(b.Binary); err != nil {
		return errors.Join(err, s.Kill())
	}
	b.sites = append(b.sites, s)
	return s.fleet.call(ctx, "Aim", Site{s.Listen, b.ca}, nil)
}

func (s *site) add(ctx context.Context, devices []Device) error {
	s.devices += len(devices)
	return s.fleet.call(ctx, "Add", devices, nil)
}

func (b *devicesBench) user(n int) string { return b.users + strconv.Itoa(n) }

func (b *devicesBench) record(name string, perSecond float64, latency load.Latency) {
	b.report.Runs = append(b.report.Runs, DevicesRun{name, perSecond, latency})
}

// connect adds the devices in steps, two gateways at a time.
func (b *devicesBench) connect(ctx context.Context) error {
	before := 0
	for step := range memorySteps + 1 {
		want, parts := b.Devices*step/memorySteps, make([][]Device, len(b.sites))
		for ; before < want; before++ {
			device := Device{User: b.user(before), Name: "phone"}
			parts[before%len(parts)] = append(parts[before%len(parts)], device)
		}
		var adding errgroup.Group
		adding.SetLimit(2)
		for i, s := range b.sites {
			adding.Go(func() error { return s.add(ctx, parts[i]) })
		}
		if err := adding.Wait(); err != nil {
			return err
		}
		memory, err := b.ReadMemory(ctx, b.sites[0].AdminListen)
		if err != nil {
			return err
		}
		b.report.Memory = append(b.report.Memory, memory)
		b.Progress(fmt.Sprintf("%d devices", want))
	}
	return nil
}

// broadcast sends the next message when all devices have the last. Then, with one gateway, it sends them in bursts,
// whose messages can share a write. Latencies count from the start of the append.
func (b *devicesBench) broadcast(ctx context.Context) error {
	b.Progress("broadcasts")
	err := b.broadcastBy(ctx, "broadcast", 1)
	if err == nil && b.Gateways == 1 {
		err = b.broadcastBy(ctx, fmt.Sprint("broadcast, ", burstMessages, " at a time"), burstMessages)
	}
	return err
}

func (b *devicesBench) broadcastBy(ctx context.Context, name string, burst int) error {
	began, sent := time.Now(), 0
	for time.Since(began) < b.Duration {
		var appends errgroup.Group
		for range burst {
			draft := client.Draft{
				Timeline: broadcastTimeline, Payload: measure.Payload(devicePayload), ClientTime: time.Now(),
			}
			appends.Go(func() error {
				_, err := b.sdk.Append(ctx, draft)
				return err
			})
		}
		if err := appends.Wait(); err != nil {
			return err
		}
		sent += burst
		for _, s := range b.sites {
			if err := s.fleet.call(ctx, "Await", sent*s.devices, nil); err != nil {
				return err
			}
		}
	}
	perSecond, latencies := float64(sent*b.Devices)/time.Since(began).Seconds(), load.NewHistogram()
	for _, s := range b.sites {
		var arrivals []Arrival
		if err := s.fleet.call(ctx, "Take", sent*s.devices, &arrivals); err != nil {
			return err
		}
		for _, a := range arrivals {
			latencies.Record(time.Duration(a.At - a.Sent))
		}
	}
	b.record(name, perSecond, latencies.Latency())
	return nil
}

// appendToInboxes appends at the fixed rate, and calls acknowledged with the client time of each message, which is
// when its call began, for one at a time. take returns when all have arrived, each once.
func (b *devicesBench) appendToInboxes(
	ctx context.Context, duration time.Duration, acknowledged func(sent time.Time),
) (appends load.Measured, take func() ([]Arrival, error), err error) {
	var mu sync.Mutex
	l, sent := load.Load{Callers: 16 * deviceCallers, Rate: b.Rate, Duration: duration}, 0
	appends, err = l.Run(ctx, func(ctx context.Context, _ int) error {
		draft := measure.Draft(tidemark.TimelineID(inboxOf(b.user(rand.IntN(b.Devices)))), devicePayload)
		draft.ClientTime = time.Now()
		_, err := b.sdk.Append(ctx, draft)
		if err == nil {
			mu.Lock()
			defer mu.Unlock()
			sent++
			acknowledged(draft.ClientTime)
		}
		return err
	}, nil, nil)
	return appends, func() (arrivals []Arrival, err error) {
		err = b.sites[0].fleet.call(ctx, "Take", sent, &arrivals)
		return arrivals, err
	}, err
}

func (b *devicesBench) deliver(ctx context.Context) error {
	b.Progress("appends to inboxes")
	replies, latencies := map[int64]int64{}, load.NewHistogram()
	appends, take, err := b.appendToInboxes(ctx, b.Duration, func(sent time.Time) {
		replies[sent.UnixNano()] = time.Now().UnixNano()
	})
	if err != nil {
		return err
	}
	arrivals, err := take()
	for _, a := range arrivals { // a device may have it before the sender has the reply
		latencies.Record(time.Duration(max(0, a.At-replies[a.Sent])))
	}
	b.record("append", appends.PerSecond, appends.Latency)
	b.record("reply to device", appends.PerSecond, latencies.Latency())
	return err
}

// stampede drops all devices. Appends go on for as long as the gateway's pace needs to take them back.
func (b *devicesBench) stampede(ctx context.Context) error {
	if err := b.sites[0].fleet.call(ctx, "Prepare", struct{}{}, nil); err != nil {
		return err
	}
	b.Progress("a stampede")
	s, seconds := b.sites[0], &bySecond{began: time.Now()}
	var appends load.Measured
	var take func() ([]Arrival, error)
	var both errgroup.Group
	both.Go(func() (err error) {
		gap := time.Second / time.Duration(gateway.DefaultOptions().SessionRate)
		duration := max(b.Duration, time.Duration(s.devices)*gap)
		appends, take, err = b.appendToInboxes(ctx, duration, func(sent time.Time) { seconds.record(time.Since(sent)) })
		return err
	})
	both.Go(func() error { return b.dropAndCount(ctx, s, seconds.began) })
	if err := both.Wait(); err != nil {
		return err
	}
	for _, second := range seconds.latencies {
		b.report.AppendP99 = append(b.report.AppendP99, second.Latency().P99)
	}
	b.record("append in a stampede", appends.PerSecond, appends.Latency)
	_, err := take()
	return err
}

func (b *devicesBench) dropAndCount(ctx context.Context, s *site, began time.Time) error {
	r, online := b.report, 0
	err := s.fleet.call(ctx, "Drop", struct{}{}, nil)
	for err == nil && online < s.devices {
		if err = load.SleepUntil(ctx, began.Add(time.Duration(len(r.Online)+1)*time.Second)); err == nil {
			err = s.fleet.call(ctx, "Online", struct{}{}, &online)
		}
		for r.Back = time.Since(began); len(r.Online) < int(r.Back/time.Second); {
			r.Online = append(r.Online, online)
		}
		if r.Back > fleetPatience {
			return fmt.Errorf("%d of %d devices are back after %v", online, s.devices, fleetPatience)
		}
	}
	return err
}

// bySecond collects latencies by the second in which they are recorded.
type bySecond struct {
	began     time.Time
	latencies []load.Histogram
}

func (s *bySecond) record(took time.Duration) {
	second := int(time.Since(s.began) / time.Second)
	for len(s.latencies) <= second {
		s.latencies = append(s.latencies, load.NewHistogram())
	}
	s.latencies[second].Record(took)
}

func (b *devicesBench) push(ctx context.Context) error {
	b.Progress("pushes")
	s, user := b.sites[0], b.users+"pushed"
	var devices []Device
	for n := range pushedDevices {
		devices = append(devices, Device{User: user, Name: strconv.Itoa(n)})
	}
	var credentials signin.Credentials
	err := s.add(ctx, devices)
	if err == nil && b.ca != "" {
		credentials.TLS, err = pki.Files{CA: b.ca}.ClientConfig()
	}
	if err != nil {
		return err
	}
	transport := &http.Transport{MaxIdleConnsPerHost: deviceCallers}
	defer transport.CloseIdleConnections()
	caller, l := credentials.HTTPClient(transport), load.Load{Callers: deviceCallers, Duration: b.Duration}
	var sent atomic.Int64 // also those that end after the measurement
	pushes, err := l.Run(ctx, func(ctx context.Context, _ int) error {
		sent.Add(1)
		return postAppend(ctx, caller, "http://"+s.Listen+"/v1/push", &pb.PushRequest{
			MessageId: uuid.NewString(), Timeline: b.Prefix + "/push", Users: []string{user},
			Payload: measure.Payload(devicePayload),
		})
	}, nil, nil)
	if err != nil {
		return err
	}
	b.record("push to 10 devices", pushes.PerSecond, pushes.Latency)
	return s.fleet.call(ctx, "Take", int(sent.Load())*pushedDevices, new([]Arrival))
}

// Tables implements Report.
func (r *DevicesReport) Tables() []Table {
	results := newRuns("PER SECOND")
	for _, run := range r.Runs {
		results.add(run.Name, run.Latency, wholeNumber(run.PerSecond))
	}
	first, last := r.Memory[0], r.Memory[len(r.Memory)-1]
	each := func(bytes int64) string { return fmt.Sprintf("%d bytes", bytes*int64(r.Gateways)/int64(r.Devices)) }
	return []Table{results.results, {
		Head: []string{"DEVICES", "LIVE/DEVICE", "RESIDENT/DEVICE", "ALL BACK WITHIN", "REFUSED ACKS"},
		Rows: [][]string{{
			strconv.Itoa(r.Devices), each(last.Live - first.Live), each(last.Resident - first.Resident),
			r.Back.Round(time.Second).String(), strconv.Itoa(r.RefusedAcks),
		}},
	}}
}
