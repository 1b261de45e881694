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

	"tidemark"
	"tidemark/client"
	"tidemark/internal/load"
	"tidemark/internal/localcluster"
	"tidemark/internal/measure"
	"tidemark/internal/pki"
	"tidemark/internal/signin"
	pb "tidemark/rpc/tidemarkv1"
)

// DevicesConfig says how to measure a gateway.
type DevicesConfig struct {
	measure.Target
	// Binary runs the gateway.
	Binary string
	// Devices is the number of users, each with one device. TLS encrypts their connections.
	Devices int
	TLS     bool
	// Rate is that of the appends to inboxes, and Duration the length of each run.
	Rate     float64
	Duration time.Duration
	Progress func(string)
}

// DevicesReport is what was measured.
type DevicesReport struct {
	measure.Origin
	Devices int  `json:"devices"`
	TLS     bool `json:"tls"`
	// Memory is that of the gateway with none, a quarter, half, three quarters and all of the devices.
	Memory []measure.Memory `json:"memory"`
	Runs   []DevicesRun     `json:"runs"`
	// Back is how long the devices took to return after they were dropped. Online counts them at each second of it.
	Back   time.Duration `json:"back_ns"`
	Online []int         `json:"online_by_second"`
	// AppendP99 is that of the appends that ended in each second after the drop, from when each began.
	AppendP99 []time.Duration `json:"append_p99_by_second_ns"`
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
	deviceCallers = 64
)

// devicesBench is one measurement.
type devicesBench struct {
	DevicesConfig
	report  *DevicesReport
	fleet   fleet
	gateway *localcluster.Gateway
	sdk     *client.Client
	// users begins the name of each user.
	users string
}

// Devices starts a gateway, connects devices to it, and measures.
func Devices(ctx context.Context, cfg DevicesConfig) (_ *DevicesReport, err error) {
	switch {
	case cfg.Credentials.TLS != nil:
		return nil, tidemark.Invalid("cluster", "must have no certificates: the devices have no tokens")
	case cfg.Devices < memorySteps || cfg.Rate <= 0 || cfg.Duration <= 0:
		return nil, tidemark.Invalid("devices", "must be at least %d, and rate and duration positive", memorySteps)
	}
	b := &devicesBench{
		DevicesConfig: cfg, report: &DevicesReport{Devices: cfg.Devices, TLS: cfg.TLS},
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
	if err := b.startGateway(ctx, dir); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		cancel()
		b.fleet.running.Wait()
		err = errors.Join(err, b.gateway.Kill())
	}()
	for _, step := range []func(context.Context) error{b.connect, b.broadcast, b.deliver, b.stampede, b.push} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	if heads := b.fleet.heads.Load(); heads > 0 {
		return nil, fmt.Errorf("devices were too slow for their messages %d times", heads)
	}
	return b.report, nil
}

func (b *devicesBench) startGateway(ctx context.Context, dir string) error {
	addresses, err := localcluster.FreeAddresses(2)
	if err != nil {
		return err
	}
	args, scheme := []string{"--endpoints", strings.Join(b.Endpoints, ",")}, "ws://"
	if b.TLS {
		authority, err := localcluster.OpenCertificates(dir)
		if err != nil {
			return err
		}
		files, err := authority.IssueNode("gateway", []string{"127.0.0.1"}, 24*time.Hour)
		if err != nil {
			return err
		}
		if b.fleet.tls, err = (pki.Files{CA: files.CA}).ClientConfig(); err != nil {
			return err
		}
		args, scheme = append(args, "--device-cert", files.Cert, "--device-key", files.Key), "wss://"
	}
	b.fleet.address = scheme + addresses[0] + "/v1/connect"
	ctx, cancel := context.WithTimeout(ctx, fleetPatience)
	defer cancel()
	b.gateway, err = localcluster.StartGateway(ctx, b.Binary, dir, "gateway", addresses[0], addresses[1], args...)
	return err
}

func (b *devicesBench) user(n int) string { return b.users + strconv.Itoa(n) }

func (b *devicesBench) record(name string, perSecond float64, latency load.Latency) {
	b.report.Runs = append(b.report.Runs, DevicesRun{name, perSecond, latency})
}

