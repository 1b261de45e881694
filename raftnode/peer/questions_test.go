package peer

import (
	"errors"
	"testing"

	"tidemark/testbed/bubble"
)

func TestOnlyMembersAskQuestions(t *testing.T) { bubble.Run(t, testOnlyMembersAskQuestions) }

func testOnlyMembersAskQuestions(t *testing.T) {
	n2 := openMux(t, "n2", func(c *Config) {
		c.IsMember = func(string) bool { return false }
	})
	_, err := openMux(t, "n1", nil).Dial(testContext(t), KindQuestions, "n2", n2.Advertise())
	if refused, _ := errors.AsType[*RefusedError](err); refused == nil || refused.Reason != ReasonNotMember {
		t.Errorf("a stranger got %v", err)
	}
}
