package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/search"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/rpc/web"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// SearchConfig says what Search measures. Its Rate is that of the appends, and its Callers make the queries.
type SearchConfig struct {
	measure.Plan
	// Chat has the messages, which are repeated until there are Messages of them in Timelines timelines.
	Chat                *ChatSample
	Messages, Timelines int
}

// Validate returns an error that names the first field that is out of range.
func (c *SearchConfig) Validate() error {
	return cmp.Or(
		validCount("messages", c.Messages), validCount("timelines", c.Timelines), validRate(c.Rate), c.Load.Validate(),
	)
}

// SearchReport is what Search found.
type SearchReport struct {
	measure.Origin
	Messages int `json:"messages"`
	// DocumentsPerSecond is the speed of building the index from scratch.
	DocumentsPerSecond float64 `json:"documents_per_second"`
	// BytesPerMessage counts the files of the index right after that.
	BytesPerMessage float64     `json:"index_bytes_per_message"`
	Runs            []SearchRun `json:"runs"`
}

// SearchRun is one kind of query, or the time from the start of an append until a query finds the message.
type SearchRun struct {
	Name    string       `json:"name"`
	Latency load.Latency `json:"latency"`
}

// Tables implements Report.
func (r *SearchReport) Tables() []Table {
	runs := newRuns("COUNT")
	for _, run := range r.Runs {
		runs.add(run.Name, run.Latency, fmt.Sprint(run.Latency.Count))
	}
	return []Table{runs.results, {
		Head: []string{"MESSAGES", "DOCUMENTS/S", "INDEX BYTES/MESSAGE"},
		Rows: [][]string{{fmt.Sprint(r.Messages), wholeNumber(r.DocumentsPerSecond), wholeNumber(r.BytesPerMessage)}},
	}}
}

// searchPoll is how often the benchmark asks whether the index has something. The lag that it reports is too long
// by up to as much. More questions would take the processors from the index, and so cause lag themselves.
const searchPoll = 25 * time.Millisecond

type searchBench struct {
	SearchConfig
	cluster *client.Client
	server  *search.Server
}