// connect adds the devices in steps, somewhat below the rate at which a gateway takes them.
func (b *devicesBench) connect(ctx context.Context) error {
	const gap = 1100 * time.Microsecond
	for step := range memorySteps + 1 {
		want, began, before := b.Devices*step/memorySteps, time.Now(), len(b.fleet.devices)
		for n := before; n < want; n++ {
			if err := load.SleepUntil(ctx, began.Add(time.Duration(n-before)*gap)); err != nil {
				return err
			}
			b.fleet.add(ctx, b.user(n), "phone")
		}
		if err := await(ctx, "devices are online", &b.fleet.online, want); err != nil {
			return err
		}
		memory, err := b.ReadMemory(ctx, b.gateway.AdminListen)
		if err != nil {
			return err
		}
		b.report.Memory = append(b.report.Memory, memory)
		b.Progress(fmt.Sprintf("%d devices", want))
	}
	return nil
}

// deliveries counts what the devices get from now on. It calls each, if that is not nil, for one message at a time.
func (b *devicesBench) deliveries(each func(*pb.Message)) *atomic.Int64 {
	var count atomic.Int64
	var mu sync.Mutex
	got := func(m *pb.Message) {
		if each != nil {
			mu.Lock()
			each(m)
			mu.Unlock()
		}
		count.Add(1)
	}
	b.fleet.got.Store(&got)
	return &count
}

// broadcast sends the next message when all devices have the last. Latencies count from the start of the append.
func (b *devicesBench) broadcast(ctx context.Context) error {
	b.Progress("broadcasts")
	latencies := load.NewHistogram()
	got := b.deliveries(func(m *pb.Message) { latencies.Record(time.Since(m.GetClientTime().AsTime())) })
	began, sent := time.Now(), 0
	for time.Since(began) < b.Duration {
		draft := client.Draft{
			Timeline: broadcastTimeline, Payload: measure.Payload(devicePayload), ClientTime: time.Now(),
		}
		if _, err := b.sdk.Append(ctx, draft); err != nil {
			return err
		}
		sent += len(b.fleet.devices)
		if err := await(ctx, "broadcasts have arrived", got, sent); err != nil {
			return err
		}
	}
	b.record("broadcast", float64(sent)/time.Since(began).Seconds(), latencies.Latency())
	return nil
}

// appendToInboxes appends at the fixed rate, and calls acknowledged with the id of each message, and
// the time that it took.
func (b *devicesBench) appendToInboxes(
	ctx context.Context, duration time.Duration, acknowledged func(tidemark.MessageID, time.Duration),
) (load.Measured, error) {
	l := load.Load{Callers: 16 * deviceCallers, Rate: b.Rate, Duration: duration}
	return l.Run(ctx, func(ctx context.Context, _ int) error {
		inbox := tidemark.TimelineID(inboxOf(b.user(rand.IntN(b.Devices))))
		began := time.Now()
		result, err := b.sdk.Append(ctx, measure.Draft(inbox, devicePayload))
		if err == nil {
			acknowledged(result.ID, time.Since(began))
		}
		return err
	}, nil, nil)
}

func (b *devicesBench) deliver(ctx context.Context) error {
	b.Progress("appends to inboxes")
	var acknowledged sync.Map
	var sent atomic.Int64
	latencies := load.NewHistogram()
	got := b.deliveries(func(m *pb.Message) {
		var took time.Duration // a device may have it before the sender has the reply
		if at, ok := acknowledged.Load(tidemark.MessageID(m.GetMessageId())); ok {
			took = time.Since(at.(time.Time))
		}
		latencies.Record(took)
	})
	appends, err := b.appendToInboxes(ctx, b.Duration, func(id tidemark.MessageID, _ time.Duration) {
		acknowledged.Store(id, time.Now())
		sent.Add(1)
	})
	if err == nil {
		err = await(ctx, "messages have arrived", got, int(sent.Load()))
	}
	if err == nil {
		b.record("append", appends.PerSecond, appends.Latency)
		b.record("reply to device", appends.PerSecond, latencies.Latency())
	}
	return err
}

