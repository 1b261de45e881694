package cli

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
)

// shellOfDialogs gives bob two unread messages in conv/1, and then one in conv/10.
func shellOfDialogs(t *testing.T) *shell {
	s := shellOfNode(t)
	s.quiet("append conv/1 old --sender alice")
	s.quiet("participants conv/1 --add bob --history all --mark-read --always-fan-out -o json", `"always_fan_out": true`)
	s.quiet("append conv/1 one --sender alice -o json", `"inboxes": 1`)
	s.quiet("append conv/1 two --sender alice")
	s.quiet("participants conv/10 --add bob --role reader")
	s.quiet("append conv/10 news --sender carol")
	return s
}

// matches checks the output of a line, with single spaces for all white space.
func (s *shell) matches(line, pattern string) {
	s.t.Helper()
	got := s.want(0, line).out
	if !regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(got), " ")) {
		s.t.Errorf("%s does not match %s:\n%s", line, pattern, got)
	}
}

// printedDialogs is the part of the JSON of `tidemark dialogs` that the tests read.
type printedDialogs struct {
	Dialogs []struct {
		MutedUntil time.Time `json:"muted_until"`
	} `json:"dialogs"`
	FromStart bool   `json:"from_start"`
	SyncToken string `json:"sync_token"`
}

func (s *shell) dialogs(line string) (d printedDialogs) {
	s.t.Helper()
	if err := json.Unmarshal([]byte(s.quiet(line+" -o json").out), &d); err != nil {
		s.t.Fatal(err)
	}
	return d
}

func TestDialogCommands(t *testing.T) {
	t.Parallel()
	s := shellOfDialogs(t)
	const change = "dialog conv/1 --user bob "
	s.matches("dialogs bob --previews", `NEWEST conv/10 reader 0 1 1 \S+ - carol news `+
		`conv/1 writer 1 3 2 \S+ - alice two 3 unread in 2 dialogs; badge 3 in 2 dialogs$`)
	s.quiet("dialogs bob --previews -o jsonl", `"preview":{"newest":{"timeline":"conv/1"`)
	s.matches("dialogs bob --prefix conv/10", `STATE conv/10 [^/]* 1 unread in 1 dialog;`)
	s.matches(change, `STATE conv/1 writer 1 3 2 \S+ -$`)
	s.matches(change+"--pin --mute --set a=1 --set b=2", `pinned, muted attribute a=1 attribute b=2$`)
	s.matches("dialogs bob --limit 1", `STATE conv/1 [^/]* 3 unread in 2 dialogs; badge 1 in 1 dialog$`)
	s.matches("unread bob nobody", `bob 3 1 2 1 nobody 0 0 0 0$`)
	s.quiet("ack conv/1 --reader bob#phone --delivered 2")
	s.matches("unread bob --prefix conv/10 --timeline conv/1 --timeline none",
		`bob 1 1 1 1 .* bob conv/1 1 2 1 3 2 true listed bob none .* missing`)
	s.quiet("unread bob --timeline conv/1 -o jsonl", `"totals":{"unread":"3","badge":"1"`, `"stored_seq_id":"2"`)

	s.quiet(change+"--mute-until 2200-01-01T01:00:00+01:00 -o json", `"muted_until": "2200-01-01T00:00:00Z"`)
	s.quiet(change + "--mute-for 2d")
	if left := time.Until(s.dialogs("dialogs bob").Dialogs[0].MutedUntil); left.Round(time.Hour) != 48*time.Hour {
		t.Errorf("the mute ends in %v, want two days", left)
	}
	s.matches(change+"--unmute --pin=false --mark-unread --remove a", `1 3 2 \S+ marked unread attribute b=2$`)
	s.matches(change+"--mark-read --remove b", `3 3 0 \S+ -$`)
	s.matches(change+"--hide", `hidden$`)
	s.matches("dialogs bob", `STATE conv/10 [^/]*$`)
	s.matches("dialogs bob --hidden", `conv/1 [^/]* hidden`)
	s.quiet(change+"--unhide -o json", `"hidden": false`, `"floor_seq_id": "4"`)
}

