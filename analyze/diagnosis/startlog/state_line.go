package startlog

import "strings"

// A StateLine is the line of a log after which a run neither changed its state nor got further.
type StateLine struct {
	Quote   // without a page
	State   State
	Reached Progress
}

// stateLine returns the StateLine of one of the history's runs, nil if no line shows a state.
func (h *History) stateLine(run *Run) (found *StateLine) {
	for _, a := range h.Attempts {
		if &a.Run != run {
			continue
		}

		replay := &Attempt{Run: Run{Family: a.Family}}
		for _, line := range a.lines {
			state, reached := replay.State, replay.Reached
			replay.add(line)
			if replay.State != state || replay.State == Starting && replay.Reached != reached {
				text := strings.SplitAfter(line.Text, failedRecovery)[0] // the rest is the server's first line, and usually harmless
				found = &StateLine{Quote{Text: Redact(text), Time: line.Time}, replay.State, replay.Reached}
			}
		}
	}

	if found == nil || found.State == UnknownState || found.State != run.State {
		return nil
	}
	return found
}

// AwaitsTransfer reports whether the server is a joiner. Even after an SST, an IST may follow.
func (s *StateLine) AwaitsTransfer() bool { return s.State == Starting && s.Reached >= Transferring }

// Meaning says what the line shows. It speaks of that moment only: a text may end anywhere.
func (s *StateLine) Meaning() string {
	if s.AwaitsTransfer() {
		return "The server was joining by a state transfer. No later line shows that it became Synced."
	}
	if s.State == Running && milestoneOf([]byte(s.Text)) == primaryView { // a joiner logs that too
		return "The server was in a Primary Component at that time. That does not show that it served."
	}
	return map[State]string{
		Starting:     "The server was starting. No later line shows that the start completed.",
		Running:      "The server was up at that time.",
		NonPrimary:   "The server had no quorum at that time.",
		Disconnected: "The server was outside of its cluster from then on.",
		Stopping:     "The server began to shut down.",
		Stopped:      "The run ended normally.",
		Failed:       "The run ended in a failure.",
		Crashed:      "The run ended in a failure.",
	}[s.State]
}
