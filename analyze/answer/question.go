package answer

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// AskWhetherBackup replaces the answer for an archive that may be an earlier state of its server. analysis is the command line of this run.
// Steps for the last state would not unpack it, and a bootstrap of an earlier one forks the history of its cluster.
func AskWhetherBackup(a *analyze.Answer, archive, analysis string) {
	askWhetherBackup(a, archive, analysis, analysis)
}

// AskWhetherBundleIsOfBackup is AskWhetherBackup for a bundle of the archive. A restore needs the archive itself.
func AskWhetherBundleIsOfBackup(a *analyze.Answer, archive string, given recovery.Request) {
	given.InputFlags = "" // a --backup among them could not be applied to the bundle
	askWhetherBackup(a, archive, given.Line("analyze"), given.WithPaths([]string{archive}).Line("analyze"))
}

func askWhetherBackup(a *analyze.Answer, archive, analysis, analysisOfArchive string) {
	restore := analyze.Command{Run: analysisOfArchive + " --backup", Why: "if it is a backup, and you want to restore it, run"}
	if a.Kind == analyze.Wait {
		a.Then = append(a.Then, restore)
		return
	}

	question := "Is " + recovery.Printable(path.Base(archive)) + " a backup, or the last state of its server?"
	const state = "The files do not show what was written after it."
	*a = analyze.Answer{
		Kind: analyze.Wait, WaitsFor: []string{}, Then: []analyze.Command{},
		Headline: question + " " + state,
		Parts:    analyze.AnswerParts{State: []string{question + " " + state}},
		Loses:    unstated("data loss is unknown: the archive may be an earlier state"),
		Now:      []analyze.Command{restore, {Run: analysis + " --backup=false", Why: "if the server has not run since the archive was made, run"}},
		Never:    []analyze.Command{{Why: "unpack a backup and start it by hand: it would continue the old history from an earlier point"}},
	}
}

// OfferComparison adds the command that completes the check of a recovery. planLine is the command plan with its quoted inputs.
func OfferComparison(c *analyze.Cluster, planLine string, knowsHosts bool) {
	if !c.Incident.Recovery.NeedsRows {
		return
	}

	run := planLine + " --compare -o compare.sh"
	if knowsHosts { // otherwise plan says where the script runs
		run += " && sh compare.sh"
	}
	c.Answer.Now = append(c.Answer.Now, analyze.Command{Run: run, Why: "compare the rows of the running members, then collect and analyze again"})
}
