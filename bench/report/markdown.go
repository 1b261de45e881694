package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"tidemark/bench/result"
	"tidemark/bench/system"
)

// picture is a file beside the report.
type picture struct {
	name string
	svg  []byte
}

// markdown renders the report. The pictures are in the directory dir beside it.
func markdown(r *result.Report, dir string, pictures []picture) string {
	var b strings.Builder
	b.WriteByte('\n')
	machine(&b, r)
	legend(&b, r)
	var charts []string
	for _, p := range pictures {
		charts = append(charts, fmt.Sprintf("[%s](%s/%s)", strings.TrimSuffix(p.name, ".svg"), dir, p.name))
	}
	if len(charts) > 0 {
		fmt.Fprintf(&b, "Charts: %s.\n\n", strings.Join(charts, ", "))
	}
	for _, f := range fields(r) {
		table(&b, r, f)
	}
	contenders(&b, r)
	return b.String() + "\n"
}

func machine(b *strings.Builder, r *result.Report) {
	m := r.Machine
	fmt.Fprintf(b, "| | |\n|---|---|\n")
	fmt.Fprintf(b, "| machine | %s, %d cores, %.0f GiB, data on %s |\n", m.Processor, m.Cores,
		float64(m.Memory)/(1<<30), m.FileSystem)
	fmt.Fprintf(b, "| system | Linux %s, %s |\n", m.Kernel, m.Go)
	fmt.Fprintf(b, "| Tidemark | commit %s |\n", r.Commit)
	fmt.Fprintf(b, "| measured | %s |\n", r.Date.Format(time.DateOnly))
	if r.Scale != 1 {
		fmt.Fprintf(b, "| **not a benchmark** | workloads were measured for %v of their time |\n", r.Scale)
	}
	fmt.Fprintf(b, "| command | `%s` |\n\n", r.Command)
}

// legend explains the tables. It leaves out the works and the ceiling that the report lacks.
func legend(b *strings.Builder, r *result.Report) {
	has := func(kind system.Kind) bool {
		return slices.ContainsFunc(fields(r), func(f field) bool { return f.work.Kind == kind })
	}
	fmt.Fprintf(b, "- **Messages** have %d random bytes and a new id, and go to one of 1,000 timelines unless the "+
		"title says otherwise. Each caller waits for its reply (a closed loop).\n", system.Payload)
	if has(system.Steady) {
		b.WriteString("- **A steady load** starts appends at a fixed rate, with at most 2,048 in flight. Latencies " +
			"count from when an append was due. A system falls behind when an append starts 10 s late, and then has " +
			"no latencies.\n")
	}
	b.WriteString("- **The systems take turns**, and each run starts without data. A run in which a call failed has " +
		"no rate.\n" +
		"- **Figures** are medians of the rounds, with the smallest and largest in brackets. A **ratio** divides two " +
		"medians of its table; its brackets have the ratios within single rounds. In bold, the other system is " +
		"better. If the brackets include 1, noise decides.\n" +
		"- **CPU** and **written** are sums of all servers, by the kernel's count. **Memory** is the resident memory " +
		"of the largest node at the end.\n")
	if slices.ContainsFunc(r.Systems, func(s result.System) bool { return s.Ceiling }) {
		b.WriteString("- **The ceiling** is hashicorp/raft with Tidemark's log and SDK, and a state machine that " +
			"does nothing.\n")
	}
	if has(system.Day) {
		b.WriteString("- **A messenger's day** is `tidemark bench mixed`. Its latencies cover all operations, and " +
			"the nodes count what they write themselves.\n")
	}
	b.WriteString("- **The guarantees differ**: see [the systems](#the-systems).\n\n")
}

