package datacmd

import "testing"

func TestNamesInNotesAreSafeToPaste(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"conv/1": "conv/1", "a b;$c": "'a b;$c'", "it's": `'it'\''s'`, "-x": "-- -x",
	} {
		if got := shellArgument(name); got != want {
			t.Errorf("%s becomes %s, want %s", name, got, want)
		}
	}
}
