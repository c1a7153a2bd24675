package checks

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// checkLogTail reports how the last file of the log ends, and what a start cuts from it.
func checkLogTail(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	v := &m.Log
	if c := v.Cut; c != nil {
		what := prose.Either(c.Open, "the last entry is incomplete", "it has no complete event")
		found = append(found, check.New("LWW001", m.Name, append(m.At(parse.Span{File: c.File, Offset: c.From, Length: c.To - c.From},
			fmt.Sprintf("%d bytes", c.To-c.From)), m.QuoteDamage(c.File)...),
			"At startup the server truncates %s from %s to %s bytes: %s. The log then ends at %s.",
			path.Base(c.File), prose.Number(c.To), prose.Number(c.From), what, prose.Entry(v.Term, v.Index)))
	}
	if d := m.Node.Start.Discards; d != nil && v.BehindCount > 0 {
		found = append(found, check.New("LWW003", m.Name, m.QuoteDamage(v.LastFile.Path),
			"%d intact entries, %s to %s, follow the damage in %s. The server silently truncates them at startup.",
			d.Entries, prose.Number(d.From), prose.Number(d.To), path.Base(v.LastFile.Path)))
	}
	last := v.LastFile // nil if there is no log
	inLarge := last != nil && last.Log != nil && last.Log.Server.InLarge
	if v.HasEntries && v.Complete < v.Index && inLarge {
		found = append(found, check.New("LWW012", m.Name, m.End(),
			"The log ends in the middle of a large transaction: entries %s to %s are its parts, but its final entry is missing. "+
				"The last complete transaction ends at entry %s.", prose.Number(v.Complete+1), prose.Number(v.Index), prose.Number(v.Complete)))
	}
	if v.InUse && m.LogSome() {
		found = append(found, check.New("LWW014", m.Name, m.Flag(),
			"The last log file was not closed: %s crashed as the leader, or was copied while running. "+
				"At startup the server commits or rolls back prepared transactions according to the log.", m.Name))
	}
	return found
}
