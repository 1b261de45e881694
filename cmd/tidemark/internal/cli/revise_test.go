package cli

import (
	"fmt"
	"testing"

	"tidemark/fsm"
	"tidemark/rpc"
	"tidemark/rpc/service"
	"tidemark/testbed/rpctest"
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

type atBaseLevel struct{ service.Store }

func (atBaseLevel) Level() uint32 { return fsm.BaseLevel }

func TestReviseKeepsThePayloadAndATypeDuringAnUpgrade(t *testing.T) {
	t.Parallel()
	options := rpctest.Options{Server: func(_ string, o *rpc.Options) { o.Store = atBaseLevel{o.Store} }}
	s := &shell{t: t, endpoint: rpctest.Start(t, 1, options).Addresses()[0]}
	s.quiet("append t teh")
	s.quiet("revise t 1 the")
	s.want(1, "revise t 1 --attribute a=b", "--replace")
	if m, err := s.client().Get(t.Context(), "t", 1); err != nil || m.Type != "text" || string(m.Payload) != "the" {
		t.Errorf("the message is %+v, %v", m, err)
	}
}
