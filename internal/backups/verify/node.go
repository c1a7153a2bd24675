package verify

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	cowsqlstate "github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// A Node is the verdict on one directory.
type Node struct {
	Name         string              `json:"name"`
	Path         string              `json:"path"`
	System       string              `json:"system" redact:"keep"`
	Product      string              `json:"product" redact:"keep"`
	Restorable   bool                `json:"restorable"`
	Verdict      string              `json:"verdict" redact:"keep"` // good, passed, bad, unchecked
	Position     string              `json:"position"`
	How          prose.Text          `json:"how"` // how to restore it, or why that is not possible
	Problems     []Problem           `json:"problems"`
	Checked      []analyze.FileCheck `json:"checked"`              // none with --deep=false
	Caveats      []string            `json:"caveats,omitempty"`    // what the verdict does not cover
	Details      []string            `json:"details,omitempty"`    // how it was made; the same holds for every run of its job
	IsSealed     bool                `json:"encrypted,omitempty"`  // only its age and size can be seen
	IsIncomplete bool                `json:"incomplete,omitempty"` // its files are intact, but it lacks data
	Live         bool                `json:"-"`                    // the server was not shut down

	Basis analyze.Basis `json:"basis,omitempty"` // the premises of the verdict

	RollForward *RollForward `json:"roll_forward,omitempty"`

	isBackup bool // it was analyzed beside other nodes
	isOfTab  bool // it is a directory of --tab or --dir
}

// A Problem is a finding that prevents a complete restore.
type Problem struct {
	ID     string     `json:"id" redact:"keep"`
	Detail prose.Text `json:"detail"`
}

// tooNew is the finding about files of a later release.
const tooNew = "LWX005"

// directoryPremises are those that assessDirectory settles.
var directoryPremises = []analyze.PremiseID{fileIsReadable, serverStarts, analyze.DataPresent}

// An Origin is the input that a directory was read from.
type Origin interface {
	Defect() *pathlist.Defect
	DescribeLink() string
	Clutter(dir string) []string
}

func (a *assessment) describe(c *analyze.Cluster, n *analyze.Node) {
	a.node = Node{
		Name: n.Name, Path: n.Path, System: n.System, Product: n.Product, Position: phrase.Position(c, n),
		Checked: n.Checked, Caveats: caveats(n), Live: n.Live, Problems: a.node.Problems,
	}
	a.notePlaceInCluster(c, n)
}

// assessDirectory settles the premises that every data directory needs, whatever made it, and reports whether they hold.
func (a *assessment) assessDirectory(c *analyze.Cluster, n *analyze.Node, origin Origin) bool {
	a.describe(c, n)
	if found := origin.Clutter(n.Dir); len(found) > 0 {
		a.node.Caveats = append(a.node.Caveats, "files of a desktop, such as "+path.Base(found[0])+", were ignored; do not restore them")
	}
	first := len(a.premises)
	how, starts := restores(c, n)
	a.node.How = how
	a.damagedFiles = unrepairedFiles(n)
	problems := errorFindings(c, n)
	switch {
	case origin.Defect() != nil:
		a.addDefect(fileIsReadable, origin.Defect(), path.Base(n.Path))
	case c.Unread != nil && !starts: // there are no plans then
		a.leaveOpen(fileIsReadable, c.Unread.Summary+prose.If(c.Unread.Denied, " Run with sudo"))
	case slices.ContainsFunc(problems, func(p Problem) bool { return p.ID == tooNew }):
		a.assessNewer(c, n, starts)
	default:
		data := dataPremise(c, n)
		data.Text += prose.If(n.Model == nil, "%s", origin.DescribeLink())
		a.assessStart(n, data, starts, len(problems) > 0)
	}
	holds := analyze.Basis(a.premises[first:]).Holds()
	if !holds {
		a.node.Problems = append(a.node.Problems, problems...)
	}
	if !holds && len(problems) > 0 {
		a.fault = strings.TrimSuffix(prose.FirstSentence(problems[0].Detail), ".")
	}
	return holds
}

