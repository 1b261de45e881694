package progress

import "testing"

// looks calls each function of between, followed by a look, and returns how long the watch's only
// meter was stuck at each look.
func looks(w *Watch, between ...func()) (stood []int) {
	for _, do := range between {
		do()
		w.Look(func(_ string, looks int) { stood = append(stood, looks) })
	}
	return stood
}

func nothing() {}

func equal(t *testing.T, got []int, want ...int) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("got %v, want %v", got, want)
	}
	for i := range want {
		if got[i] != want[i] {
			t.Fatalf("got %v, want %v", got, want)
		}
	}
}

func TestWorkThatStandsIsCounted(t *testing.T) {
	var work Work
	w := NewWatch(Meter{"work", work.Read})
	equal(t, looks(w, nothing, nothing), 0, 0)
	equal(t, looks(w, work.Begin, nothing, nothing), 0, 1, 2)
	equal(t, looks(w, work.Step, nothing), 0, 1)
	equal(t, looks(w, work.End, nothing), 0, 0)
}

// Work that ends and starts again between two looks has made progress.
func TestWorkThatIsSlowMoves(t *testing.T) {
	var work Work
	w := NewWatch(Meter{"work", work.Read})
	again := func() { work.End(); work.Begin() }
	equal(t, looks(w, work.Begin, work.Step, again, work.Step, again), 0, 0, 0, 0, 0)
}

func TestMutexShowsItsHolder(t *testing.T) {
	var mu Mutex
	w := NewWatch(Meter{"lock", mu.Read})
	equal(t, looks(w, nothing, mu.Lock, nothing, nothing), 0, 0, 1, 2)
	// The next holder is a different one, however soon it follows.
	equal(t, looks(w, func() { mu.Unlock(); mu.Lock() }, nothing), 0, 1)
	equal(t, looks(w, mu.Step, mu.Unlock, nothing), 0, 0, 0)
}

// Meters are counted independently.
func TestMetersAreIndependent(t *testing.T) {
	var a, b Work
	w := NewWatch(Meter{"a", a.Read}, Meter{"b", b.Read})
	a.Begin()
	b.Begin()
	stood := map[string]int{}
	for range 3 {
		b.Step()
		w.Look(func(name string, looks int) { stood[name] = looks })
	}
	if stood["a"] != 2 || stood["b"] != 0 {
		t.Fatal(stood)
	}
}
