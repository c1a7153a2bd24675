package provider

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Ending returns what the state files alone show of the end of a run. A shutdown saves the seqno and removes
// gvwstate.dat. s may be nil.
func Ending(s *galera.StateFile, hasView bool) analyze.Ending {
	if s != nil && s.Unclear("uuid", "seqno") != "" {
		return analyze.EndingUnknown
	}

	switch {
	case hasView && !HasPosition(s):
		return analyze.EndingUnclean
	case LacksSeqno(s) && s.SeqnoField.Present: // an empty or zeroed file says nothing
		return analyze.EndingNoPosition
	case HasPosition(s) && !hasView:
		return analyze.EndingSavedPosition
	}
	return analyze.EndingUnknown
}
