package requests

import "testing"

func TestBracesInStringsAreNoObjects(t *testing.T) {
	if n := countObjects([]byte(`{"a\\": "{\"{", "b": {}}`)); n != 2 {
		t.Errorf("counted %d objects", n)
	}
}
