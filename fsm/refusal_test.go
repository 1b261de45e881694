//go:build !race

package fsm

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/testbed/crashfs"
)

// refusalCase is a command that lacks exactly one thing. The case proves that by a twin that has it and passes.
//
// The refused command must change nothing and wake nobody. Its result must have nothing but the error, and the error
// must not have a private word: see wantDiscretion.
type refusalCase struct {
	name string
	// level is the cluster's feature level, or 0 for the newest. in is the state before the command.
	level uint32
	in    scene

	command encoder
	// twin is the command with what it lacks. If the state lacks it, once supplies it, and the command is its own twin.
	twin, once encoder
	// idle says that the twin passes without a write.
	idle bool

	// invalid is the field of a *tidemark.InvalidError. Any other error has a kind.
	invalid string
	kind    error
	// says is a part of the text, which tells this refusal from others of its kind.
	says string

	// alike are other commands, and alsoIn other states. They differ only in what is hidden from the caller, so they
	// must give the very same result.
	alike  []encoder
	alsoIn []scene
	// hides is a word that the error must not have. reveals is a user whom it may name, although the command does not.
	hides, reveals string
}

// scene is the commands that lead to a state. All of them must pass.
type scene []encoder

func (s scene) then(more ...encoder) scene { return slices.Concat(s, more) }

// sceneTime is the time of every log entry, and the client time of every message.
const sceneTime tidemark.Time = 7777e9

// These stand for the two refusals that are results without an error.
var (
	errStaleResult    = errors.New("stale")
	errArchivedResult = errors.New("archived")
)

// refusalKinds exclude each other: an error of two kinds would get either status in the API.
var refusalKinds = []error{
	tidemark.ErrInvalid, tidemark.ErrPermissionDenied, tidemark.ErrUpgradeIncomplete, tidemark.ErrTimelineNotFound,
	tidemark.ErrMessageNotFound, tidemark.ErrRedacted, tidemark.ErrMessageIDConflict, tidemark.ErrSequenceConflict,
	tidemark.ErrRevisionConflict, tidemark.ErrRecipientsConflict, tidemark.ErrBatchAborted, tidemark.ErrLastAdmin,
	tidemark.ErrAccessRecordNotFound, tidemark.ErrKeyExists, errStaleResult, errArchivedResult,
}

// runRefusals gives each case a store of its own.
func runRefusals(t *testing.T, cases []refusalCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) { benchIn(t, c.level, c.in).wantRefusal(t, c) })
	}
}

func benchIn(t *testing.T, level uint32, s scene) *bench {
	t.Helper()
	b := newBench(t, crashfs.New())
	b.play(t, scene{RaiseLevel{cmp.Or(level, Level)}}.then(s...)...)
	return b
}

// resultsOf applies the commands in one entry at sceneTime.
func (b *bench) resultsOf(t *testing.T, commands ...encoder) []any {
	t.Helper()
	var encoded [][]byte
	for _, c := range commands {
		encoded = append(encoded, c.Encode())
	}
	entry := entryOf(b.machine.Applied().Index + 1)
	entry.Data = AppendEntry(nil, sceneTime.Go(), encoded)
	results, err := b.apply(entry)
	if err != nil {
		t.Fatal(err)
	}
	return results[0]
}

// play applies commands that must pass.
func (b *bench) play(t *testing.T, commands ...encoder) {
	t.Helper()
	for i, result := range b.resultsOf(t, commands...) {
		if _, err := splitResult(result); err != nil {
			t.Fatalf("command %d, a %T, must pass: %v", i, commands[i], err)
		}
	}
}

// storedState is all that a store holds, but for its place in the log.
type storedState struct {
	records [32]byte
	applied raftlog.Applied
}

// storedState takes the digest by which replicas are compared. A dump would close the store, and so drop what a
// refused command may have left in its caches before the twin can meet it.
func (b *bench) storedState(t *testing.T) storedState {
	t.Helper()
	const pin = "refusal"
	applied := b.machine.Applied()
	if err := b.store.ArmPin(pin, applied.Index); err != nil {
		t.Fatal(err)
	}
	defer b.store.Unpin(pin)
	b.play(t, Noop{})
	part, err := b.store.PinnedPart(t.Context(), pin, nil, 1<<30)
	if err != nil || part.More {
		t.Fatalf("no digest of the whole state: %v", err)
	}
	applied.Index = 0
	return storedState{part.Digest, applied}
}

func (b *bench) wantRefusal(t *testing.T, c refusalCase) {
	b.wantNoEffect(t, c)
	b.wantTwinToPass(t, c)
}

