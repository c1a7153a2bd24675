// Package script writes a plan as one shell script for all hosts of a cluster:
// each of them recognises its own data directory, does its own steps, and can
// put everything back. The script is POSIX, and needs nothing of this program.
package script

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/secret"
	"github.com/lastwrite/lastwrite/report"
)

// HeadBytes is how much of the beginning of a file its digest is about: the
// pages that every start of a server writes.
const HeadBytes = analyze.FingerprintBytes

// A File of a data directory, by which a host knows it.
type File struct {
	Name   string // below the data directory, slash separated
	SHA256 string // of its first HeadBytes
}

// UnchangedByStop returns the files that stay the same when a server that hangs in startup is stopped.
// Galera rewrites the preamble of its cache when it closes it (gcache/src/gcache_rb_store.cpp close_preamble).
func UnchangedByStop(files []File) []File {
	return slices.DeleteFunc(slices.Clone(files), func(f File) bool { return f.Name == "galera.cache" })
}

// A Recovery is what a script is made from.
type Recovery struct {
	Tool    string
	Cluster *analyze.Cluster
	Plan    *analyze.Plan
	Files   func(analyze.Site) []File // nil for a directory that was not given
	Labels  report.Labels             // of pods: they are not reached by these names
	// Repaired is a compressed archive of what repair wrote for a node, nil if its
	// commands take nothing of that.
	Repaired map[string][]byte
	// SSH has the ssh targets of nodes. A script that has any runs the steps of all
	// hosts from the machine where it is started.
	SSH map[string]string

	// Bystanders are the members without steps. The script watches them, and removes their holds.
	Bystanders []analyze.Site
	Replan     Replan
	Lost       []string // the members that were declared lost
	// LostWarning says what must happen if a host that was declared lost returns, "" without one.
	LostWarning string
	// Incident is the summary for this plan, nil for that of the cluster.
	Incident *analyze.Incident
	// FallbackIncidents are those of the plan's fallbacks, by their bases.
	FallbackIncidents map[string]*analyze.Incident
	// Directory is where the relative paths of a backup start.
	Directory string
	// Problems are the errors and warnings about the inputs of the analysis.
	Problems []report.Note

	isFallback bool
}

// Replan is what a script prints when an assumption of its plan has failed.
type Replan struct {
	Collect   string // the command line of collect, without --out
	Source    string // the collection of this plan. Scripts from different ones do not share their notes
	Directory string // the new collection gets this name and a number
	Decisions string // the options of plan that the operator chose, for a shell

	IsOfThisHost bool // the plan was made on its only host, where no collection is needed
}

// ContentNotice warns of a script that has repaired files in it.
const ContentNotice = "This script contains database content (repaired files, with any secrets in them). Do not attach it to tickets."

// Write writes the script. There must be no reason against it: see recovery.NoScript.
func Write(w io.Writer, r *Recovery) error {
	sites := Sites(r.Plan)
	members := slices.Concat(sites, r.Bystanders)
	uses := engineFeatures(r.Cluster.System, members)
	engine := assemble(uses)
	engineNotice := describeEngine(engine, uses)

	var b bytes.Buffer
	b.WriteString("#!/bin/sh\n")
	if r.onlyCompares() {
		r.introduceComparison(&b)
	} else {
		r.introduction(&b, sites)
		listChanges(&b, r.withPlanFeatures(uses))
	}
	b.WriteString(engineNotice)
	b.WriteString("# shellcheck disable=SC2034 # not every family reads every setting\n" + selfCheck)

	keep := "/var/lib/lastwrite"
	if inPods(sites) { // whoever may use kubectl need not be root
		keep = `${XDG_STATE_HOME:-$HOME/.local/state}/lastwrite`
	}
	if uses["login"] { // enter_host completes it
		keep = loginKeep
	}
	fmt.Fprintf(&b, "\nid=%s\nkeep=%s\ntitle=%s\n", r.id(members), keep, recovery.Quote(r.title()))
	fmt.Fprintf(&b, "preset_targets=%s\n", recovery.Quote(r.targets(members)))
	b.WriteString(prose.If(uses["galera"], "%s", galeraDefaults))
	b.WriteString(prose.If(r.onlyCompares(), "only_compares=yes\n"))
	r.writePlans(&b, members)

	writeSettings(&b, "What the script prints when it ends.", r.closingSettings())
	if inPods(members) {
		fmt.Fprintf(&b, "context_advice=%s\n", recovery.Quote(r.contextAdvice()))
	}
	r.nodes(&b, members)
	fmt.Fprintf(&b, "all_nodes='%s'\n", numbersWhere(members, func(analyze.Site) bool { return true }))
	probes(&b, members)
	r.comparedTables(&b, members)

	b.WriteString("\n" + engine)

	out := bufio.NewWriter(w)
	_, _ = b.WriteTo(out) // Flush has the error
	r.repaired(out, sites)
	return out.Flush()
}