func TestHideAfterLeaving(t *testing.T) {
	t.Parallel()
	s := shellOfDialogs(t)
	s.quiet("participants conv/1 --remove bob")
	s.quiet("append conv/1 later --sender alice")
	s.want(1, "dialog conv/1 --user bob --hide --pin", "no dialog")
	s.want(1, "dialog conv/1 --user stranger --hide", "no dialog")
	s.quiet("dialog conv/1 --user bob --hide", "is deleted for bob")
	s.quiet("participants conv/1 --add bob --history all")
	s.quiet("dialog conv/1 --user bob -o json", `"floor_seq_id": "4"`)
}

func TestRefusedChangesLeaveADialogAlone(t *testing.T) {
	t.Parallel()
	s := shellOfDialogs(t)
	before := s.quiet("dialogs bob -o json").out
	const pin = "dialog conv/1 --user bob --pin "
	for line, cause := range map[string]string{
		"dialog conv/1 --pin":                        "user",
		"dialog conv/1 --user bob#phone --pin":       "--user",
		"dialog conv/ --user bob --pin":              "no dialog",
		pin + "--unpin":                              "unpin",
		pin + "--mute-for 1h --unmute":               "unmute",
		pin + "--mute-for 1h --mute=false":           "muted set to true",
		pin + "--mute-until 2001-01-01T00:00:00Z":    "future",
		pin + "--mute-until=":                        "future",
		pin + "--mute-until soon":                    "--mute-until",
		pin + "--set a=1 --remove a":                 `"a"`,
		pin + "--set a=" + strings.Repeat("x", 1024): "1024",
		"dialogs bob --since start --limit 1":        "limit",
		"dialogs bob --since !":                      "token",
		"participants conv/1 --mark-read":            "--add",
		"leave conv/1 --reader bob":                  "participant",
		"recipients conv/1 --remove inbox/bob":       "participant",
		"recipients conv/1 --replace":                "participant",
	} {
		if got := s.run(line); got.status == 0 || !strings.Contains(got.err, cause) {
			t.Errorf("%s: got %+v, want the cause %q", line, got, cause)
		}
	}
	s.quiet("dialogs bob -o json", before)
}

func TestDialogsSinceAToken(t *testing.T) {
	t.Parallel()
	s := shellOfDialogs(t)
	first := s.dialogs("dialogs bob --since start")
	if !first.FromStart || len(first.Dialogs) != 2 {
		t.Fatalf("from the start: %+v", first)
	}
	since := "dialogs bob --since " + first.SyncToken
	s.quiet(since+" -o jsonl", `{"dialogs":[],"totals":{"unread":"3"`, `"removed":[],"from_start":false`)
	s.quiet("dialog conv/1 --user bob --pin")
	s.quiet("participants conv/10 --remove bob")
	s.matches(since, `conv/1 [^/]* pinned conv/10 [- ]* removed 2 unread .* dialog to continue from here: --since \S+$`)
}

func TestDialogsOfSeveralPages(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	c, err := client.New([]string{s.endpoint})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	var joins errgroup.Group
	joins.SetLimit(64)
	for i := range 1002 {
		joins.Go(func() error {
			change := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}}
			_, err := c.SetParticipants(t.Context(), tidemark.TimelineID(fmt.Sprint("conv/", i)), change)
			return err
		})
	}
	if err := joins.Wait(); err != nil {
		t.Fatal(err)
	}
	for flags, want := range map[string]int{"": 1002, "--since start": 1002, "--limit 1001": 1001} {
		if got := len(s.dialogs("dialogs bob " + flags).Dialogs); got != want {
			t.Errorf("with %q: %d dialogs, want %d", flags, got, want)
		}
	}
}

