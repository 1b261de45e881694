package lookout

import "github.com/prometheus/client_golang/prometheus"

// Every principal may read metrics, so they name no key and no principal.
var (
	differsDesc = prometheus.NewDesc("tidemark_setting_differs_seconds",
		"How long a node's setting has differed from the most common one, without a change on any node. "+
			"If all nodes agree, it is 0 and node_id is empty.",
		[]string{"flag", "node_id"}, nil)
	expiryDesc = prometheus.NewDesc("tidemark_credential_expiry_timestamp_seconds",
		"When the first credential of a kind expires, in the whole cluster.", []string{"kind"}, nil)
	expiringDesc = prometheus.NewDesc("tidemark_credentials_expiring",
		"Credentials of a kind that expire soon or have just expired, in the whole cluster.", []string{"kind"}, nil)
	restorePointDesc = prometheus.NewDesc("tidemark_backup_restore_point_timestamp_seconds",
		"A stored backup has every write that was acknowledged before this time. 0 if none was reported.", nil, nil)
	overdueDesc = prometheus.NewDesc("tidemark_backup_overdue_seconds",
		"How long the next backup of a schedule has been overdue, or 0.", []string{"schedule"}, nil)
)

// Describe implements prometheus.Collector.
func (*Lookout) Describe(out chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{differsDesc, expiryDesc, expiringDesc, restorePointDesc, overdueDesc} {
		out <- desc
	}
}

// Collect implements prometheus.Collector.
func (l *Lookout) Collect(out chan<- prometheus.Metric) {
	now := l.options.Cluster.Now()
	l.collectDifferences(out)
	near := make(map[Kind]float64)
	for _, d := range l.Deadlines.known() {
		if _, seen := near[d.Kind]; !seen {
			near[d.Kind] = 0
			expires := float64(d.Expires.Unix())
			out <- prometheus.MustNewConstMetric(expiryDesc, prometheus.GaugeValue, expires, string(d.Kind))
		}
		if d.IsNear(now) {
			near[d.Kind]++
		}
	}
	for _, kind := range kinds {
		out <- prometheus.MustNewConstMetric(expiringDesc, prometheus.GaugeValue, near[kind], string(kind))
	}
	point := max(0, l.Backups.RestorePoint().Unix())
	out <- prometheus.MustNewConstMetric(restorePointDesc, prometheus.GaugeValue, float64(point))
	for _, s := range l.Backups.Schedules() {
		late := max(0, now.Sub(s.Due))
		out <- prometheus.MustNewConstMetric(overdueDesc, prometheus.GaugeValue, late.Seconds(), s.Name)
	}
}

func (l *Lookout) collectDifferences(out chan<- prometheus.Metric) {
	differs := make(map[string]bool)
	for _, d := range l.Differences() {
		differs[d.Flag] = true
		for _, id := range d.outliers() {
			out <- prometheus.MustNewConstMetric(differsDesc, prometheus.GaugeValue, d.Unchanged.Seconds(), d.Flag, id)
		}
	}
	for flag := range l.options.Settings() {
		if !differs[flag] {
			out <- prometheus.MustNewConstMetric(differsDesc, prometheus.GaugeValue, 0, flag, "")
		}
	}
}