// assessNewer is for a directory with files of a newer format. It is never good, but the other files can prove it bad.
func (a *assessment) assessNewer(c *analyze.Cluster, n *analyze.Node, starts bool) {
	// The analysis has withdrawn the findings that rest on the newer files.
	isDamage := func(f analyze.Finding) bool {
		mayBeHarmless := f.IsOfLog || f.Impact.Editable || f.Impact.Harmless != ""
		return f.Node == n.Name && f.Severity == analyze.Error && f.ID != tooNew && !mayBeHarmless
	}
	hasBadFiles := n.DespiteNewer >= analyze.StepsRemain && (n.Gaps || hasUnrepairedPages(n))
	if !starts && (hasBadFiles || slices.ContainsFunc(c.Findings, isDamage)) {
		a.contradict(serverStarts, "files are missing or damaged")
		return
	}
	a.leaveOpen(fileIsReadable, "cannot be checked: its files are from a newer release than lastwrite knows; upgrade lastwrite")
}

func (a *assessment) assessStart(n *analyze.Node, data analyze.Premise, starts, hasErrors bool) {
	hold := func(id analyze.PremiseID, text string) {
		p := id.Of("").Shown(text, data.Evidence)
		if data.Standing { // a role without data has no files to cite
			p = id.Of("").Standing(text)
		}
		a.premises = append(a.premises, p)
	}
	a.premises = append(a.premises, data)
	hasFault := hasErrors || n.Gaps || hasUnrepairedPages(n) || objectStore(n) != nil
	switch {
	case !data.Holds() && (n.Model == nil || !hasFault): // the forecast adds nothing
	case !starts && n.Start.Outcome == analyze.Unknown && !hasFault:
		a.leaveOpen(serverStarts, a.node.How+"; test it with a restore")
	case !starts && isUntestedRefusal(n):
		a.leaveOpen(serverStarts, n.Release.String()+" is newer than this lastwrite knows; test it with a restore. By the rules of older releases it "+a.node.How)
	case !starts:
		a.contradict(serverStarts, a.node.How)
	case data.Holds():
		hold(fileIsReadable, "every file that was needed could be read")
		hold(serverStarts, "the forecast of its start finds no lasting obstacle")
	}
}

// isUntestedRefusal reports whether only a forecast speaks against a directory of a newer release, which may have other rules.
// Missing files and damaged pages are faults in every release.
func isUntestedRefusal(n *analyze.Node) bool {
	failsToStart := slices.Contains([]analyze.Outcome{analyze.Refuses, analyze.Crashes, analyze.Hangs}, n.Start.Outcome)
	return n.Release.IsUntested() && failsToStart && !n.Gaps && !hasUnrepairedPages(n)
}

// dataPremise says whether a directory has its data. One whose role has none needs a peer that does.
func dataPremise(c *analyze.Cluster, n *analyze.Node) analyze.Premise {
	p := n.DataPremise()
	p.Subject = ""
	hasData := func(peer *analyze.Node) bool { return peer.DataPremise().Support == analyze.Shown }
	if p.Support == analyze.Assumed && !slices.ContainsFunc(c.Nodes, hasData) {
		return analyze.DataPresent.Of("").Contradicted("neither it nor a provided peer has the database: "+p.Text, p.Evidence...)
	}
	return p
}

// restores decides whether a directory can be restored with all its data: it
// starts as it is, a plan needs at most an edit, or it joins another provided
// node that can be restored.
func restores(c *analyze.Cluster, n *analyze.Node) (how string, ok bool) {
	how, ok = restoresAlone(c, n)
	if isArbitrator(n) {
		how, ok = "an arbitrator: it holds no data", true
	} else if store := objectStore(n); store != nil {
		how, ok = rebuildsDataNode(store)
	} else if !ok && (n.Start.Joins || joinsAfterEdits(c, n)) && hasRestorableNode(c) {
		how, ok = "joins the cluster once another node is running", !hasLastingError(c, n)
		how += prose.If(ok && len(errorFindings(c, n)) > 0, ", after the steps that analyze prints")
	}
	if reason := unknownLoss(c, n); ok && reason != "" {
		how, ok = "data may be missing: "+reason, false
	}
	if hasUnrepairedPages(n) {
		how, ok = "tables are damaged", false
	}
	if view, isRaft := cowsqlstate.ViewOf(n); isRaft && view.IsMalformed() && (ok || n.Start.Outcome == analyze.Clean) {
		how, ok = "its database is malformed", false
	}
	if ok && n.Gaps { // a plan that works without the files does not prove that the copy is good
		how, ok = "files are missing; "+how, false
	}
	if ok && n.Position.Bound == analyze.AtLeast {
		how += " (the position is a lower bound)"
	}
	return how, ok
}

