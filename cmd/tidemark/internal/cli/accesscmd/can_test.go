package accesscmd

import (
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
)

func TestCanNamesTheParticipation(t *testing.T) {
	t.Parallel()
	for role, want := range map[tidemark.ParticipantRole]string{
		0:               "bob is no participant of conv/1",
		tidemark.Reader: "that role lacks append",
		tidemark.Writer: "from message 7 on",
	} {
		d := client.Decision{
			ParticipantVerbs: tidemark.ParticipantVerbs, Participant: tidemark.Participant{Role: role, First: 7},
		}
		if got := byParticipation(&d, tidemark.VerbAppend, "bob", "conv/1"); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
		d.Verbs = tidemark.VerbAppend
		if got := byParticipation(&d, tidemark.VerbAppend, "bob", "conv/1"); got != "" {
			t.Errorf("with a grant of his own: %q", got)
		}
	}
}
