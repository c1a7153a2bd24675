package answer

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// stateOf says in a word what a server does, or how its last run ended. It is empty if the evidence shows neither.
// Green is only for a server that has no error.
func stateOf(c *analyze.Cluster, n *analyze.Node) Cell {
	state := observedState(n)
	if state.Text == "" && !c.IsSourceOnly(n) {
		state = endings[n.Ended]
	}

	hasError := slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool {
		return f.Severity == analyze.Error && (f.Node == n.Name || f.Node == "")
	})
	hasCause := n.Status != nil && n.Status.Cause != nil
	if state.Tone == analyze.ToneSound && (hasError || hasCause) {
		state.Tone = ""
	}
	return state
}

// endings have a question mark where a copy of a running server, or an edit, would look the same.
var endings = map[analyze.RunEnd]Cell{
	analyze.EndedCleanly:      {"stopped", analyze.ToneSound},
	analyze.SeemsEndedCleanly: {Text: "stopped?"},
	analyze.EndedInCrash:      {"crashed", analyze.ToneFailed},
	analyze.SeemsEndedInCrash: {"crashed?", analyze.ToneDoubt},
	analyze.EndedOutside:      {"disconnected", analyze.ToneFailed},
}

func observedState(n *analyze.Node) Cell {
	s := n.Status
	switch {
	case hasFailed(n):
		return Cell{s.Trouble(), analyze.ToneFailed}
	case s.Trouble() != "" && (s.State == nodestate.Disconnected || s.State == nodestate.Stalled):
		return Cell{s.Trouble(), analyze.ToneFailed}
	case s.Trouble() != "":
		return Cell{s.Trouble(), analyze.ToneDoubt}
	case !isUp(n):
		return Cell{}
	case s != nil && s.Service == nodestate.Serves && n.Role != "logger": // it has no tables
		return Cell{"serving", analyze.ToneSound}
	case s != nil && s.Service == nodestate.DoesNotServe:
		return Cell{s.RunningLabel(), analyze.ToneFailed}
	}
	return Cell{Text: s.RunningLabel()}
}
