package verify

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/report"
)

// The premises of "good", in the order in which a reader needs them. All but the first and the last two are for backup tools.
const (
	fileIsReadable analyze.PremiseID = "backup-readable"
	runFinished    analyze.PremiseID = "backup-finished"
	recordAgrees   analyze.PremiseID = "backup-agrees-with-record"
	parentIsGood   analyze.PremiseID = "backup-parent-good"
	canBePrepared  analyze.PremiseID = "backup-prepares"
	serverStarts   analyze.PremiseID = "backup-starts"
	pagesAreIntact analyze.PremiseID = "backup-pages-intact"
)

// An assessment collects the premises of one verdict, on a backup or on any other data directory.
type assessment struct {
	node       Node
	premises   []analyze.Premise
	isOfBackup bool // and not of the current data of a server

	damagedFiles []string // with pages that crash recovery does not repair
	fault        string   // a clause from the first finding that prevents a restore
}

func (a *assessment) evidence(files ...string) (all []analyze.Evidence) {
	for _, file := range lists.Where(files, func(file string) bool { return file != "" }) {
		all = append(all, analyze.Evidence{Node: a.node.Name, Span: parse.Span{File: file}})
	}
	return all
}

func (a *assessment) show(id analyze.PremiseID, text string, files ...string) {
	a.premises = append(a.premises, id.Of("").Shown(text, a.evidence(files...)))
}

func (a *assessment) contradict(id analyze.PremiseID, text string, files ...string) {
	a.premises = append(a.premises, id.Of("").Contradicted(text, a.evidence(files...)...))
}

func (a *assessment) leaveOpen(id analyze.PremiseID, reason string) {
	a.premises = append(a.premises, id.Of("").Unknown(reason))
}

// addDefect contradicts a premise, unless the defect is a limit of this program or machine.
func (a *assessment) addDefect(id analyze.PremiseID, defect *pathlist.Defect, file string) {
	if defect.IsLimit {
		a.leaveOpen(id, defect.Text)
	} else {
		a.contradict(id, defect.Text, file)
	}
}

// conclude returns the verdict. A required premise that nothing has settled makes it "not checked".
func (a *assessment) conclude(required ...analyze.PremiseID) Node {
	n := a.node
	n.Basis = analyze.NewBasis(lists.Map(required, func(id analyze.PremiseID) analyze.Claim { return id.Of("") }), a.premises)
	n.Verdict = backups.OutcomeOf(n.Basis)
	n.Restorable = n.Verdict == report.BackupGood
	reasons := slices.Concat(n.Basis.Texts(analyze.Contradicted), analyze.Basis(a.premises).Texts(analyze.Unsupported), n.Basis.Texts(analyze.Unsupported))
	if len(reasons) > 0 {
		n.How = reasons[0]
	}
	return n
}
