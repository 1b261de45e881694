package datacmd

import (
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func TestChangesWarnOfDeniedTimelines(t *testing.T) {
	t.Parallel()
	var errs strings.Builder
	p := feedPrinter{app: &kit.App{Streams: kit.Streams{Out: &strings.Builder{}, Err: &errs}}}
	for i, step := range []struct{ exceptions, says string }{
		{"a", "leaves out"}, {"a", ""}, {"b", "has changed"}, {"", "has changed"}, {"", ""},
	} {
		errs.Reset()
		batch := client.ChangeBatch{Exceptions: []byte(step.exceptions), Position: tidemark.ChangePosition{Index: 1}}
		_, err := p.print(&batch)
		if err != nil || !strings.Contains(errs.String(), step.says) || step.says == "" && errs.Len() > 0 {
			t.Errorf("batch %d: %v: %s", i, err, &errs)
		}
	}
}
