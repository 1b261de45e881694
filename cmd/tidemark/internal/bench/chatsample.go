package bench

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"regexp"
	"strings"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// chatSample has the messages of a real chat.
type chatSample struct {
	drafts []client.Draft
	// lines have the words of each message that has two or more.
	lines [][]string
}

// sampleWord is short enough for a query in any script.
var sampleWord = regexp.MustCompile(`[\pL\p{Nd}]{1,32}`)

func readChatSample(file string) (*chatSample, error) {
	export, err := exchange.Open(file)
	if err != nil {
		return nil, err
	}
	defer export.Close()
	for c := new(chatSample); ; {
		d, _, err := export.Next()
		switch {
		case errors.Is(err, io.EOF) && len(c.lines) == 0:
			return nil, fmt.Errorf("%s has no message with two words", file)
		case errors.Is(err, io.EOF):
			return c, nil
		case err != nil:
			return nil, err
		}
		c.drafts = append(c.drafts,
			client.Draft{Sender: d.Sender, Type: d.Type, Payload: d.Payload, Attributes: d.Attributes.Map()})
		if words := sampleWord.FindAllString(string(d.Payload), -1); len(words) >= 2 {
			c.lines = append(c.lines, words)
		}
	}
}

// draft returns message i of the chat, which repeats without end.
func (c *chatSample) draft(i int, timeline tidemark.TimelineID) client.Draft {
	d := c.drafts[i%len(c.drafts)]
	d.Timeline = timeline
	return d
}

// words returns one word, or two in a row, from a random place. Frequent words are therefore chosen often.
func (c *chatSample) words(n int) string {
	line := c.lines[rand.IntN(len(c.lines))]
	return strings.Join(line[rand.IntN(len(line)-n+1):][:n], " ")
}
