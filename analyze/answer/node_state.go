package answer

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// A State is what the table of nodes says about a server.
type State struct {
	Text string
	Tone analyze.Tone
}

// StateOf says in a word what a server does, or how its last run ended. It is empty if the evidence shows neither.
// Green is only for a server that has no error.
func StateOf(c *analyze.Cluster, n *analyze.Node) State {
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
var endings = map[analyze.RunEnd]State{
	analyze.EndedCleanly:      {"stopped", analyze.ToneSound},
	analyze.SeemsEndedCleanly: {Text: "stopped?"},
	analyze.EndedInCrash:      {"crashed", analyze.ToneFailed},
	analyze.SeemsEndedInCrash: {"crashed?", analyze.ToneDoubt},
	analyze.EndedOutside:      {"disconnected", analyze.ToneFailed},
}

func observedState(n *analyze.Node) State {
	s := n.Status
	switch {
	case hasFailed(n):
		return State{s.Trouble(), analyze.ToneFailed}
	case s.Trouble() != "" && (s.State == nodestate.Disconnected || s.State == nodestate.Stalled):
		return State{s.Trouble(), analyze.ToneFailed}
	case s.Trouble() != "":
		return State{s.Trouble(), analyze.ToneDoubt}
	case !isUp(n):
		return State{}
	case s != nil && s.Service == nodestate.Serves && n.Role != "logger": // it has no tables
		return State{"serving", analyze.ToneSound}
	case s != nil && s.Service == nodestate.DoesNotServe:
		return State{s.RunningLabel(), analyze.ToneFailed}
	}
	return State{Text: s.RunningLabel()}
}
