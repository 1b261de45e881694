package majority

import (
	"testing"
	"time"
)

// In each case three voters serve under n1 for ten seconds. Then the fault comes, and no append succeeds.
func TestPauseThatIsAllowed(t *testing.T) {
	const never = 0
	kill := func(v []Voter) { v[0] = Voter{Notice: NoticeDead} }
	lag := func(v *Voter, entries uint64) { v.Applied, v.ApplyTime = v.Stored-entries, time.Second }
	for name, c := range map[string]struct {
		fault   func(v []Voter)
		allowed time.Duration
	}{
		"no fault":         {func([]Voter) {}, Bound},
		"dead follower":    {func(v []Voter) { v[1].State = Down }, Bound},
		"dead leader":      {kill, NoticeDead + Bound},
		"leader cut off":   {func(v []Voter) { v[0].Reaches, v[1].Reaches, v[2].Reaches = 0, 6, 6 }, NoticeSilent + Bound},
		"one backlog":      {func(v []Voter) { kill(v); lag(&v[1], 9) }, NoticeDead + Bound},
		"two backlogs":     {func(v []Voter) { kill(v); lag(&v[1], 9); lag(&v[2], 4) }, NoticeDead + Bound + 4*time.Second},
		"spare copy":       {func(v []Voter) { v[2].Stored, v[2].Applied, v[2].CopyTime = 97, 97, time.Second }, Bound},
		"needed copy":      {func(v []Voter) { v[1].State, v[2].Stored, v[2].CopyTime = Down, 97, time.Second }, Bound + 3*time.Second},
		"leader's backlog": {func(v []Voter) { lag(&v[0], 9) }, Bound},
		"spare excepted":   {func(v []Voter) { v[1].State = Excepted }, Bound},
		"needed excepted":  {func(v []Voter) { kill(v); v[1].State = Excepted }, never},
		"excepted leader":  {func(v []Voter) { v[0].State = Excepted }, never},
		"no majority":      {func(v []Voter) { kill(v); v[1].Reaches, v[2].Reaches = 0, 0 }, never},
	} {
		var found time.Duration
		var j Judge
		for at := step; at < time.Minute && found == 0; at += step {
			m := Moment{At: at, Acknowledged: min(at, faultAt), Voters: healthy()}
			if at >= faultAt {
				c.fault(m.Voters)
			}
			if j.Observe(m); len(j.Violations) > 0 {
				found = at - step - faultAt
			}
		}
		if found != c.allowed {
			t.Errorf("%s: a pause of %v is allowed, want %v: %v", name, found, c.allowed, j.Violations)
		}
	}
}

// Each voter lacks ten entries when the pause begins, which would take one second by its mean. It applies only one
// each second, and the log grows as fast.
func TestApplyingCountsWithTheTimeThatItTook(t *testing.T) {
	for name, c := range map[string]struct{ busy, allowed time.Duration }{
		"it works all the time": {time.Second, Bound + 11*time.Second},
		"it mostly idles":       {100 * time.Millisecond, Bound + 1300*time.Millisecond},
	} {
		var found time.Duration
		var j Judge
		for at := step; at < time.Minute && found == 0; at += step {
			m := Moment{At: at, Acknowledged: min(at, faultAt), Voters: healthy()}
			done := max(0, at-faultAt) / time.Second
			for i := range m.Voters {
				v := &m.Voters[i]
				v.Stored, v.Applied = 100+uint64(done), 90+uint64(done)
				v.ApplyTime, v.Applying = 100*time.Millisecond, time.Hour+done*c.busy
			}
			if j.Observe(m); len(j.Violations) > 0 {
				found = at - step - faultAt
			}
		}
		if found != c.allowed {
			t.Errorf("%s: a pause of %v is allowed, want %v: %v", name, found, c.allowed, j.Violations)
		}
	}
}

func TestBacklogMustNotHoldUpACopy(t *testing.T) {
	for _, copies := range []bool{true, false} {
		var j Judge
		for at := step; at < time.Minute; at += step {
			v := healthy()
			v[0].Stored += uint64(at / step)
			v[0].Applied, v[1].Stored, v[1].Applied = v[0].Stored, v[0].Stored, v[0].Stored
			if v[2].Applied, v[2].ApplyTime = 1, time.Second; copies {
				v[2].Stored = v[0].Stored - 1
			}
			j.Observe(Moment{At: at, Acknowledged: at, Voters: v})
		}
		if (len(j.Violations) == 0) != copies {
			t.Errorf("the follower copies: %t; violations: %v", copies, j.Violations)
		}
	}
}

// The last answer of a follower with a backlog is from before the leader's last entry.
func TestACopyIsJudgedByALaterAnswer(t *testing.T) {
	const answersAt = 20 * time.Second
	var j Judge
	for at := step; at <= answersAt; at += step {
		if len(j.Violations) > 0 {
			t.Fatalf("judged without an answer: %v", j.Violations)
		}
		v := healthy()
		v[2].Stored, v[2].Applied, v[2].ApplyTime, v[2].Age = 99, 1, time.Second, at%answersAt
		j.Observe(Moment{At: at, Acknowledged: at, Voters: v})
	}
	if len(j.Violations) != 1 {
		t.Errorf("the follower still lacks the entry; violations: %v", j.Violations)
	}
}

// Two voters are down for five seconds, and appends succeed a second after their return.
func TestPauseIsListedWithItsMajority(t *testing.T) {
	var j Judge
	for at := step; at < time.Minute; at += step {
		m := Moment{At: at, Acknowledged: at, Voters: healthy()}
		if at > faultAt && at <= faultAt+6*time.Second {
			m.Acknowledged = faultAt
		}
		if at > faultAt && at < faultAt+5*time.Second {
			m.Voters[1].State, m.Voters[2].State = Down, Down
		}
		j.Observe(m)
	}
	want := Pause{From: faultAt, Length: 6*time.Second + step, Up: time.Second}
	if len(j.Pauses) != 1 || j.Pauses[0] != want || len(j.Violations) > 0 {
		t.Errorf("the pauses are %v, want %v; violations: %v", j.Pauses, want, j.Violations)
	}
}

const (
	step    = 50 * time.Millisecond
	faultAt = 10 * time.Second
)

func healthy() (voters []Voter) {
	for _, id := range []string{"n1", "n2", "n3"} {
		voters = append(voters, Voter{ID: id, State: Up, Leads: id == "n1", Reaches: 7, Stored: 100, Applied: 100})
	}
	return voters
}
