package cli

import "testing"

func TestTimers(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("append conv/1 older")
	s.matches("update conv/1 --timer 1d", `LIFETIME TIMER conv/1 .* - 24h0m0s$`)
	s.quiet("append conv/1 timed --tag thread/1")
	s.quiet("append conv/1 lasting --timer 0")
	s.matches("update conv/1 --timer 0", `DIGEST conv/1 `)
	s.matches("read conv/1", `older 2 .* timed \[thread/1\] \(expires \S+\) 3 .* lasting$`)
	s.quiet("get conv/1 2 -o jsonl", `"expires_at":"2`, `"thread_seq_id":"1"`)
	s.quiet("append conv/1 brief --timer 1s --tag thread/1")
	s.want(0, "tail conv/1 --after 4 --limit 1", "(4 has expired)")
	s.matches("get conv/1 4", `\(expired\) \(in thread 1\)`)
	s.matches("read conv/1 --without-expired", `lasting$`)
}

func TestCollapsedThreadsAndLevels(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("participants conv/1 --add ann --add bob --messenger --private-deletions=false -o jsonl",
		`"collapsed_threads":true,"direct":false,"private_deletions":false`)
	s.quiet("append conv/1 root --sender ann")
	s.quiet("dialog conv/1 --user bob --follow-thread 1")
	s.quiet("append conv/1 reply --sender ann --tag thread/1")
	s.matches("dialog conv/1 --user bob --read-main 2", `writer 2 2 1 \S+ 1 unread in 1 thread$`)
	s.quiet("append conv/1 aside --sender bob --advance-own-line")
	s.matches("threads bob --previews", `PAYLOAD conv/1 1 1 0 2 2 \S+ root$`)
	s.quiet("threads bob --timeline conv/1 -o jsonl", `"root_seq_id":"1","unread":"1"`)
	s.quiet("dialog conv/1 --user bob --leave-thread 1")
	s.matches("threads bob", `ACTIVE$`)
	s.matches("dialog conv/1 --user bob --notify nothing --mute-for 1h", `muted until \S+, notifies of nothing$`)
	s.matches("dialog conv/1 --user bob --notify everything", ` -$`)
}

func TestBlocks(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("blocks bob -o jsonl", `{"users":[],"version":"0"}`)
	s.matches("participants conv/1 --add bob --add eve --direct"+withoutTerms, `DELETIONS conv/1 .* false true false$`)
	s.quiet("blocks bob --block eve --block cy", "bob blocks eve")
	s.matches("blocks bob", `^BLOCKED cy eve$`)
	s.want(1, "append conv/1 hello --sender eve", "denied")
	s.want(1, "participants conv/2 --add bob --added-by eve", "denied")
	s.quiet("blocks bob --unblock eve")
	s.quiet("append conv/1 hello --sender eve --fan-out")
}

func TestBadTimersThreadsAndBlocksChangeNothing(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	for line, text := range map[string]string{
		"append conv/1 x --timer 500ms":                      "whole seconds",
		"append conv/1 x --advance-own-line":                 "needs --sender",
		"update conv/1 --timer 1h --remove tidemark.timer":   "--timer excludes",
		"participants conv/1 --direct --added-by ann":        "goes with --add",
		"participants conv/1 --add ann --messenger=false":    "only turns settings on",
		"dialog conv/1 --user bob --notify loud":             "named-mentions",
		"dialog conv/1 --user bob --notify nothing --unmute": "unmute",
		"dialog conv/1 --user bob --follow-thread 0":         "--follow-thread",
		"blocks bob --block eve --block bob":                 "itself",
	} {
		s.want(2, line, text)
	}
	s.matches("timelines --count", `^0$`)
	s.matches("blocks bob", `^BLOCKED$`)
}

func TestSettingsOfLargeConversations(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("participants conv/1 --add ann --messenger -o jsonl",
		`"quiet_reactions":true,"channel_above":10000,"reaction_limits":{"per_user":8}`)
	s.matches("participants conv/1 --reaction-key up --reaction-key down --reactions-per-user 1 --channel-above 5", ` 5 1 up down$`)
	s.matches("participants conv/1 --reactions-per-user 2", ` 5 2 up down$`)
	s.matches("participants conv/1 --reaction-key up", ` 5 2 up$`)
	s.matches("participants conv/1 --reactions-per-user 0", ` 5 0 up$`)
	s.matches("participants conv/1 --reaction-key= --reactions-per-user 3", ` 5 3 -$`)
	s.matches("participants conv/2 --add ann --reaction-key up", ` 8 up$`)
	s.quiet("participants conv/1 --quiet-reactions=false --reaction-key= --reactions-per-user 0 --channel-above 0 -o jsonl",
		`"quiet_reactions":false,"channel_above":0}`)
	s.want(2, "participants conv/1 --reactions-per-user 33", "limit is 32")
}
