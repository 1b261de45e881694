package bench

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/measure"
)

// ChatSample has the messages of a real chat.
type ChatSample struct {
	drafts []client.Draft
	// lines have the words of each message that has two or more.
	lines [][]string
}

// sampleWord is short enough for a query in any script.
var sampleWord = regexp.MustCompile(`[\pL\p{Nd}]{1,32}`)

// ReadChatSample reads an export. It fails if no message has two words.
func ReadChatSample(file string) (*ChatSample, error) {
	chat, err := measure.ReadChat(file)
	if err != nil {
		return nil, err
	}
	c := new(ChatSample)
	for _, d := range chat {
		c.drafts = append(c.drafts,
			client.Draft{Sender: d.Sender, Type: d.Type, Payload: d.Payload, Attributes: d.Attributes.Map()})
		if words := sampleWord.FindAllString(string(d.Payload), -1); len(words) >= 2 {
			c.lines = append(c.lines, words)
		}
	}
	if len(c.lines) == 0 {
		return nil, fmt.Errorf("%s has no message with two words", file)
	}
	return c, nil
}

// draft returns message i of the chat, which repeats without end.
func (c *ChatSample) draft(i int, timeline tidemark.TimelineID) client.Draft {
	d := c.drafts[i%len(c.drafts)]
	d.Timeline = timeline
	return d
}

// words returns one word, or two in a row, from a random place. Frequent words are therefore chosen often.
func (c *ChatSample) words(n int) string {
	line := c.lines[rand.IntN(len(c.lines))]
	return strings.Join(line[rand.IntN(len(line)-n+1):][:n], " ")
}
