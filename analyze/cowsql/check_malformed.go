package cowsql

import (
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkMalformedLog reports a single server that starts on a malformed database.
func checkMalformedLog(_ *group, w *member) check.Problems {
	if !w.isMalformed() {
		return nil
	}

	found := w.Summary.Malformed
	p := check.New("LWC111", w.name(), w.logEvidence(),
		"The database in the log fails SQLite's check, as it does after a start without some segments.%s%s",
		prose.If(found.IsDumpIntact, " %s is intact.", w.dumpName()),
		prose.If(found.IntactAt > 0, " The log is intact at index %s, which lastwrite extract --at exports.", prose.Number(found.IntactAt)))
	return check.Problems{p.With(needsDump).LossUnknown("the database in the log of " + w.name() + " is malformed")}
}