// galeraDefaults are the settings that only some plans of that family write.
const galeraDefaults = `
last_tables='' all_tables=no only_compares=no
restore_id='' restore_members='' last_marker='' marked=0 work='' backup_directory='' first_directory=''
`

// selfCheck stops a script that was damaged on its way to the host. Its first two lines
// have to work with CRLF line endings: the first then assigns the CR, and the comment of
// the second hides it.
const selfCheck = `line_end=
[ -z "$line_end" ] || { printf '%s\n' "Nothing was done: this file has Windows line endings (CRLF). Convert it:" "sed -i 's/\\r\$//' $0"; exit 3; } # CRLF
grep -qs '^main "' "$0" || { echo "Nothing was done: this script is truncated, or was piped into the shell. Copy the entire file, and run: sh FILE"; exit 3; }
`

// targets returns the preset ssh targets, one NODE=TARGET a line.
func (r *Recovery) targets(sites []analyze.Site) string {
	var lines []string
	for _, s := range sites {
		if target := r.SSH[s.Node]; target != "" {
			lines = append(lines, r.text(s.Node)+"="+target)
		}
	}
	return strings.Join(lines, "\n")
}

// answer returns the answer that belongs to the script's plan. The cluster's own answer
// is about its first plan, or asks for a decision that has been made since.
func (r *Recovery) answer() *analyze.Answer {
	c := *r.Cluster
	c.Plans, c.Verdict.Decided = []analyze.Plan{*r.Plan}, true
	a := answer.Answer(&c, nil, "", false)
	a.Loses = answer.LossesToAccept(&c, r.Plan)
	return &a
}

// incidentSummary returns the paragraph for the ticket, "" if there is none about this plan,
// and the Unix time at which the last node went down, 0 if that is not known.
func (r *Recovery) incidentSummary() (summary string, downSince int64) {
	x := r.incident()
	if x == nil {
		return "", 0
	}
	return r.text(x.Summary), max(0, x.DownSince.Unix())
}

// incident returns the incident of this plan, nil if there is none with a loss statement.
func (r *Recovery) incident() *analyze.Incident {
	x := r.Incident
	if x == nil && len(r.Cluster.Plans) > 0 && r.Cluster.Plans[0].ID == r.Plan.ID {
		x = r.Cluster.Incident
	}
	if x == nil || x.Loss == "" {
		return nil
	}
	return x
}

// repaired writes the archives after the last command, where no shell reads them.
func (r *Recovery) repaired(b io.Writer, sites []analyze.Site) {
	const width = 57 // bytes in a line of 76 characters
	for i, s := range sites {
		data := r.Repaired[s.Node]
		if data == nil {
			continue
		}
		fmt.Fprintf(b, "#repaired %d\n", i+1)
		for line := range slices.Chunk(data, width) {
			fmt.Fprintf(b, "#%s\n", base64.StdEncoding.EncodeToString(line))
		}
		fmt.Fprintf(b, "#end %d\n", i+1)
	}
}

// inPods reports whether one shell does the steps of all nodes.
func inPods(sites []analyze.Site) bool { return len(sites) > 0 && sites[0].Volume != nil }

func (r *Recovery) title() string { return r.text(phrase.Cluster(r.Cluster, false)) }

// text makes words safe to print, with the short names of the screen.
func (r *Recovery) text(words string) string { return escape.Text(r.Labels.In(words)) }

// Sites are the hosts of a plan, each once.
func Sites(p *analyze.Plan) []analyze.Site {
	var out []analyze.Site
	for _, c := range p.Commands {
		for _, s := range c.Work.Sites {
			if !sendsBackup(&c) && !slices.ContainsFunc(out, func(o analyze.Site) bool { return o.Node == s.Node }) {
				out = append(out, s)
			}
		}
	}
	return out
}

