//go:build gates

package compat

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"
)

const recordingFile = "testdata/recording.json.gz"

// recording has the answers of the latest release, so that the gates need not ask for them in each run.
type recording struct {
	// Inputs are the commit, and the lines of script.txt and settings.txt that it has passed.
	Inputs []string
	// Help has the help of each command. That of the program itself has the empty key.
	Help  map[string]help
	Facts facts
}

func recordingInputs(t *testing.T) []string {
	return slices.Concat([]string{string(Baseline())}, entries(t, "script.txt"), entries(t, "settings.txt"))
}

// loadRecording returns an error if the recording is missing, or was made from other inputs than the present ones.
func loadRecording(t *testing.T) (r recording, err error) {
	t.Helper()
	file, err := os.Open(recordingFile)
	if err != nil {
		return r, fmt.Errorf("%w; run make fix-fixtures", err)
	}
	defer file.Close()
	check(t, json.NewDecoder(must(gzip.NewReader(file))(t)).Decode(&r))
	if !slices.Equal(r.Inputs, recordingInputs(t)) {
		return r, fmt.Errorf("%s is of another release, script.txt or settings.txt; run make fix-fixtures", recordingFile)
	}
	return r, nil
}
