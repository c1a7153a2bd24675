package checks

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkLogIndex reports a list of log files that is lost or unusable.
func checkLogIndex(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	switch {
	case !m.HasIndex && len(m.Chain) > 0:
		found = append(found, check.New("LWW009", m.Name, m.File(m.IndexPath, "missing"),
			"The log index is missing, although %d log files exist. The server would start a new, empty log and list only that.", len(m.Chain)))
	case m.HasIndex && len(m.Index.Entries) == 0 && len(m.Chain) > 0:
		found = append(found, check.New("LWW009", m.Name, m.File(m.IndexPath, fmt.Sprintf("%d bytes", len(m.IndexRaw))),
			"The log index is empty, although %d log files exist. The server would start a new, empty log and list only that.", len(m.Chain)))
	}
	if i := slices.IndexFunc(m.Index.Entries, func(e ondisk.Entry) bool { return m.Elsewhere(e.Path) }); i >= 0 {
		e := m.Index.Entries[i]
		found = append(found, check.New("LWW011", m.Name, m.At(e.Span, e.Path),
			"The log index lists %s with an absolute path. The server looks for the file there, not next to the index.", e.Path))
	}
	if len(m.Index.Damage) > 0 {
		found = append(found, check.New("LWW011", m.Name, m.QuoteDamage(m.IndexPath), "A line of the log index is damaged."))
	}
	return found
}

// checkUnlistedLogs reports log files that the index omits.
func checkUnlistedLogs(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	if !m.HasIndex || len(m.Index.Entries) == 0 {
		return nil
	}
	for _, l := range lists.Where(m.Chain, func(l *ondisk.Link) bool { return !l.Listed }) {
		if m.NewLogOnly() {
			return check.Problems{check.New("LWW009", m.Name, m.File(l.Path, "not listed"),
				"%s and the earlier files are not in the log index, which lists only a new, empty file. "+
					"The index was lost, and the server started a new log. The old files are intact and can be listed again.", path.Base(l.Path))}
		}
		detail := ""
		switch {
		case l.Bridge:
			detail = fmt.Sprintf(" With %s it fills a gap between two listed files, which the server does not notice at startup.",
				prose.Range("entry", l.Log.FirstIndex, l.Log.LastIndex))
		case m.Log.UnlistedLast > 0 && l.Log != nil && l.Log.Server.Index == m.Log.UnlistedLast:
			detail = fmt.Sprintf(" It continues the log with %s.", prose.Range("entry", l.Log.FirstIndex, l.Log.LastIndex))
		}
		found = append(found, check.New("LWW010", m.Name, m.File(l.Path, fmt.Sprintf("%d bytes", l.Size)),
			"%s is not in the log index, so the server never reads it.%s", path.Base(l.Path), detail))
	}
	return found
}
