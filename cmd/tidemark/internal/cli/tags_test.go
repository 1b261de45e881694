package cli

import "testing"

// withoutTerms turns off the settings of a new conversation that concern threads, deletions and reactions.
const withoutTerms = " --collapsed-threads=false --private-deletions=false --readers-react=false " +
	"--quiet-reactions=false --reactions-per-user 0 --channel-above 0"

// shellOfThread has the root 17 in conv/1, and the replies 18, which mentions bob, and 19.
func shellOfThread(t *testing.T) *shell {
	s := shellOfNode(t)
	s.quiet("participants conv/1 --add ann --add bob" + withoutTerms)
	for range 17 {
		s.quiet("append conv/1 root --sender ann")
	}
	s.run("append conv/1", "yes, @bob", "--tag", "thread/17", "--tag", "@bob")
	s.quiet("append conv/1 no --sender ann --tag thread/17")
	return s
}

func TestThreadsAndReactions(t *testing.T) {
	t.Parallel()
	s := shellOfThread(t)
	s.matches("read conv/1 --tag thread/17", `PAYLOAD 18 .* yes, @bob \[thread/17, @bob\] 19 .* no \[thread/17\]$`)
	s.matches("read conv/1 --tag thread/17 --limit 1", `continue with --from 19$`)
	s.matches("read conv/1 --tag thread/17 --limit 1 --newest", `continue with --before 19$`)
	s.quiet("read conv/1 --tag thread/17 --limit 1 -o json", `"next_seq_id": "19"`, `"thread/17\n@bob"`)
	s.quiet("append conv/1 --sender bob --tag react/17/like")
	s.quiet("append conv/1 --sender ann --tag react/17/like")
	const main = "read conv/1 --from 17 --without-replies --without-reactions --summaries --reader bob"
	for _, line := range []string{main, main + " --all"} {
		s.matches(line, `root \(replies: 2, 2 unread; reactions: like 2 with own\)$`)
		s.quiet(line+" -o jsonl", `"summary":{"seq_id":"17","reactions":[{"key":"like","count":"2","own":true}]`)
	}
	s.quiet("append conv/1 --sender bob --tag unreact/17/like")
	s.quiet("dialog conv/1 --user bob --read-tag thread/17 --up-to 18")
	const count = "tags conv/1 --tag thread/17 --summary 17 --summary 1 --reader bob"
	s.matches(count, `thread/17 2 19 18 1 19 .* 17 2 1 like 1 1 0 0 -$`)
	s.quiet("dialog conv/1 --user bob --read-tag thread/17")
	s.matches(count, `17 2 0 like 1 `)
	s.quiet("revise conv/1 19 picture --tag media")
	s.quiet(count+" --tag media -o jsonl", `{"tag":"thread/17","count":"2"`, `{"tag":"media","count":"1"`)
}

func TestMentionsAndSettingsOfConversations(t *testing.T) {
	t.Parallel()
	s := shellOfThread(t)
	s.matches("dialog conv/1 --user bob --mute", `muted, 1 mention from SeqId 18$`)
	s.matches("dialogs bob", `; 1 mention$`)
	s.matches("unread bob --timeline conv/1", `MUTED MENTIONS bob 19 0 1 0 1 1 .* listed, 1 mention from SeqId 18$`)
	for _, line := range []string{"dialogs bob", "unread bob --timeline conv/1"} {
		s.quiet(line+" -o jsonl", `"unread_mentions":"1","next_mention_seq_id":"18"`)
	}
	s.matches("participants conv/1 --readers-react", `MENTION ALL conv/1 .* true false$`)
	s.quiet("participants conv/1 --readers-react=false --moderators-mention-all -o jsonl",
		`"readers_react":false,"moderators_mention_all":true`)
	s.matches("update conv/1 --lifetime 1d --set topic=tides", `LIFETIME conv/1 .* 24h0m0s$`)
	s.quiet("timelines conv/1 -o jsonl", `"tidemark.lifetime":"86400","topic":"tides"`)
	s.matches("update conv/1 --lifetime 0", `DIGEST conv/1 `)
}

func TestBadTagsAndLifetimesChangeNothing(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	for line, text := range map[string]string{
		"append conv/1 x --tag thread/x":                        "thread/SEQ",
		"append conv/1 x --tag a --attribute tidemark.tags=b":   "--tag excludes",
		"append conv/1 --tag react/1/like":                      "needs --sender",
		"read conv/1 --tag a --without-replies":                 "without-replies",
		"tags conv/1":                                           "summary",
		"dialog conv/1 --user bob --up-to 1":                    "--read-tag",
		"update conv/1 --lifetime 1500ms":                       "whole seconds",
		"update conv/1 --lifetime=-1s":                          "--lifetime",
		"update conv/1 --lifetime 101y":                         "--lifetime",
		"update conv/1 --lifetime 1h --set tidemark.lifetime=1": "--lifetime excludes",
	} {
		s.want(2, line, text)
	}
	s.matches("timelines --count", `^0$`)
}
