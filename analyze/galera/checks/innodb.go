package checks

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// checkInnoDBRefusal reports files that InnoDB refuses to open.
func checkInnoDBRefusal(_ *state.Comparison, m *state.Model) (found check.Problems) {
	e := m.Engine
	if e.Refusal == "" {
		return nil
	}
	text := fmt.Sprintf("Every start fails with %q, even with --wsrep-recover.", e.Refusal)
	switch {
	case m.Condition.Usable() && m.Span.Known:
		text += fmt.Sprintf(" The files show that its position is %s.", m.Reach())
	case m.Condition.Usable() && m.Span.Ceiling.IsProven():
		text += fmt.Sprintf(" According to the files, its data ends at or before %s.", prose.Seqno(m.Span.Last()))
	}
	if len(e.Absent) > 0 {
		text += fmt.Sprintf(" %s %s missing: look for %s on the host, on other disks, and at the source of this copy. "+
			"Do not start the server before that: "+
			"it may create new, empty files.", ondisk.FileList(e.Absent), prose.Verb(len(e.Absent), "is", "are"), prose.Verb(len(e.Absent), "it", "them"))
	}
	if short := lists.First(e.Damage, func(d parse.Damage) bool { return d.Kind == parse.Truncated && d.Field == "file" }); short.File != "" &&
		len(e.Absent) == 0 {
		text += fmt.Sprintf(" %s is truncated, or later files listed in innodb_data_file_path, such as ibdata2, are missing.", short.File)
	}
	if e.Resized {
		text += " An intact file causes the same error if innodb_data_file_path has changed, so check the option file first."
	}
	evidence := state.DamageEvidence(m, e.Damage)
	if len(evidence) == 0 { // a bundle of an older release does not tell the file: InnoDB opens this one first
		evidence = m.Whole(cmp.Or(e.Refused, m.Layout.SystemFile("ibdata1")), e.Refusal)
	}
	effects := check.NeedsResync | check.BlocksStart
	if e.NeedsTables {
		effects = check.NeedsResync | state.NeedsTables
	}
	found = append(found, check.New("LWG025", m.Name(), evidence, "%s", text).
		With(effects).Refuses(e.Refusal))
	return found
}

// checkPosition reports what makes the position a bound, and what crash recovery does to it.
func checkPosition(_ *state.Comparison, m *state.Model) (found check.Problems) {
	e := m.Engine
	switch {
	case !m.Condition.Usable() || m.Span.Exact() || m.PositionMayLag():
	case m.HasUndecidedCommits() && len(e.Prepared) > 0:
		found = append(found, check.New("LWG028", m.Name(), m.At(e.Prepared[0].At, prose.Seqno(e.Prepared[0].Seqno)+" prepared"),
			"InnoDB has %s. The binary log decides which of them a start commits, and it was not provided or cannot be read, so the position is %s. "+
				"The server recovers the exact position on the host.", prose.Count(len(e.Prepared), "prepared transaction"), m.Reach()))
	default:
		why := lists.Map(e.Doubts, func(d ondisk.Doubt) string { return d.Text })
		evidence := m.PositionEvidence()
		if len(e.Doubts) > 0 && e.Doubts[0].At.File != "" {
			evidence = append(m.At(e.Doubts[0].At, e.Doubts[0].Text), evidence...)
		}
		p := check.New("LWG027", m.Name(), evidence,
			"The position is %s. InnoDB's crash recovery cannot be reproduced: %s. %s",
			m.Reach(), cmp.Or(strings.Join(why, ", "), "the reason is unknown"), boundSources(m))
		if m.LacksLog() {
			p.Title = "The redo log is missing, so the exact position is unknown"
		}
		found = append(found, p)
	}
	if n := len(e.Prepared); n > 0 {
		committed := len(lists.Where(e.Prepared, func(p innodb.Prepared) bool { return p.Committed }))
		if e.Exact {
			found = append(found, check.New("LWG028", m.Name(), m.At(e.Prepared[0].At, fmt.Sprintf("%s prepared", prose.Seqno(e.Prepared[0].Seqno))),
				"InnoDB has %s. A start commits %d that are in the binary log and rolls back %d; the position is then %s. "+
					"Without log_bin in the option file the server stops and suggests --tc-heuristic-recover. Do not use that option: "+
					"it commits or rolls back all of them, which is wrong for some.",
				prose.Count(n, "prepared transaction"), committed, n-committed, m.Reach()))
		}
	}
	if e.Mended > 0 {
		found = append(found, check.New("LWG029", m.Name(), m.Whole(m.Layout.SystemFile("ibdata1"), "doublewrite buffer"),
			"%s that the position depends on %s torn in the crash. The doublewrite buffer has intact copies, which the server restores at startup.",
			prose.Count(e.Mended, "page"), prose.Verb(e.Mended, "was", "were")))
	}
	if e.Broken {
		found = append(found, check.New("LWG048", m.Name(), state.DamageEvidence(m, e.Damage),
			"Pages that store the position are damaged, and neither the doublewrite buffer nor the redo log can restore them.").
			With(check.Demoted).LossUnknown("the pages of "+m.Name()+" that store the position are damaged"))
	}
	return found
}

func boundSources(m *state.Model) string {
	var parts []string
	if m.Span.Known {
		parts = append(parts, "The lower bound comes from "+origin(m.Span.Because)+".")
	} else {
		parts = append(parts, "No lower bound is known.")
	}
	if !m.Span.Ceiling.IsProven() {
		parts = append(parts, "The end of its gcache is no upper bound: a power cut shortens it.")
	}
	return strings.Join(parts, " ")
}
