package command

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A loadPage is the answer of restore for every dump that a running server has to load. A section for each source follows it.
type loadPage struct {
	headline string
	loss     string
	first    string
	do       []string
	next     string
	command  string
}

const (
	keepEventsOff = "Keep event_scheduler OFF until you have checked the data. Otherwise the events run as soon as they are loaded."
	stopsAtTables = "The load stops at a table that exists, so drop or rename those first:"
)

func restorable(databases int) string {
	return prose.Count(databases, "database") + " can be restored."
}

// unknownLossAfter is the loss of every load.
func unknownLossAfter(hasLogs bool) string {
	return "The files do not show how much was written after " + prose.Either(hasLogs, "the point", "each dump") + "."
}

// lossAfter counts the transactions that the logs have after the point.
func lossAfter(hasLogs bool, leftOut uint64) string {
	if leftOut == 0 {
		return unknownLossAfter(hasLogs)
	}
	return "The load leaves out " + prose.Count(leftOut, "logged transaction") + " after the point, and anything that was written after the logs."
}

func printBoundary(env invocation.Env, boundary analyze.BackupSet) {
	printRow(env, "last in", boundary.LastIn)
	printRow(env, "left out", boundary.LeftOut)
}

func clientOf(dump *backups.Backup) string {
	return prose.Either(strings.Contains(dump.Server, "MariaDB"), "mariadb", "mysql")
}

func (p loadPage) print(env invocation.Env) {
	printAfter(env, "", p.headline)
	printAfter(env, "  Loss   ", p.loss)
	printAfter(env, "  First  ", p.first)
	printAfter(env, "  Do     ", p.do...)
	printAfter(env, "  Next   ", p.next)
	if p.command != "" {
		fmt.Fprintln(env.Stdout, escape.Text(p.command))
	}
}

func printSection(env invocation.Env, name string) {
	fmt.Fprintln(env.Stdout)
	printAfter(env, "", name)
}

func printRow(env invocation.Env, label string, texts ...string) {
	printAfter(env, fmt.Sprintf("  %-9s", label), texts...)
}

// printAfter leaves out empty texts.
func printAfter(env invocation.Env, prefix string, texts ...string) {
	for _, text := range texts {
		if text != "" {
			invocation.PrintFolded(env, prefix, escape.Text(text))
		}
	}
}
