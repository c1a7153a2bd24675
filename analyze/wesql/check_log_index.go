package wesql

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkLogIndex reports a list of log files that is lost or unusable.
func checkLogIndex(_ *membership, m *model) (found check.Problems) {
	switch {
	case !m.HasIndex && len(m.Chain) > 0:
		found = append(found, check.New("LWW009", m.Name, m.file(m.IndexPath, "not there"),
			"The index of the log is missing beside %d log files. A start begins a new, empty log and lists only that.", len(m.Chain)))
	case m.HasIndex && len(m.Index.Entries) == 0 && len(m.Chain) > 0:
		found = append(found, check.New("LWW009", m.Name, m.file(m.IndexPath, fmt.Sprintf("%d bytes", len(m.IndexRaw))),
			"The index of the log names no file, beside %d log files. A start begins a new, empty log and lists only that.", len(m.Chain)))
	}
	if i := slices.IndexFunc(m.Index.Entries, func(e entry) bool { return m.elsewhere(e.Path) }); i >= 0 {
		e := m.Index.Entries[i]
		found = append(found, check.New("LWW011", m.Name, m.at(e.Span, e.Path),
			"The index names %s with its whole path. A start looks for the file there, and not beside the index.", e.Path))
	}
	if len(m.Index.Damage) > 0 {
		found = append(found, check.New("LWW011", m.Name, m.damage(m.IndexPath), "A line of the index is damaged."))
	}
	return found
}

// checkUnlistedLogs reports log files that the index omits.
func checkUnlistedLogs(_ *membership, m *model) (found check.Problems) {
	if !m.HasIndex || len(m.Index.Entries) == 0 {
		return nil
	}
	for _, l := range lists.Where(m.Chain, func(l *link) bool { return !l.Listed }) {
		if m.newLogOnly() {
			return check.Problems{check.New("LWW009", m.Name, m.file(l.Path, "not listed"),
				"%s and the files before it are not listed; the only listed one is new and empty. "+
					"The index was lost once, and a start made a new log. The old files are whole and can be listed again.", path.Base(l.Path))}
		}
		detail := ""
		switch {
		case l.Bridge:
			detail = fmt.Sprintf(" With %s it fits between two files that are listed, where the log otherwise has a gap that a start does not notice.",
				prose.Range("entry", l.Log.FirstIndex, l.Log.LastIndex))
		case m.log.UnlistedLast > 0 && l.Log != nil && l.Log.Server.Index == m.log.UnlistedLast:
			detail = fmt.Sprintf(" It continues the log with %s.", prose.Range("entry", l.Log.FirstIndex, l.Log.LastIndex))
		}
		found = append(found, check.New("LWW010", m.Name, m.file(l.Path, fmt.Sprintf("%d bytes", l.Size)),
			"%s is not in the index, and no start reads it.%s", path.Base(l.Path), detail))
	}
	return found
}
