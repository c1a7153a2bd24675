package checks

import (
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// ReplacesDatabase is why an archive of an earlier recovery is set aside.
const ReplacesDatabase = "otherwise the daemon would replace the database with it"

// checkPendingRecovery reports the files of an earlier recovery that the next start applies.
func checkPendingRecovery(_ *state.Parting, m *state.Member) (found check.Problems) {
	for _, p := range m.Layout.Patches {
		text := fmt.Sprintf("%s %s to be run at the next start: a repair was prepared, and the daemon has not started since.",
			prose.Count(p.Statements, "statement"), prose.Verb(p.Statements, "is waiting", "are waiting"))
		if len(p.Addresses) > 0 {
			text += " It sets the member addresses " + prose.Join(p.Addresses) + "."
		}
		found = append(found, check.New("LWC057", m.Name(), m.Place(parse.Span{File: p.File}, ""), "%s", text))
	}
	return append(found, lists.Map(m.Layout.Tarballs, func(t hostlayout.Tarball) check.Problem { return recoveryArchive(m, t) })...)
}

func recoveryArchive(m *state.Member, t hostlayout.Tarball) check.Problem {
	text := "Its position is unknown. The plan renames it."
	switch archived := state.Position(analyze.Position{Term: t.Term, Index: t.Index}); {
	case t.Index > 0 && outgrew(m.Model, t):
		text = fmt.Sprintf(
			"The archive ends at %s and the directory at %s, so everything in between would be lost. "+
				"The plan renames the archive.", archived, state.Position(m.Node.Position))
	case t.Index > 0:
		text = fmt.Sprintf("The archive ends at %s and is not behind the directory (%s), so the plan keeps it.", archived, state.Position(m.Node.Position))
	}
	p := check.New("LWC058", m.Name(), m.Place(parse.Span{File: t.File}, ""),
		"At its next start the daemon replaces this node's database with the archive. %s", text)
	if outgrew(m.Model, t) {
		return p.FixedBy(setAsideFile(m, t.File, ReplacesDatabase))
	}
	return p.Harmless("the archive is not behind the directory, so the daemon may unpack it")
}

// outgrew reports whether the member's directory goes on after the end of an
// archive, or nobody can tell how far that goes.
func outgrew(m *state.Model, t hostlayout.Tarball) bool {
	end := m.Node.Position
	return cmp.Or(cmp.Compare(end.Term, t.Term), cmp.Compare(end.Index, t.Index)) > 0
}