func table(b *strings.Builder, r *result.Report, f field) {
	fmt.Fprintf(b, "### %s\n\n%s\n\n", f.work.Title, times(r, f))
	var ours []*contender
	if len(f.contenders) > 1 {
		ours = f.ours()
	}
	header := []string{""}
	for _, figure := range figuresOf(&f.work) {
		header = append(header, figure.name(f.work.Kind))
	}
	for _, c := range ours {
		header = append(header, f.against(c))
	}
	head(b, header)
	for _, c := range f.contenders {
		row(b, cells(f, c, ours))
	}
	b.WriteByte('\n')
	if lines := verdicts(f); len(lines) > 0 {
		fmt.Fprintf(b, "%s\n\n", strings.Join(lines, " "))
	}
}

// times says how often and how long the work was measured.
func times(r *result.Report, f field) string {
	rounds := 0
	for _, c := range f.contenders {
		rounds = max(rounds, len(c.runs)+len(c.failed))
	}
	plural := "s"
	if rounds == 1 {
		plural = ""
	}
	return fmt.Sprintf("%d round%s of %v, after a warm-up of %v.", rounds, plural, r.Measured(&f.work), system.Warmup)
}

// against is the head of the column that compares all others with one of Tidemark's ways.
func (f *field) against(own *contender) string {
	name := own.name(f.work.Kind) + " ÷ it"
	if f.by.less {
		name = f.by.name(f.work.Kind) + " of " + name
	}
	return name
}

func head(b *strings.Builder, cells []string) {
	row(b, cells)
	b.WriteString(strings.Repeat("|---", len(cells)) + "|\n")
}

func row(b *strings.Builder, cells []string) {
	fmt.Fprintf(b, "| %s |\n", strings.Join(cells, " | "))
}

func cells(f field, c *contender, ours []*contender) []string {
	name := c.name(f.work.Kind)
	if c.system.Ours {
		name = "**" + name + "**"
	}
	if c.system.NotDurable {
		name += ", **not durable**"
	}
	figures := figuresOf(&f.work)
	if len(c.runs) == 0 {
		why := c.system.Missing
		if len(c.failed) > 0 {
			why = "no rate: " + failures(c)
		}
		return append([]string{name, why}, slices.Repeat([]string{""}, len(figures)-1+len(ours))...)
	}
	row := []string{name}
	// The first figure, the rate, has its spread and what failed.
	for i, figure := range figures {
		s, ok := c.over(figure)
		text := figure.text(s.median)
		switch {
		case !ok:
			text = "–"
		case i == 0:
			text = s.text(figure.text)
			if len(c.failed) > 0 {
				text += "; " + failures(c)
			}
		}
		row = append(row, text)
	}
	for _, own := range ours {
		switch r, ok := own.ratio(c, f.by); {
		case own == c:
			row = append(row, "")
		case !ok:
			row = append(row, "–")
		case !f.better(r.median) && r.median != 1 && !c.system.Ours && !c.system.Ceiling:
			row = append(row, "**"+ratio(r)+"**")
		default:
			row = append(row, ratio(r))
		}
	}
	return row
}

// failures says how many rounds have no figure, and the reason of the first.
func failures(c *contender) string {
	first := c.failed[0]
	why := first.Failed
	if first.FailedShare > 0 {
		why = fmt.Sprintf("%.2g %% of the calls failed", 100*first.FailedShare)
	} else if line, _, cut := strings.Cut(why, "\n"); cut {
		why = line
	}
	return fmt.Sprintf("%d of %d runs failed (%s)", len(c.failed), len(c.failed)+len(c.runs),
		strings.ReplaceAll(why, "|", `\|`))
}

// contenders lists the systems with their guarantees and configuration.
func contenders(b *strings.Builder, r *result.Report) {
	b.WriteString("### The systems\n\n")
	head(b, []string{"", "version", "nodes", "when it acknowledges, a message is", "a message that is sent again is"})
	for i := range r.Systems {
		s := &r.Systems[i]
		version := s.Version
		if s.Missing != "" {
			version = "**" + s.Missing + "**"
		}
		row(b, []string{s.Title, version, fmt.Sprint(s.Nodes), s.Acknowledged, s.Retry})
	}
	b.WriteByte('\n')
	for i := range r.Systems {
		fmt.Fprintf(b, "- **%s**: %s\n", r.Systems[i].Title, r.Systems[i].Config)
	}
}
