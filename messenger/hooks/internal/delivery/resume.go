package delivery

import (
	"context"
	"maps"
	"slices"
	"strings"

	"tidemark"
	"tidemark/messenger/hooks/hook"
)

// importedType stands for Options.Imported among the types of a Progress.
const importedType = "imported"

// typesOf returns those of the events that a stream selects from the feed by their type.
func typesOf(stream string, events []string, imported bool) (types []string) {
	if stream != hook.StreamChanges {
		return nil
	}
	for _, kind := range []string{hook.TypeMessage, hook.TypeRevision, hook.TypeDeleted, hook.TypeParticipants} {
		if hook.Selects(events, kind) {
			types = append(types, kind)
		}
	}
	if imported {
		types = append(types, importedType)
	}
	return types
}

// inherit returns the progress of each stream that the hook has ever had, for a server with a prefix.
func inherit(former *hook.State, prefix string) map[string]hook.Progress {
	all := map[string]hook.Progress{}
	maps.Copy(all, former.Paused)
	maps.Copy(all, former.Streams)
	for name, p := range all {
		if p.Types == nil { // the stored position names no types
			p.Types = typesOf(name, former.Events, false)
		}
		p.Narrowed = p.Narrowed || !strings.HasPrefix(former.Prefix, prefix) && former.Term > 0
		all[name] = p
	}
	return all
}

// resume continues a stream from its stored progress.
func (s *Stream) resume(p hook.Progress) (err error) {
	if s.position, err = tidemark.ParseChangePositionText("position of the stream "+s.Name, p.Position); err != nil {
		return err
	}
	if s.ahead, err = tidemark.ParseChangePositionText("position of the stream "+s.Name, p.Ahead); err != nil {
		return err
	}
	if s.feed = s.position.Feed; s.position.IsZero() {
		s.feed = p.Feed
	}
	types := typesOf(s.Name, s.Options.Events, s.Options.Imported)
	s.narrowed = p.Narrowed || slices.ContainsFunc(p.Types, func(kind string) bool {
		return !slices.Contains(types, kind)
	})
	return nil
}

// begin sets the position of a stream for which the cluster has none. If this server knows one of another feed, a
// restore has lost it: the hook is younger than the backup.
func (s *Stream) begin(ctx context.Context, former, remembered *hook.State) error {
	// Whatever the first batch has is younger than the hook, but the hook is not ready yet.
	now, err := s.now(ctx)
	if err != nil {
		return err
	}
	if p, known := remembered.Streams[s.Name]; known {
		if err := s.resume(p); err != nil || s.feed != now.Feed {
			return err
		}
	}
	s.position, s.feed, s.narrowed = now, now.Feed, false
	s.ahead = tidemark.ChangePosition{}
	if s.Options.FromStart && former.Term == 0 {
		s.position = tidemark.ChangePosition{}
	}
	return nil
}

// openStreams makes the streams that the options ask for. The others keep their positions, so no start with other
// --events loses what is pending.
func (t *Term) openStreams(ctx context.Context, former, remembered *hook.State) error {
	o := t.Options
	stored := inherit(former, o.Prefix)
	for name, wanted := range map[string]bool{
		hook.StreamChanges: o.WantsChanges(), hook.StreamUndelivered: o.Wants(hook.TypeUndelivered),
		hook.StreamPresence: o.Wants(hook.TypePresence), hook.StreamResend: true, hook.StreamHeld: true,
	} {
		if !wanted {
			continue
		}
		s := newStream(t, name)
		var err error
		if p, known := stored[name]; known {
			s.complete = former.ReportedAt.Add(-hook.Seconds(p.LagSeconds))
			err = s.resume(p)
			delete(stored, name)
		} else if s.followsFeed() {
			err = s.begin(ctx, former, remembered)
		}
		if err != nil {
			return err
		}
		if name == hook.StreamUndelivered {
			t.addWorkers(s)
		} else {
			t.Streams = append(t.Streams, s)
		}
	}
	t.state.Paused = stored
	return nil
}

// WarnOfChanges logs how the settings differ from those of the former server.
func (t *Term) WarnOfChanges(former *hook.State) {
	if former.Term > 0 && former.Prefix != t.Options.Prefix {
		t.Logger.Warn("the hook continues with another prefix", "was", former.Prefix, "prefix", t.Options.Prefix)
	}
	for name := range t.state.Paused {
		if _, ran := former.Streams[name]; ran {
			t.Logger.Warn("--events leaves out a stream; its events wait for a start that selects them", "stream", name,
				"was", former.Events, "events", t.Options.Events)
		}
	}
}
