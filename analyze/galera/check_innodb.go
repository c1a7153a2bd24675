package galera

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// checkInnoDBRefusal reports files that InnoDB refuses to open.
func checkInnoDBRefusal(_ *comparison, m *model) (found check.Problems) {
	e := m.Engine
	if e.Refusal == "" {
		return nil
	}
	text := fmt.Sprintf("The server ends with %q, in position recovery, in a bootstrap and when it joins.", e.Refusal)
	switch {
	case m.Condition.usable() && m.Span.Known:
		text += fmt.Sprintf(" Its data still reaches %s, as far as the files tell.", m.reach())
	case m.Condition.usable() && m.Span.Bounded:
		text += fmt.Sprintf(" Its data ends at %s at the latest, as far as the files tell.", prose.Seqno(m.Span.Upper))
	}
	if len(e.Absent) > 0 {
		text += fmt.Sprintf(" %s %s missing: look for %s on the host, on another disk, and where this copy was made from. Let no server start before: it may make new and empty ones.", fileList(e.Absent), prose.Verb(len(e.Absent), "is", "are"), prose.Verb(len(e.Absent), "it", "them"))
	}
	if short := lists.First(e.Damage, func(d parse.Damage) bool { return d.Kind == parse.Truncated && d.Field == "file" }); short.File != "" && len(e.Absent) == 0 {
		text += fmt.Sprintf(" %s was cut short, or files after it are missing that innodb_data_file_path names, such as ibdata2.", short.File)
	}
	if e.Resized {
		text += " It says the same of a whole file if innodb_data_file_path is not what it was: look at the option file first."
	}
	evidence := damageEvidence(m, e.Damage)
	if len(evidence) == 0 { // a bundle of an older release does not tell the file: InnoDB opens this one first
		evidence = m.whole(cmp.Or(e.Refused, m.Layout.system("ibdata1")), e.Refusal)
	}
	effects := check.NeedsResync
	if !e.NeedsTables { // else it starts once the table files are back
		effects |= check.BlocksStart
	}
	found = append(found, check.New("LWG025", m.name(), evidence, "%s", text).
		With(effects).Refuses(e.Refusal))
	return found
}

// checkPosition reports what makes the position a bound, and what crash recovery does to it.
func checkPosition(_ *comparison, m *model) (found check.Problems) {
	e := m.Engine
	if m.Condition.usable() && !m.Span.Exact() && !m.positionMayLag() {
		why := lists.Map(e.Doubts, func(d doubt) string { return d.Text })
		evidence := m.positionEvidence()
		if len(e.Doubts) > 0 && e.Doubts[0].At.File != "" {
			evidence = append(m.at(e.Doubts[0].At, e.Doubts[0].Text), evidence...)
		}
		text := ""
		if m.archive() != "" {
			text = " Its redo log is archived (innodb_log_archive), a format that this version of lastwrite does not read. Nothing is damaged: its server reads it."
		}
		found = append(found, check.New("LWG027", m.name(), evidence,
			"The position is %s. The server's own recovery cannot be followed here: %s. %s%s",
			m.reach(), cmp.Or(strings.Join(why, ", "), "no reason known"), m.boundSources(), text))
	}
	if n := len(e.Prepared); n > 0 {
		committed := len(lists.Where(e.Prepared, func(p innodb.Prepared) bool { return p.Committed }))
		if e.Exact {
			found = append(found, check.New("LWG028", m.name(), m.at(e.Prepared[0].At, fmt.Sprintf("%s prepared", prose.Seqno(e.Prepared[0].Seqno))),
				"InnoDB holds %s. A start commits %d, which the binary log contains, and rolls back %d; the position is then %s. "+
					"It needs that log: without log_bin in the option file the server stops and suggests --tc-heuristic-recover. "+
					"Don't use that: it treats all of them alike, which is wrong for some.",
				prose.Count(n, "prepared transaction"), committed, n-committed, m.reach()))
		}
	}
	if e.Mended > 0 {
		found = append(found, check.New("LWG029", m.name(), m.whole(m.Layout.system("ibdata1"), "doublewrite area"),
			"%s that the position depends on %s half written when the server died. "+
				"The doublewrite area holds whole copies, which a start puts back.",
			prose.Count(e.Mended, "page"), prose.Verb(e.Mended, "was", "were")))
	}
	if e.Broken {
		found = append(found, check.New("LWG048", m.name(), damageEvidence(m, e.Damage),
			"Pages that hold the position are damaged, and neither the doublewrite area nor the redo log can restore them.").
			With(check.Demoted).LossUnknown("pages of "+m.name()+" that hold the position are damaged"))
	}
	return found
}

func (m *model) boundSources() string {
	var parts []string
	if m.Span.Known {
		parts = append(parts, "The lower bound comes from "+origin(m.Span.Because)+".")
	} else {
		parts = append(parts, "No lower bound is known.")
	}
	if m.Span.Bounded {
		parts = append(parts, "The upper bound is the newest write set that the node received.")
	}
	return strings.Join(parts, " ")
}
