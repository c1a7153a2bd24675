package command

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// underVerdict indents the lines that belong to the one before.
const underVerdict = "      "

// printFolded prints a text that may have names from the evidence. On a terminal, its lines end between words.
func printFolded(env invocation.Env, w io.Writer, label, text string) {
	fmt.Fprint(w, invocation.FoldedFor(env, label, escape.Text(text)))
}

func verdictWord(verdict string) string {
	return cmp.Or(map[string]string{report.BackupGood: "good", report.BackupPassed: "pass", report.BackupBad: "BAD "}[verdict], "not checked")
}

// printNode prints the verdict on a directory that is no backup, and what is wrong with it.
func (o *verifyOptions) printNode(env invocation.Env, w io.Writer, n verify.Node) {
	printFolded(env, w, fmt.Sprintf("%s  %s  %s  ", verdictWord(n.Verdict), escape.Text(n.Name), escape.Text(n.Position)), n.How)
	printProblems(env, w, n, true)
	printDamagedFiles(env, w, n.Checked)
	printRollForward(env, w, n.RollForward)
	o.printBasis(env, w, n.Basis)
}

// printProblems prints the findings of a node. The first sentence of each names the fault; the others are about its server and its peers.
func printProblems(env invocation.Env, w io.Writer, n verify.Node, isInFull bool) {
	for _, p := range n.Problems {
		if isRepeated := p.Detail == prose.Sentence(n.How)+"."; !isRepeated {
			printFolded(env, w, underVerdict+p.ID+"  ", prose.Either(isInFull, p.Detail, prose.FirstSentence(p.Detail)))
		}
	}
}

func printDamagedFiles(env invocation.Env, w io.Writer, checked []analyze.FileCheck) {
	for _, f := range lists.Where(checked, func(f analyze.FileCheck) bool { return f.Damaged > 0 }) {
		mended := prose.If(f.Mended > 0, "; %d of them are repaired at startup", f.Mended)
		printFolded(env, w, underVerdict, fmt.Sprintf("%s: %d of %s damaged%s", f.File, f.Damaged, prose.Count(f.Pages, "page"), mended))
	}
}

func printRollForward(env invocation.Env, w io.Writer, r *verify.RollForward) {
	if r != nil {
		printFolded(env, w, underVerdict, r.Text)
		fmt.Fprint(w, prose.If(r.Extract != "", "%s\n", escape.Text(r.Extract)))
	}
}

// printBasis prints the premises of a verdict with -v.
func (o *verifyOptions) printBasis(env invocation.Env, w io.Writer, basis analyze.Basis) {
	if !o.Verbose {
		return
	}
	for _, p := range basis {
		files := lists.Map(p.Evidence, func(e analyze.Evidence) string { return e.File })
		printFolded(env, w, fmt.Sprintf("%s%-12s  ", underVerdict, p.Support), p.Text+prose.If(len(files) > 0, " [%s]", strings.Join(files, ", ")))
	}
}