// joinsAfterEdits reports whether edits remove all that keeps a node from joining. Only the
// Galera analysis reports every refusal as an error of the node.
func joinsAfterEdits(c *analyze.Cluster, n *analyze.Node) bool {
	isRefused := n.System == "galera" && n.Start.Outcome != analyze.Unknown
	return isRefused && len(errorFindings(c, n)) > 0 && !hasLastingError(c, n)
}

// hasLastingError reports whether a node has an error that would also keep it from being restored alone.
func hasLastingError(c *analyze.Cluster, n *analyze.Node) bool {
	return slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool {
		return f.Node == n.Name && f.Severity == analyze.Error && !f.Impact.Editable
	})
}

func hasRestorableNode(c *analyze.Cluster) bool {
	return slices.ContainsFunc(c.Nodes, func(peer *analyze.Node) bool {
		_, ok := restoresAlone(c, peer)
		return ok
	})
}

// unknownLoss returns why an error of the node leaves its data in doubt, "" if none does.
func unknownLoss(c *analyze.Cluster, n *analyze.Node) string {
	return lists.First(c.Findings, func(f analyze.Finding) bool {
		return f.Node == n.Name && f.Severity == analyze.Error && f.Impact.LossUnknown != ""
	}).Impact.LossUnknown
}

// hasUnrepairedPages reports whether the deep check found damage that crash recovery does not repair.
func hasUnrepairedPages(n *analyze.Node) bool { return len(unrepairedFiles(n)) > 0 }

func unrepairedFiles(n *analyze.Node) (files []string) {
	for _, f := range n.Checked {
		if f.Mended < max(f.Damaged, 1) && slices.ContainsFunc(n.Damage, func(d parse.Damage) bool { return d.File == f.File }) {
			files = append(files, f.File)
		}
	}
	return files
}

func errorFindings(c *analyze.Cluster, n *analyze.Node) (out []Problem) {
	for _, f := range c.Findings {
		if f.Node == n.Name && (f.Severity == analyze.Error || f.ID == tooNew) {
			out = append(out, Problem{f.ID, f.Detail})
		}
	}
	return out
}

// restoresAlone reports whether a directory can be restored without another node.
func restoresAlone(c *analyze.Cluster, n *analyze.Node) (how string, ok bool) {
	const startsIntact = "starts with all its data"
	intact := n.Start.Outcome == analyze.Clean && len(errorFindings(c, n)) == 0
	if intact && len(c.Nodes) > 1 {
		return startsIntact, true
	}
	for i := range c.Plans {
		p := &c.Plans[i]
		needsAtMostEdit := n.Start.Outcome == analyze.Clean || p.Kind == analyze.Begin || p.Kind == analyze.Edit
		if p.Base == n.Name && !losesDataOf(c, p, n) && needsAtMostEdit {
			if p.Restore != nil { // analyze has the steps
				return "can be restored", true
			}

			// The plan keeps this directory, but may discard newer ones. Only analyze weighs that, so its title must not appear here.
			return "can be restored; run analyze before any start", true
		}
	}
	if intact {
		return startsIntact, true
	}
	if n.Start.Outcome == analyze.Unknown && n.Rows.AreDamaged {
		return "files of the database are missing or damaged", false
	}
	how = map[analyze.Outcome]string{
		analyze.Clean:    prose.Either(len(c.Nodes) > 1, "starts, but not with all its data or not on its own", "cannot be restored as it is"),
		analyze.Discards: "starts, but silently drops data",
		analyze.Refuses:  "does not start", analyze.Crashes: "crashes", analyze.Hangs: "hangs", analyze.Unknown: "may or may not start",
	}[n.Start.Outcome]
	return how + prose.If(n.Start.Error != "", ": %s", n.Start.Error), false
}

// losesDataOf reports whether a plan discards data that the directory holds.
func losesDataOf(c *analyze.Cluster, p *analyze.Plan, n *analyze.Node) bool {
	refuses := n.Start.Outcome == analyze.Refuses
	if refuses && slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.Node == n.Name && f.Impact.LossUnknown != "" }) {
		return true
	}
	return slices.ContainsFunc(p.Loses, func(l analyze.Loss) bool {
		here := (l.Node == n.Name || l.Node == "") && !l.Unapplied
		return here && (!l.Unknown || refuses)
	})
}
