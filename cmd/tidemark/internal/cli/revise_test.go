package cli

import (
	"fmt"
	"testing"

	"tidemark/rpc/rpctest"
)

func TestReviseChangesWhatItNames(t *testing.T) {
	t.Parallel()
	s := &shell{t: t, endpoint: rpctest.Start(t, 1, rpctest.Options{}).Addresses()[0]}
	c := s.client()
	s.quiet("append t teh --type file --attribute file=cat --tag link")
	s.want(1, "revise t 1", "names nothing")
	for _, step := range []struct {
		args []string
		want string
	}{
		{[]string{"the"}, "file|the|map[file:cat tidemark.tags:link]"},
		{[]string{"--attribute", "a=b", "--remove-attribute", "tidemark.tags"}, "file|the|map[a:b file:cat]"},
		{[]string{"--type", ""}, "|the|map[a:b file:cat]"},
		{[]string{"", "--type", "file"}, "file||map[a:b file:cat]"},
		{[]string{"new", "--replace"}, "|new|map[]"},
	} {
		outcome := s.run("revise t 1", step.args...)
		m, err := c.Get(t.Context(), "t", 1)
		if got := fmt.Sprintf("%s|%s|%v", m.Type, m.Payload, m.Attributes); err != nil || got != step.want {
			t.Errorf("%q leaves %s, %v, want %s: %+v", step.args, got, err, step.want, outcome)
		}
	}
}