// stampede drops all devices. Appends go on for as long as the gateway's pace needs to take them back. Each message
// must arrive, and once.
func (b *devicesBench) stampede(ctx context.Context) error {
	b.Progress("a stampede")
	var sent atomic.Int64
	var appends load.Measured
	var appendErr error
	var appending sync.WaitGroup
	got, all, seconds := b.deliveries(nil), len(b.fleet.devices), &bySecond{began: time.Now()}
	appending.Go(func() {
		duration := max(b.Duration, time.Duration(all)*time.Millisecond)
		appends, appendErr = b.appendToInboxes(ctx, duration, func(_ tidemark.MessageID, took time.Duration) {
			sent.Add(1)
			seconds.record(took)
		})
	})
	defer appending.Wait()
	began := time.Now()
	b.fleet.drop()
	for len(b.report.Online) == 0 || b.report.Online[len(b.report.Online)-1] < all {
		if err := load.SleepUntil(ctx, began.Add(time.Duration(len(b.report.Online)+1)*time.Second)); err != nil {
			return err
		}
		b.report.Online, b.report.Back = append(b.report.Online, int(b.fleet.online.Load())), time.Since(began)
		if b.report.Back > fleetPatience {
			return fmt.Errorf("%d of %d devices are back after %v", b.fleet.online.Load(), all, fleetPatience)
		}
	}
	if appending.Wait(); appendErr != nil {
		return appendErr
	}
	for _, second := range seconds.latencies {
		b.report.AppendP99 = append(b.report.AppendP99, second.Latency().P99)
	}
	b.record("append in a stampede", appends.PerSecond, appends.Latency)
	if err := await(ctx, "messages have arrived", got, int(sent.Load())); err != nil || got.Load() == sent.Load() {
		return err
	}
	return fmt.Errorf("%d messages were appended, and %d have arrived", sent.Load(), got.Load())
}

// bySecond collects latencies by the second in which they are recorded.
type bySecond struct {
	began     time.Time
	mu        sync.Mutex
	latencies []load.Histogram
}

func (s *bySecond) record(took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	second := int(time.Since(s.began) / time.Second)
	for len(s.latencies) <= second {
		s.latencies = append(s.latencies, load.NewHistogram())
	}
	s.latencies[second].Record(took)
}

func (b *devicesBench) push(ctx context.Context) error {
	b.Progress("pushes")
	user := b.users + "pushed"
	for n := range pushedDevices {
		b.fleet.add(ctx, user, strconv.Itoa(n))
	}
	if err := await(ctx, "devices are online", &b.fleet.online, len(b.fleet.devices)); err != nil {
		return err
	}
	transport := &http.Transport{MaxIdleConnsPerHost: deviceCallers}
	defer transport.CloseIdleConnections()
	caller := signin.Credentials{TLS: b.fleet.tls}.HTTPClient(transport)
	got, l := b.deliveries(nil), load.Load{Callers: deviceCallers, Duration: b.Duration}
	pushes, err := l.Run(ctx, func(ctx context.Context, _ int) error {
		return postAppend(ctx, caller, "http://"+b.gateway.Listen+"/v1/push", &pb.PushRequest{
			MessageId: uuid.NewString(), Timeline: b.Prefix + "/push", Users: []string{user},
			Payload: measure.Payload(devicePayload),
		})
	}, nil, nil)
	if err != nil {
		return err
	}
	b.record("push to 10 devices", pushes.PerSecond, pushes.Latency)
	return await(ctx, "pushes have arrived", got, int(pushes.Calls)*pushedDevices)
}

// Tables implements Report.
func (r *DevicesReport) Tables() []Table {
	results := newRuns("PER SECOND")
	for _, run := range r.Runs {
		results.add(run.Name, run.Latency, wholeNumber(run.PerSecond))
	}
	first, last := r.Memory[0], r.Memory[len(r.Memory)-1]
	each := func(bytes int64) string { return fmt.Sprintf("%d bytes", bytes/int64(r.Devices)) }
	return []Table{results.results, {
		Head: []string{"DEVICES", "LIVE/DEVICE", "RESIDENT/DEVICE", "ALL BACK WITHIN"},
		Rows: [][]string{{
			strconv.Itoa(r.Devices), each(last.Live - first.Live), each(last.Resident - first.Resident),
			r.Back.Round(time.Second).String(),
		}},
	}}
}