// introduction tells a reader what the script is for. It is a comment, so every
// text in it is one line.
func (r *Recovery) introduction(b *bytes.Buffer, sites []analyze.Site) {
	line := func(format string, args ...any) {
		b.WriteString(strings.TrimRight("# "+r.text(fmt.Sprintf(format, args...)), " ") + "\n")
	}
	line("%s", r.title())
	for _, row := range r.happened() {
		line("%s", row)
	}
	line("")
	if len(r.Problems) > 0 {
		line("About the inputs of this plan:")
		for _, n := range report.MergedNotes(r.Problems) {
			line("  %s: %s: %s", phrase.Severity(n.Severity), n.Path, secret.Redact(n.Text))
		}
		line("")
	}
	r.writeApproval(b, "")
	for _, command := range r.answer().Inspect {
		line("  %s %s", phrase.Invitation(command), command.Run)
	}
	line("")
	if len(r.Repaired) > 0 {
		line("%s", ContentNotice)
		line("")
	}
	nodes := prose.Join(lists.Map(sites, func(s analyze.Site) string { return s.Node }))
	switch {
	case inPods(sites):
		line("Run this file once, on a machine with kubectl. It runs the steps of %s:", nodes)
	case len(r.SSH) > 0:
		line("Run this file once, on a machine that reaches all members with ssh. With --local it runs only the steps of its own host:")
	case len(sites) > 0 && sites[0].RunsAsLogin:
		line("Copy this file to %s, and run it there as the user that runs the server:", nodes)
	default:
		line("Copy this file to %s, and run it there as root:", nodes)
	}
	line("")
	line("  sh recover.sh             show the plan, ask, and run the steps%s", prose.If(!inPods(sites) && len(r.SSH) == 0, " of that host"))
	line("  sh recover.sh --step      ask before each of them")
	line("  sh recover.sh --dry-run   only show them")
	if r.Plan.Restore != nil {
		line("  sh recover.sh undo        return to the old data; first stop any server that runs on the restored data")
		line("  sh recover.sh cleanup     delete the old data, once you have checked the restored data")
	} else {
		line("  sh recover.sh undo        restore the original files, unless a server has written since")
		line("  sh recover.sh cleanup     delete what this and earlier recoveries have kept, once the cluster is confirmed")
	}
	line("")
	if inPods(sites) {
		line("It stops the pods, then checks that the volumes are as analyzed.")
	} else if r.Plan.Restore != nil {
		line("It copies the backup from the machine that runs it, and keeps the old data.")
	} else {
		line("It identifies its host by the files in the data directory.")
	}
	line("Read this header, which has the plan. The commands follow it. Most of this file is")
	line("the code that runs them, which is the same for all plans. Generated by %s.", r.Tool)
}

// nodes writes the hosts, with the files by which they are recognised.
func (r *Recovery) nodes(b *bytes.Buffer, sites []analyze.Site) {
	if inPods(sites) {
		// The braces extend the directive to all functions.
		b.WriteString("\n# These run a command in a pod of its own, where a volume is mounted.\n" +
			"# shellcheck disable=SC2086,SC2046,SC2005,SC2016 # names have no spaces; echo trims the IDs; the pod's shell expands the rest\n" +
			"{\n" + sites[0].Volume.Helper + "\n}\n")
		b.WriteString("\n# The pods: number, name, data directory, the prefix that runs a command on its volume,\n" +
			"# the backup directory there, and the command that names the pod that uses it. Then the\n" +
			"# SHA-256 of the first 16 KiB of each analyzed file.\nnodes() {\n")
	} else {
		b.WriteString("\n# The hosts: number, name, data directory, and the SHA-256 of the first 16 KiB of each\n# analyzed file.\nnodes() {\n")
	}
	for i, s := range sites {
		files := r.Files(s)
		data := s.Data
		getsNewData := s.RunsAsLogin || r.Plan.Restore != nil
		if len(files) == 0 && s.Users == "" && s.Volume == nil && !getsNewData { // an arbitrator has none
			data = ""
		}
		fmt.Fprintf(b, "node %d %s %s", i+1, recovery.Quote(r.text(s.Node)), recovery.Quote(data))
		if v := s.Volume; v != nil {
			b.WriteString(" " + recovery.Words([]string{v.Within, v.Kept}) + " \\\n\t" + recovery.Quote(v.Server))
		} else if s.Users != "" {
			b.WriteString(" '' '' " + recovery.Quote(s.Users))
		}
		b.WriteString(" <<'END'\n")
		for _, f := range files {
			fmt.Fprintf(b, "%s %s\n", f.SHA256, f.Name)
		}
		b.WriteString("END\n")
	}
	b.WriteString("}\n")
}
