package rush

import (
	"fmt"
	"slices"

	"tidemark/testbed/plot"
)

// Plot draws the latency from send to arrival against the rate, as SVG.
func (r *Report) Plot() []byte {
	chart := &plot.Lines{Title: "From send to arrival on another device", Height: 360}
	rates, latencies := []float64{}, []float64{float64(r.Pace.Limit)}
	for _, result := range r.Results {
		for _, m := range result.Modes {
			name, class := r.runName(result, m), plot.Class(len(chart.Lines)/2)
			p50 := plot.Line{Name: name + " p50", Class: class + plot.Pale, Dots: true}
			p99 := plot.Line{Name: name + " p99", Class: class, Dots: true}
			for _, s := range m.Steps {
				if s.Latency.Count == 0 {
					continue
				}
				rate, title := float64(s.Rate), fmt.Sprintf("%s, %d/s: %s", name, s.Rate, s.line())
				p50.Points = append(p50.Points, plot.Point{X: rate, Y: float64(s.Latency.P50), Title: title})
				p99.Points = append(p99.Points, plot.Point{X: rate, Y: float64(s.Latency.P99), Title: title})
				rates = append(rates, rate)
				latencies = append(latencies, float64(s.Latency.P50), float64(s.Latency.P99))
			}
			chart.Lines = append(chart.Lines, p50, p99)
		}
	}
	most, limit := slices.Max(append(rates, 1)), float64(r.Pace.Limit)
	chart.Lines = append(chart.Lines, plot.Line{
		Name: "limit", Class: plot.Nobody, Points: []plot.Point{{X: 0, Y: limit}, {X: most, Y: limit}},
	})
	chart.X = plot.Linear(0, most, plot.Count)
	chart.X.Title = "messages a second"
	chart.Y = plot.Log(slices.Min(latencies), slices.Max(latencies), plot.Duration)
	return plot.File(1, chart)
}
