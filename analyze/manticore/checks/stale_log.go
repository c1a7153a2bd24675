package checks

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// checkStaleLog reports a most advanced node that has its last rows only in a transaction
// log which outlived a state transfer, while an equal node has them in its table files.
// The transfer replaced the tables that the log was written for.
func checkStaleLog(k *state.Ranking, m *state.Member) check.Problems {
	tables := tablesEndingInLog(m)
	if len(tables) == 0 || !slices.Contains(k.Maxima, m) || !mayHaveTransferredState(m) {
		return nil
	}
	flushed := lists.First(k.Maxima, func(o *state.Member) bool {
		r := k.Relate(o, m)
		return r.OK && r.Order == 0 && len(tablesEndingInLog(o)) == 0
	})
	if flushed == nil {
		return nil
	}
	p := check.New("LWM061", m.NodeName(), append(state.EvidenceOf(m, tables[0]), state.EvidenceOf(flushed, tables[0])...),
		"%s has the last transactions of table %s only in a binlog that may predate a state transfer. "+
			"%s is at the same position with its table files, and is preferred.", m.NodeName(), prose.Join(tables), flushed.NodeName())
	return check.Problems{p.With(check.Demoted)}
}

// tablesEndingInLog lists the tables whose last transactions are in a log and not in their own files.
func tablesEndingInLog(m *state.Member) []string {
	return lists.Where(m.Tables, func(name string) bool { t := m.Host.Tables[name]; return t != nil && t.Fresh })
}

// mayHaveTransferredState reports whether searchd.log has a full state transfer, or the
// history began on existing tables, after which every joiner takes one.
func mayHaveTransferredState(m *state.Member) bool {
	logged := m.Host.Journal != nil && slices.ContainsFunc(m.Host.Journal.Lines, func(l manticore.LogLine) bool {
		return ondisk.AnnouncesSST(l.Text)
	})
	return logged || m.IsJoiner() || m.Young()
}

// checkSupersededLogs reports transactions that an SST has taken from a node.
func checkSupersededLogs(k *state.Ranking, m *state.Member) (found check.Problems) {
	h := m.Host
	for _, name := range m.Tables {
		for _, l := range h.SupersededLogs(name) {
			last := int64(l.Last)
			received := h.Tables[name].Meta.TID
			if last <= received {
				continue
			}
			lost := fmt.Sprintf("%s of table %s", prose.Range("transaction", max(received+1, int64(l.First)), last), name)
			p := check.New("LWM052", h.Name, h.File(l.File.Path, "last TID "+prose.Number(last)),
				"An SST replaced the tables with older ones. They lack %s, which %s still has. "+
					"The next start would replay that file onto the new tables.", lost, path.Base(l.File.Path)).With(check.Demoted)
			if h.Node.Observed.Running {
				p.Detail += " Extract its transactions before you stop the server, which may delete it."
			}

			if !slices.ContainsFunc(k.Counted(), func(o *state.Member) bool { return m.HasCopyOn(o.Part, l) }) {
				p = p.With(check.MayBeAhead).LossUnknown(fmt.Sprintf("an SST removed %s from %s", lost, h.Name)).Earlier()
			}
			found = append(found, p)
		}
	}
	return found
}
