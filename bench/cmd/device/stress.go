package main

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark/testbed/plot"
)

var (
	lostPercents = []int{0, 10}
	roundTrips   = []time.Duration{
		20 * time.Millisecond, 100 * time.Millisecond, 300 * time.Millisecond, 600 * time.Millisecond,
	}
	receivers = [...]struct {
		name string
		new  func() receiver
	}{
		{"the layer", func() receiver { return &layer{} }},
		{"pull on every gap", func() receiver { return &naive{} }},
		{"one pull at a time", func() receiver { return &naive{patient: true} }},
	}
)

// row is one network. Each receiver has met the same shuffles in it.
type row struct {
	lostPercent int
	roundTrip   time.Duration
	seeds       int
	// packetBytes is the size of all packets.
	packetBytes int
	results     [len(receivers)]result
}

// result has means over the seeds, but for mostPulls.
type result struct {
	nanoseconds, bytes, pulls float64
	mostPulls                 int
}

func stress(seeds int) (rows []row, err error) {
	messages, err := conversation()
	if err != nil {
		return nil, err
	}
	packetBytes := 0
	for _, m := range messages {
		packetBytes += proto.Size(packetOf(m))
	}
	for _, lostPercent := range lostPercents {
		for _, roundTrip := range roundTrips {
			r := row{lostPercent: lostPercent, roundTrip: roundTrip, seeds: seeds, packetBytes: packetBytes}
			for i, kind := range receivers {
				for seed := range seeds {
					l := &link{roundTrip: roundTrip, receiver: kind.new()}
					if err := l.play(messages, lostPercent, rand.New(rand.NewPCG(uint64(seed), 0))); err != nil {
						return nil, fmt.Errorf("%s, seed %d: %w", kind.name, seed, err)
					}
					r.results[i].add(l, 1/float64(seeds))
				}
			}
			rows = append(rows, r)
		}
	}
	return rows, nil
}

func (r *result) add(l *link, weight float64) {
	r.nanoseconds += float64(l.last-l.first) * weight
	r.bytes += float64(l.bytes) * weight
	r.pulls += float64(l.pulls) * weight
	r.mostPulls = max(r.mostPulls, l.pulls)
}

func printStress(out io.Writer, rows []row) {
	fmt.Fprintf(out, "%d packets of %d bytes in all, with payloads of %d, shuffled within %v; %d Mbit/s each way.\n",
		packets, rows[0].packetBytes, payloadBytes, burst, bitsPerSecond/1_000_000)
	fmt.Fprintf(out, "Means of %d seeds. Bytes are the frames that the client sends and receives.\n\n", rows[0].seeds)
	fmt.Fprintln(out, "| loss | round trip | client | all on screen | bytes | ÷ packets | pulls (most) |"+
		" layer ÷ it: time | bytes |\n|---|---|---|---|---|---|---|---|---|")
	for _, r := range rows {
		for i, it := range r.results {
			fmt.Fprintf(out, "| %d %% | %d ms | %s | %.0f ms | %.0f | %.3f | %.1f (%d) |", r.lostPercent,
				r.roundTrip.Milliseconds(), receivers[i].name, it.nanoseconds/1e6, it.bytes,
				it.bytes/float64(r.packetBytes), it.pulls, it.mostPulls)
			if layer := r.results[0]; i == 0 {
				fmt.Fprintln(out, " | |")
			} else {
				fmt.Fprintf(out, " %.2f | %.2f |\n", layer.nanoseconds/it.nanoseconds, layer.bytes/it.bytes)
			}
		}
	}
}

// drawStress has a column of charts for each loss.
func drawStress(rows []row) []byte {
	var longest float64
	for _, r := range rows {
		for _, it := range r.results {
			longest = max(longest, it.nanoseconds)
		}
	}
	var times, bytes []plot.Chart
	for some := range slices.Chunk(rows, len(roundTrips)) {
		took := chartOf(some, "Time until all is on screen", func(r result) float64 { return r.nanoseconds })
		// The first pull brings everything, so the lines of the naive clients would hide each other.
		took.Y, took.Lines, took.Lines[1].Name = plot.Linear(0, longest, plot.Duration), took.Lines[:2], "both naive"
		sent := chartOf(some, "Bytes", func(r result) float64 { return r.bytes })
		sent.Y = plot.Log(1e4, 1e7, plot.Count)
		times, bytes = append(times, took), append(bytes, sent)
	}
	return plot.File(len(lostPercents), append(times, bytes...)...)
}

func chartOf(rows []row, title string, figure func(result) float64) *plot.Lines {
	chart := &plot.Lines{
		Title: fmt.Sprintf("%s, %d %% loss", title, rows[0].lostPercent), Width: 440,
		X: plot.Linear(0, float64(slices.Max(roundTrips)), plot.Duration),
	}
	chart.X.Title = "round trip"
	for i, kind := range receivers {
		line := plot.Line{Name: kind.name, Class: plot.Class(i), Dots: true}
		for _, r := range rows {
			line.Points = append(line.Points, plot.Point{X: float64(r.roundTrip), Y: figure(r.results[i])})
		}
		chart.Lines = append(chart.Lines, line)
	}
	return chart
}
