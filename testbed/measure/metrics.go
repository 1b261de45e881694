package measure

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// Metrics are those of a node at one moment, by name.
type Metrics map[string]*dto.MetricFamily

// ReadMetrics reads the metrics of the node at the HTTP address.
func (t *Target) ReadMetrics(ctx context.Context, address string) (m Metrics, err error) {
	err = t.get(ctx, address, "/metrics", func(r io.Reader) (err error) {
		parser := expfmt.NewTextParser(model.UTF8Validation)
		m, err = parser.TextToMetricFamilies(r)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("metrics of %s: %w", address, err)
	}
	return m, nil
}

// Value returns the value of a metric without labels. That of a histogram is its number of
// observations.
func (m Metrics) Value(name string) (float64, error) {
	family := m[name]
	if family == nil || len(family.GetMetric()) != 1 {
		return 0, fmt.Errorf("the node has no metric %s", name)
	}
	metric := family.GetMetric()[0]
	switch {
	case metric.GetCounter() != nil:
		return metric.GetCounter().GetValue(), nil
	case metric.GetHistogram() != nil:
		return float64(metric.GetHistogram().GetSampleCount()), nil
	}
	return metric.GetGauge().GetValue(), nil
}

// sum adds the values of several metrics.
func (m Metrics) sum(names ...string) (sum float64, err error) {
	for _, name := range names {
		value, err := m.Value(name)
		if err != nil {
			return 0, err
		}
		sum += value
	}
	return sum, nil
}

// get requests a path from a node's HTTP port, and passes the body to use.
func (t *Target) get(ctx context.Context, address, path string, use func(io.Reader) error) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+path, nil)
	if err != nil {
		return err
	}
	reply, err := t.Credentials.HTTPClient(nil).Do(request)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		return fmt.Errorf("%s%s: %s", address, path, reply.Status)
	}
	return use(reply.Body)
}