// Search fills the cluster, and measures a search server in this process. Its queries pass the HTTP door, but no
// network.
func Search(ctx context.Context, cfg SearchConfig) (_ *SearchReport, err error) {
	b := &searchBench{SearchConfig: cfg}
	if b.cluster, err = cfg.Target.Credentials.Client(cfg.Target.Endpoints); err != nil {
		return nil, err
	}
	defer b.cluster.Close()
	o := search.DefaultOptions()
	o.Endpoints, o.Credentials, o.Prefix = cfg.Target.Endpoints, cfg.Target.Credentials, cfg.Target.Prefix+"/"
	if o.Dir, err = os.MkdirTemp("", "tidemark-search-"); err != nil {
		return nil, err
	}
	defer os.RemoveAll(o.Dir)
	if b.server, err = search.Open(ctx, o); err != nil {
		return nil, err
	}
	defer b.server.Close()
	if err := b.fill(ctx); err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancelCause(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer stop(nil)
	running.Go(func() { stop(b.server.Run(ctx)) })
	return b.measure(ctx, o.Dir)
}

func (b *searchBench) timeline(i int) tidemark.TimelineID {
	return tidemark.TimelineID(fmt.Sprintf("%s/%d", b.Target.Prefix, i%b.Timelines))
}

func (b *searchBench) draft(i int) client.Draft { return b.Chat.draft(i, b.timeline(i)) }

func (b *searchBench) fill(ctx context.Context) error {
	const batch = 500
	b.Progress(fmt.Sprintf("appending %d messages", b.Messages))
	for from := 0; from < b.Messages; from += batch {
		var drafts []client.Draft
		for i := from; i < min(from+batch, b.Messages); i++ {
			drafts = append(drafts, b.draft(i))
		}
		if _, err := b.cluster.AppendBatch(ctx, drafts); err != nil {
			return err
		}
	}
	return nil
}

func (b *searchBench) measure(ctx context.Context, dir string) (r *SearchReport, err error) {
	b.Progress("building the index")
	began := time.Now()
	for b.server.Ready() != nil {
		if load.SleepUntil(ctx, time.Now().Add(searchPoll)) != nil {
			return nil, context.Cause(ctx)
		}
	}
	r = &SearchReport{Messages: b.Messages, DocumentsPerSecond: float64(b.Messages) / time.Since(began).Seconds()}
	r.BytesPerMessage = float64(bytesBelow(dir)) / float64(b.Messages)
	queries := load.Load{Callers: b.Callers, Warmup: b.Warmup, Duration: b.Duration}
	for _, kind := range b.queries() {
		b.Progress("asking for " + kind.name)
		measured, err := queries.Run(ctx, func(ctx context.Context, _ int) error {
			_, err := b.ask(ctx, kind.request())
			return err
		}, nil, nil)
		if err != nil {
			return nil, err
		}
		r.Runs = append(r.Runs, SearchRun{kind.name, measured.Latency})
	}
	lag, err := b.lag(ctx)
	r.Runs = append(r.Runs, lag)
	return r, err
}

type queryKind struct {
	name    string
	request func() *pb.SearchRequest
}

func (b *searchBench) queries() []queryKind {
	return []queryKind{
		{"a word", func() *pb.SearchRequest { return &pb.SearchRequest{Query: b.Chat.words(1)} }},
		{"two words, by score", func() *pb.SearchRequest {
			return &pb.SearchRequest{Query: b.Chat.words(2), Order: pb.SearchOrder_SEARCH_ORDER_SCORE}
		}},
		{"a phrase", func() *pb.SearchRequest { return &pb.SearchRequest{Query: `"` + b.Chat.words(2) + `"`} }},
		{"a word in a timeline", func() *pb.SearchRequest {
			return &pb.SearchRequest{Query: b.Chat.words(1), Timeline: string(b.timeline(rand.Int()))}
		}},
	}
}

// ask returns whether a request has a hit.
func (b *searchBench) ask(ctx context.Context, request *pb.SearchRequest) (bool, error) {
	body, err := web.ToJSON(request)
	if err != nil {
		return false, err
	}
	r := httptest.NewRequestWithContext(ctx, http.MethodPost, pb.SearchService_Search_FullMethodName,
		strings.NewReader(string(body)))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Authorization", "Bearer "+b.Target.Credentials.Token)
	w, answer := httptest.NewRecorder(), &pb.SearchResponse{}
	if b.server.ServeHTTP(w, r); w.Code != http.StatusOK {
		return false, fmt.Errorf("search: %s", w.Body)
	}
	err = web.FromJSON(w.Body.Bytes(), answer)
	return len(answer.GetHits()) > 0, err
}

// lag appends at the rate. Meanwhile it appends probes, and measures how long each takes to be found.
func (b *searchBench) lag(ctx context.Context) (SearchRun, error) {
	const appenders, probers, probesPerSecond = 256, 32, 13 // no multiple of the server's interval
	b.Progress("appending while the index follows")
	appends := load.Load{Callers: appenders, Rate: b.Rate, Warmup: b.Warmup, Duration: b.Duration}
	probes := load.Load{Callers: probers, Rate: probesPerSecond, Warmup: b.Warmup, Duration: b.Duration}
	var appended load.Measured
	var appendErr error
	var appending sync.WaitGroup
	appending.Go(func() {
		appended, appendErr = appends.Run(ctx, func(ctx context.Context, _ int) error {
			_, err := b.cluster.Append(ctx, b.draft(rand.Int()))
			return err
		}, nil, nil)
	})
	probed, err := probes.Run(ctx, b.probe, nil, nil)
	appending.Wait()
	name := fmt.Sprintf("lag at %.0f appends/s", appended.PerSecond)
	return SearchRun{name, probed.Latency}, errors.Join(err, appendErr)
}

func (b *searchBench) probe(ctx context.Context, _ int) error {
	word := fmt.Sprint("probe", rand.Int())
	_, err := b.cluster.Append(ctx, client.Draft{Timeline: b.timeline(0), Payload: []byte(word)})
	for found := false; err == nil && !found; {
		if err = load.SleepUntil(ctx, time.Now().Add(searchPoll)); err == nil {
			found, err = b.ask(ctx, &pb.SearchRequest{Query: word, Timeline: string(b.timeline(0))})
		}
	}
	return err
}

// bytesBelow leaves out files that a merge removes meanwhile.
func bytesBelow(dir string) (bytes int64) {
	_ = filepath.Walk(dir, func(_ string, file fs.FileInfo, err error) error {
		if err == nil && !file.IsDir() {
			bytes += file.Size()
		}
		return nil
	})
	return bytes
}
