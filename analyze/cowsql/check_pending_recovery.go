package cowsql

import (
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// replacesDatabase is why an archive of an earlier recovery is set aside.
const replacesDatabase = "the daemon would unpack it in the place of the database"

// checkPendingRecovery reports the files of an earlier recovery that the next start applies.
func checkPendingRecovery(_ *parting, m *member) (found check.Problems) {
	for _, p := range m.Layout.Patches {
		text := fmt.Sprintf("%s %s to be run at the next start: a repair was prepared and the daemon has not started since.",
			prose.Count(p.Statements, "statement"), prose.Verb(p.Statements, "waits", "wait"))
		if len(p.Addresses) > 0 {
			text += " It gives members the addresses " + prose.Join(p.Addresses) + "."
		}
		found = append(found, check.New("LWC057", m.name(), m.place(parse.Span{File: p.File}, ""), "%s", text))
	}
	return append(found, lists.Map(m.Layout.Tarballs, m.recoveryArchive)...)
}

func (m *member) recoveryArchive(t hostlayout.Tarball) check.Problem {
	text := "How far it goes is not known. The plan moves it away."
	switch archived := position(analyze.Position{Term: t.Term, Index: t.Index}); {
	case t.Index > 0 && m.outgrew(t):
		text = fmt.Sprintf(
			"It ends at %s, the directory at %s: everything in between would be lost. The plan moves it away.", archived, position(m.Node.Position))
	case t.Index > 0:
		text = fmt.Sprintf("It goes up to %s and holds no less than the directory (%s), so the plan leaves it there.", archived, position(m.Node.Position))
	}
	p := check.New("LWC058", m.name(), m.place(parse.Span{File: t.File}, ""),
		"At its next start the daemon deletes this node's database and unpacks the archive in its place. %s", text)
	if m.outgrew(t) {
		return p.FixedBy(m.setAsideFile(t.File, replacesDatabase))
	}
	return p.Harmless("the archive holds no less than the directory, so the daemon may unpack it")
}

// outgrew reports whether the member's directory goes on after the end of an
// archive, or nobody can tell how far that goes.
func (m *model) outgrew(t hostlayout.Tarball) bool {
	end := m.Node.Position
	return cmp.Or(cmp.Compare(end.Term, t.Term), cmp.Compare(end.Index, t.Index)) > 0
}
