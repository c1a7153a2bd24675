package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// checkRedoDamage reports a redo log that continues after a damaged block.
func checkRedoDamage(_ *comparison, m *model) (found check.Problems) {
	if b := m.Engine.Beyond; b != nil {
		text := fmt.Sprintf("At LSN %d the redo log fails its checksum, and %s follow, up to LSN %d. The server treats the damage as the end of the log and starts silently", b.First, prose.Count(uint64(b.Mtrs), "valid mini-transaction"), b.Last)
		if m.Engine.Seqno >= 0 {
			text += fmt.Sprintf(" at %s", prose.Seqno(m.Engine.Seqno))
		}
		if m.Span.Bounded && m.Span.Upper > uint64(max(m.Engine.Seqno, 0)) {
			text += fmt.Sprintf(", although the node has received write sets up to %s", prose.Number(m.Span.Upper))
		}
		text += ". Pages that were written later are newer than that state, so tables and indexes may contradict each other. Do not continue from this directory."
		at := parse.Span{File: m.redo(), Field: "redo"}
		for _, d := range m.Engine.Doubts {
			if d.At.File != "" {
				at = d.At
			}
		}
		found = append(found, check.New("LWG026", m.name(), m.at(at, fmt.Sprintf("valid again from LSN %d to %d", b.First, b.Last)), "%s", text).
			With(check.NeedsResync))
	}
	return found
}

// checkRedoMismatch reports a redo log and pages that are not from the same point in time.
func checkRedoMismatch(_ *comparison, m *model) (found check.Problems) {
	if !m.torn() {
		return nil
	}
	places := map[innodb.Cause]parse.Span{}
	for _, d := range m.Engine.Doubts {
		places[d.cause()] = d.At
	}
	add := func(cause innodb.Cause, quote, text string) {
		evidence := append(m.at(places[cause], quote), m.positionEvidence()...)
		found = append(found, check.New("LWG067", m.name(), evidence,
			"%s The directory is no backup; take a snapshot, or use %s.", text, m.backupTool()).
			With(check.BlocksStart|check.NeedsResync))
	}
	_, other := places[innodb.LogForeign]
	_, older := places[innodb.PagesOlder]
	silent := "A start applies it all the same: it ends with \"Data structure corruption\", or serves tables that contradict each other."
	switch {
	case other:
		add(innodb.LogForeign, "no change of the redo log ends there", "The redo log belongs to other files: these pages were changed at places where it has something else. Somebody copied it from another node or another backup. "+silent+" Put back the redo log that belongs to them.")
	case older:
		add(innodb.PagesOlder, "older than the redo log", "Pages of InnoDB are older than the redo log: they lack changes that were in them before its last checkpoint, and that it does not write again. Files of an earlier backup were put under a newer log, or they were copied before it while the server wrote. "+silent)
	default:
		add(innodb.PageAhead, "newer than the end of the redo log", "Pages of InnoDB are newer than the end of the redo log: the files were copied one after the other while the server wrote, or the log is that of an earlier time. No start repairs that.")
	}
	return found
}
