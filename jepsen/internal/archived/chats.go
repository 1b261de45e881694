package archived

import "strings"

// judgeChat finds recalled texts that stay in objects, and a chat that has never met the archive.
func (j *judge) judgeChat(chat *Chat) {
	runs := 0
	for timeline, ofTimeline := range j.runs {
		if strings.HasPrefix(timeline, chat.Prefix) {
			runs += len(ofTimeline)
		}
	}
	// archived says for each recalled text whether an object has ever had it.
	archived := map[string]bool{}
	for _, id := range chat.Recalled {
		archived[id] = false
	}
	texts := 0
	for _, o := range j.Objects {
		for _, id := range o.Texts {
			if counted, recalled := archived[id]; recalled && !counted {
				archived[id] = true
				texts++
			}
		}
	}
	for _, name := range j.End.Listed {
		if j.Objects[name] == nil {
			continue
		}
		for _, id := range j.Objects[name].Texts {
			if archived[id] {
				j.add(Redacted, nil, "%s still has the text of %s, which was recalled in %s", name, id, chat.Prefix)
			}
		}
	}
	if runs == 0 || texts == 0 && len(chat.Recalled) > 0 {
		j.add(Idle, nil, "%s has had %d runs, with %d recalled texts", chat.Prefix, runs, texts)
	}
	j.counts.ChatRuns += runs
	j.counts.ChatTexts += texts
}
