package standby

import (
	"bytes"
	"errors"
	"flag"
	"os"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/raftnode/peer"
	"tidemark/testbed/must"
)

const level20Fixture = "testdata/level-20"

var writeLevel20 = flag.Bool("write-level-20", false, "write "+level20Fixture+" if it does not exist")

func TestFilesOfLevel20(t *testing.T) {
	at := time.Date(2027, 1, 5, 3, 12, 0, 0, time.UTC)
	want := Contact{Complete: at, Heard: at.Add(time.Second)}
	if *writeLevel20 && os.Mkdir(level20Fixture, 0o755) == nil {
		roster := must.Get(OpenRoster(level20Fixture))
		t.Log(Mark(level20Fixture, want), Supersede(level20Fixture, "far", "chat, epoch 3"),
			roster.Update([]string{"far", "n4"}, map[string]peer.Info{"far": {Standby: true}, "n4": {}}, at))
	}
	if got, marked, err := ReadMark(level20Fixture); got != want || !marked {
		t.Errorf("the mark is %v: %v", got, err)
	}
	if lags := must.Get(OpenRoster(level20Fixture)).Lags(); len(lags) != 1 || lags["far"].Since.IsZero() {
		t.Errorf("the roster is %v", lags)
	}
	err := RefuseSuperseded(level20Fixture)
	if !errors.Is(err, ErrSuperseded) || !strings.Contains(err.Error(), "far now belongs to cluster chat, epoch 3") {
		t.Errorf("a start: %v", err)
	}
}

const level21Fixture = "testdata/level-21"

var writeLevel21 = flag.Bool("write-level-21", false, "write "+level21Fixture+" if it does not exist")

// plainNotary signs as far, with the statement itself.
type plainNotary struct{}

func (plainNotary) Sign(statement []byte) ([][]byte, []byte, error) {
	return [][]byte{[]byte("far")}, statement, nil
}

func (plainNotary) Signer(statement []byte, chain [][]byte, signature []byte) (string, error) {
	if !bytes.Equal(statement, signature) {
		return "", errors.New("the statement has changed")
	}
	return string(chain[0]), nil
}

func TestFilesOfLevel21(t *testing.T) {
	want := Statement{
		ID: "first", Standby: "far", Incarnation: "disk", Age: 7, Cluster: tidemark.ClusterID{1}.String(), From: 1, To: 3,
	}
	if *writeLevel21 && os.Mkdir(level21Fixture, 0o755) == nil {
		record := must.Get(NewPromoted(want, map[string]string{"n1": "n1.example:7401"}).Signed(plainNotary{}))
		verdicts := must.Get(OpenVerdicts(level21Fixture))
		t.Log(record.Write(level21Fixture), verdicts.Disprove(want), verdicts.Obey(want.Incarnation))
	}
	record := must.Get(ReadPromoted(level21Fixture))
	notice, got, err := ParseNotice(record.Notice.Encode())
	if got != want || err != nil || record.Former["n1"] != "n1.example:7401" {
		t.Errorf("the record is %+v with %+v: %v", record, got, err)
	}
	if err := notice.SignedBy(plainNotary{}, "far"); err != nil {
		t.Error(err)
	}
	if v := must.Get(OpenVerdicts(level21Fixture)); !v.Disproved(want) || !v.Overruled(want) {
		t.Errorf("the verdicts are %+v", v.record)
	}
}

const level22Fixture = "testdata/level-22"

var writeLevel22 = flag.Bool("write-level-22", false, "write "+level22Fixture+" if it does not exist")

func TestFilesOfLevel22(t *testing.T) {
	want := Contact{Home: 14, Born: 1_799_118_720_000_000_001}
	if *writeLevel22 && os.Mkdir(level22Fixture, 0o755) == nil {
		t.Log(Mark(level22Fixture, want))
	}
	if got, marked, err := ReadMark(level22Fixture); got != want || !marked {
		t.Errorf("the mark is %v: %v", got, err)
	}
}
