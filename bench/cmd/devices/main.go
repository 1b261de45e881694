// Command devices draws what `tidemark bench devices -o json` printed.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"tidemark/bench/cmd/internal/tool"
	"tidemark/internal/testbed/measure"
	"tidemark/internal/testbed/plot"
)

func main() {
	tool.Main(&cobra.Command{
		Use:   "devices OUT.svg FILE...",
		Short: "Draw the memory of a gateway, and its stampede",
		Args:  cobra.MinimumNArgs(2),
		RunE:  func(_ *cobra.Command, args []string) error { return draw(args[0], args[1:]) },
	})
}

// report has the parts that are drawn.
type report struct {
	Devices   int              `json:"devices"`
	TLS       bool             `json:"tls"`
	Memory    []measure.Memory `json:"memory"`
	Online    []float64        `json:"online_by_second"`
	AppendP99 []float64        `json:"append_p99_by_second_ns"`
}

func draw(out string, files []string) error {
	memory := &plot.Lines{Title: "Resident MiB of the gateway, by idle devices"}
	online := &plot.Lines{Title: "Devices online after all were dropped"}
	latency := &plot.Lines{Title: "p99 of appends meanwhile"}
	for i, file := range files {
		var r report
		text, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(text, &r)
		}
		if err != nil || len(r.Memory) < 2 || len(r.Online) == 0 {
			return fmt.Errorf("%s is no report of tidemark bench devices: %v", file, err)
		}
		line := func(values []float64, firstX, stepX float64) plot.Line {
			l := plot.Line{Name: map[bool]string{false: "plain", true: "TLS"}[r.TLS], Class: plot.Class(i), Dots: true}
			for n, value := range values {
				l.Points = append(l.Points, plot.Point{X: firstX + float64(n)*stepX, Y: value})
			}
			return l
		}
		var resident []float64
		for _, m := range r.Memory {
			resident = append(resident, float64(m.Resident>>20))
		}
		const second = float64(time.Second)
		memory.Lines = append(memory.Lines, line(resident, 0, float64(r.Devices)/float64(len(resident)-1)))
		online.Lines = append(online.Lines, line(r.Online, second, second))
		latency.Lines = append(latency.Lines, line(r.AppendP99, second, second))
	}
	devices, mebibytes := values(memory)
	memory.X, memory.Y = plot.Linear(0, devices, plot.Count), plot.Fit(mebibytes, plot.Count)
	untilBack, _ := values(online)
	until, latencies := values(latency)
	online.X, online.Y = plot.Time(time.Duration(max(until, untilBack))), plot.Linear(0, devices, plot.Count)
	latency.X, latency.Y = online.X, plot.Fit(latencies, plot.Duration)
	return os.WriteFile(out, plot.File(1, memory, online, latency), 0o644)
}

// values returns the largest X of a chart, and all its Y.
func values(chart *plot.Lines) (lastX float64, ys []float64) {
	for _, line := range chart.Lines {
		for _, p := range line.Points {
			lastX, ys = max(lastX, p.X), append(ys, p.Y)
		}
	}
	return lastX, ys
}