func TestChangesOfDialogs(t *testing.T) {
	t.Parallel()
	s := shellOfDialogs(t)
	s.matches("changes --dialogs --participants", `TIME ACTOR .*conv/1 participant 1 bob writer \d{4}-`)
	s.matches("changes --dialogs --inboxes", `INBOXES .*conv/1 dialog - bob \d{4}-.* alice two \S+ - 1 `)
	s.want(0, "changes --dialogs --inboxes -o jsonl", `"change":"dialog","seq_id":"0","user":"bob","changed_at":"`,
		`"inboxes":[{"inbox":"inbox/bob","seq_id":"2"}],"inbox_count":1`)
	if got := s.want(0, "changes -o jsonl").out; regexp.MustCompile(`dialog|inbox_count|changed_at`).MatchString(got) {
		t.Errorf("without the flags:\n%s", got)
	}
}

func TestAnErasedUserHasNoDialogAndNoMute(t *testing.T) {
	t.Parallel()
	s := shellOfDialogs(t)
	s.quiet("dialog conv/1 --user bob --mute --pin --hide --set a=1")
	s.quiet("append settings/bob true --type mute/conv/10 --sender backend")
	s.quiet("append settings/bob dark --type theme --sender backend")
	s.quiet("participants conv/10 --remove bob")
	s.quiet("append open hello")
	s.quiet("ack open --reader bob --read 1")
	s.quiet("dialog open --user bob --mute-for 1h --hide")
	const mutes = "unread bob --timeline conv/1 --timeline conv/10 --timeline open"
	s.matches(mutes, `true .* true .* true`)

	s.want(0, "erase-user bob --yes")
	s.quiet("dialogs bob --hidden -o json", `"dialogs": []`)
	s.quiet("cursors open -o json", "[]")
	s.matches(mutes, `false .* false .* false`)
	s.quiet("read settings/bob", "dark")
	s.want(0, "erase-user bob --yes -o json", `"messages": "0"`)
	s.quiet("participants conv/1 --add bob")
	s.matches("dialog conv/1 --user bob", ` -$`)
}

func TestErasingEndsTrimmedMutes(t *testing.T) {
	t.Parallel()
	s := shellOfDialogs(t)
	for _, user := range []string{"bob", "carol"} {
		s.quiet("append settings/" + user + " true --type mute/conv/1")
		s.quiet("append settings/" + user + " true --type mute/conv/10")
		s.want(0, "trim settings/"+user+" --first 2")
	}
	s.quiet("unread bob --timeline conv/1 -o json", `"muted": true`)
	s.want(0, "erase-user bob --yes")
	s.quiet("unread bob --timeline conv/1 -o json", `"muted": false`)

	s.quiet("append settings/carol dark --type theme --sender backend")
	s.want(0, "erase-user carol --yes")
	s.quiet("read settings/carol", "dark")
}

func TestMutesAndAlwaysFanOutTravelWithAnExport(t *testing.T) {
	t.Parallel()
	from := shellOfDialogs(t)
	from.quiet("dialog conv/1 --user bob --mute-until 2200-01-01T00:00:00Z")
	first := from.want(0, "export -").out
	from.quiet("participants conv/1 --always-fan-out=false")
	second := from.want(0, "export - --prefix conv/").out
	if strings.Count(second, "always_fan_out") != strings.Count(first, "always_fan_out")-1 {
		t.Errorf("the export names a setting that is off:\n%s", second)
	}
	for _, mode := range []string{"", " --keep-times=false", " --keep-times"} {
		to := shellOfNode(t)
		// This adds nobody, and prints the settings.
		const settings = "participants conv/1 --add bob -o json"
		to.want(0, "import "+to.file(first)+mode)
		to.quiet(settings, `"always_fan_out": true`)
		to.quiet("dialog conv/1 --user bob", "muted until 2200-01-01")
		to.want(0, "import "+to.file(second)+mode)
		to.quiet(settings, `"always_fan_out": false`)
	}
}
