package checks

import (
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// checkRedoDamage reports a redo log that continues after a damaged block.
func checkRedoDamage(_ *state.Comparison, m *state.Model) check.Problems {
	e := cmp.Or(m.WithGap, m.Engine)
	b := e.Beyond
	if b == nil || m.IsWritingRedo() {
		return nil
	}
	text := fmt.Sprintf("The redo log has a bad checksum at LSN %d, followed by %s up to LSN %d. "+
		"The server treats the damage as the end of the log and starts "+
		"without a warning", b.First, prose.Count(uint64(b.Mtrs), "valid mini-transaction"), b.Last)
	if e.Seqno >= 0 {
		text += fmt.Sprintf(" at %s", prose.Seqno(e.Seqno))
	}
	if b.Seqno > e.Seqno {
		text += fmt.Sprintf(", although the node has committed up to %s or more", prose.Number(b.Seqno))
	}
	at := parse.Span{File: m.RedoFile(), Field: "redo"}
	for _, d := range e.Doubts {
		if d.At.File != "" {
			at = d.At
		}
	}
	p := check.New("LWG026", m.Name(), m.At(at, fmt.Sprintf("valid again from LSN %d to %d", b.First, b.Last)), "%s. %s", text, describeGapScan(e)).
		With(check.NeedsResync)
	if m.WithGap == nil {
		return check.Problems{p}
	}
	lost := fmt.Sprintf("the transactions after %s", prose.Seqno(e.Seqno))
	if b.Seqno > e.Seqno {
		lost += fmt.Sprintf(", at least up to %s,", prose.Number(b.Seqno))
	}
	reason := fmt.Sprintf("%s are behind a gap in the redo log of %s", lost, m.Name())
	loss := analyze.Loss{Node: m.Name(), Unknown: true, Text: fmt.Sprintf("%s behind a gap in the redo log of %s", lost, m.Name())}
	return check.Problems{p.With(check.Demoted | check.MayBeAhead).LossUnknown(reason).Loses(loss)}
}

// describeGapScan says whether a server that stops at the gap has consistent tables.
func describeGapScan(e *ondisk.Engine) string {
	const advice = " Do not continue from this directory; lastwrite dump saves its rows."
	switch {
	case e.IsConsistentAtGap():
		return "No page is newer than the damage, so its tables are consistent at that position."
	case e.GapScan != nil:
		return fmt.Sprintf("Pages of %s are newer than that state, so tables and indexes may be inconsistent.", ondisk.FileList(e.GapScan.Newer)) + advice
	case e.HasOnlyGap():
		return "Its pages were not compared with that state. If no other node is as advanced, analyze the directory itself, not a bundle of it."
	}
	return "Pages that were flushed later are newer than that state, so tables and indexes may be inconsistent." + advice
}

// checkRedoMismatch reports a redo log and pages that are not from the same point in time.
func checkRedoMismatch(_ *state.Comparison, m *state.Model) (found check.Problems) {
	if !m.Torn() {
		return nil
	}
	places := map[innodb.Cause]parse.Span{}
	for _, d := range m.Engine.Doubts {
		places[d.Cause()] = d.At
	}
	add := func(cause innodb.Cause, quote, text string) {
		evidence := append(m.At(places[cause], quote), m.PositionEvidence()...)
		found = append(found, check.New("LWG067", m.Name(), evidence,
			"%s This directory is not a usable backup; take a snapshot, or use %s.", text, m.BackupTool()).
			With(check.BlocksStart|check.NeedsResync))
	}
	_, other := places[innodb.LogForeign]
	_, older := places[innodb.PagesOlder]
	silent := "The server applies it anyway, and then fails with \"Data structure corruption\" or serves inconsistent tables."
	switch {
	case other:
		add(innodb.LogForeign, "no redo record ends at this LSN", "The redo log does not belong to these data files: "+
			"the LSNs of these pages match none of its records. It was probably copied from another node or backup. "+silent+
			" Restore the original redo log.")
	case older:
		add(innodb.PagesOlder, "older than the redo log", "InnoDB pages are older than the redo log: "+
			"they are missing changes from before its last checkpoint, which it does not replay. "+
			"Data files from an earlier backup were combined with a newer log, or they were copied before the log while the server was writing. "+silent)
	default:
		add(innodb.PageAhead, "newer than the end of the redo log", "InnoDB pages are newer than the end of the redo log: "+
			"the files were copied one by one while the server was writing, or the log is older. A start does not repair this.")
	}
	return found
}