func (b *bench) wantNoEffect(t *testing.T, c refusalCase) {
	before := b.storedState(t)
	b.store.WatchDialogs(func(news []query.DialogNews) { t.Errorf("the refused command has the news %+v", news) })
	defer b.store.WatchDialogs(nil)
	result := b.resultsOf(t, c.command)[0]
	rest, err := splitResult(result)
	if err == nil {
		t.Fatal("the command passes")
	}
	if !reflect.ValueOf(rest).IsZero() {
		t.Errorf("beside its error the result has %+v", rest)
	}
	c.wantKind(t, err)
	c.wantDiscretion(t, err)
	for i, other := range c.alike {
		if got := b.resultsOf(t, other)[0]; !reflect.DeepEqual(got, result) {
			t.Errorf("alike[%d] gets %+v, which differs from %+v", i, got, result)
		}
	}
	for i, other := range c.alsoIn {
		if got := benchIn(t, c.level, other).resultsOf(t, c.command)[0]; !reflect.DeepEqual(got, result) {
			t.Errorf("alsoIn[%d] gives %+v, which differs from %+v", i, got, result)
		}
	}
	if !reflect.DeepEqual(b.storedState(t), before) {
		t.Error("the refused command has changed the store")
	}
}

func (b *bench) wantTwinToPass(t *testing.T, c refusalCase) {
	twin := c.twin
	if c.once != nil {
		b.play(t, c.once)
		twin = c.command
	}
	before := b.storedState(t)
	if _, err := splitResult(b.resultsOf(t, twin)[0]); err != nil {
		t.Fatalf("the twin is refused too: %v", err)
	}
	if idle := reflect.DeepEqual(b.storedState(t), before); idle != c.idle {
		t.Errorf("the twin has left the store as it was: %t, want %t", idle, c.idle)
	}
}

func (c *refusalCase) wantKind(t *testing.T, err error) {
	want := c.kind
	if c.invalid != "" {
		want = tidemark.ErrInvalid
		if e, ok := errors.AsType[*tidemark.InvalidError](err); !ok || e.Field != c.invalid {
			t.Errorf("%q is not about the field %s", err, c.invalid)
		}
	}
	kinds := slices.DeleteFunc(slices.Clone(refusalKinds), func(kind error) bool { return !errors.Is(err, kind) })
	if !slices.Equal(kinds, []error{want}) {
		t.Errorf("%q has the kinds %q, want only %q", err, kinds, want)
	}
	if !strings.Contains(err.Error(), c.says) {
		t.Errorf("%q does not say %q", err, c.says)
	}
}

// wantDiscretion looks for the content and the times of messages, and for users whom the command does not name. It
// also looks into the fields of each wrapped error, because the API copies them into its details.
func (c *refusalCase) wantDiscretion(t *testing.T, err error) {
	told := err.Error()
	for e := err; e != nil; e = errors.Unwrap(e) {
		fields, failed := json.Marshal(e)
		if failed != nil {
			t.Fatal(failed)
		}
		told += " " + string(fields)
	}
	private := []string{scenePayload, fmt.Sprint(int64(sceneTime)), sceneTime.Go().UTC().Format("15:04:05"), c.hides}
	encoded := c.command.Encode()
	for _, user := range sceneUsers {
		if user != c.reveals && !bytes.Contains(encoded, []byte(user)) {
			private = append(private, user)
		}
	}
	for _, word := range private {
		if word != "" && strings.Contains(told, word) {
			t.Errorf("the error gives %q away: %s", word, told)
		}
	}
}

// splitResult returns what a result has beside its refusal, and the refusal. That of a partial command is the one of
// its only item.
func splitResult(result any) (rest any, refusal error) {
	switch r := result.(type) {
	case ArchivedResult:
		return NoopResult{}, errArchivedResult
	case ArchiveResult:
		if r.Stale {
			return ArchiveResult{Err: r.Err}, errStaleResult
		}
	case AcksResult:
		return splitResult(r.Results[0])
	case AckResult:
		if len(r.Failed) == 1 && len(r.Cursors)+len(r.Heads) == 0 {
			return AckResult{Err: r.Err, Private: r.Private}, r.Failed[0]
		}
	case AppendBatchResult:
		// Each item must have an error of its own, and nothing else.
		for _, item := range r.Results {
			if item.Err == nil || item != (AppendResult{Err: item.Err}) {
				return r.Results, r.Err
			}
		}
		return NoopResult{}, r.Err
	}
	copied := reflect.New(reflect.TypeOf(result)).Elem()
	copied.Set(reflect.ValueOf(result))
	if field := copied.FieldByName("Err"); field.IsValid() {
		refusal, _ = field.Interface().(error)
		field.SetZero()
	}
	return copied.Interface(), refusal
}
