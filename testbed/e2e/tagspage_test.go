//go:build e2e

package e2e

import "testing"

func TestPageOfTags(t *testing.T) {
	t.Parallel()
	shell, commands := start(t, 1).shell(), transcripts(readRoot(t, "docs/reference/tags.md"))
	if len(commands) < 20 {
		t.Fatalf("found only %d commands", len(commands))
	}
	for _, command := range commands {
		if printed, err := shell(command.line); err != nil || settled(printed) != settled(command.output) {
			t.Errorf("$ %s\nprints (%v)\n%s\nand the page shows\n%s", command.line, err, printed, command.output)
		}
	}
}

func TestPageOfDialogs(t *testing.T) {
	t.Parallel()
	shell, commands := start(t, 1).shell(), transcripts(readRoot(t, "docs/reference/participants.md"))
	if len(commands) < 6 {
		t.Fatalf("found only %d commands", len(commands))
	}
	for _, command := range commands {
		if printed, err := shell(command.line); err != nil || printed != command.output {
			t.Errorf("$ %s\nprints (%v)\n%s\nand the page shows\n%s", command.line, err, printed, command.output)
		}
	}
}
