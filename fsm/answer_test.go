package fsm

import (
	"errors"
	"fmt"
	"testing"

	"tidemark"
	"tidemark/testbed/crashfs"
)

// Only a refusal becomes a result, also if a caller has added to its text. Any other error stops the machine.
func TestOnlyARefusalIsAnswered(t *testing.T) {
	t.Parallel()
	reason := tidemark.ErrTimelineNotFound
	for text, refused := range map[string]error{
		reason.Error():            refuse(refuse(reason)),
		"trim: " + reason.Error(): fmt.Errorf("trim: %w", refuse(reason)),
	} {
		answered, err := answer(TrimResult{Trimmed: 1}, refused)
		result := answered.(TrimResult)
		if err != nil || result.Trimmed != 0 || !errors.Is(result.Err, reason) || result.Err.Error() != text {
			t.Errorf("got %+v, %v; want only the reason %q", result, err, text)
		}
	}
	if _, err := answer(TrimResult{}, reason); !errors.Is(err, reason) {
		t.Errorf("an error of the store became %v", err)
	}
}

// The command of an act has been applied by the time that its record is refused, so its result must stand.
func TestAnActWithATakenIDKeepsItsResult(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	first := Act{ID: "taken", Who: "ann", Action: "backup", Outcome: Done}
	b.next(RaiseLevel{Level}.Encode(), appendOf("c", "m", "text"), first.Encode())
	act := Act{ID: "taken", Who: "ann", Action: "trim", Command: Trim{"c", 2}.Encode()}
	if result := b.next(act.Encode())[0].(TrimResult); result.Err != nil || result.Trimmed != 1 {
		t.Errorf("got %+v, want 1 trimmed entry", result)
	}
}
