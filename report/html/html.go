// Package html renders a report as one page that needs nothing else: no
// network, no other file, and no script to be read. The script on it filters,
// folds and copies, and is the only one that the page's policy lets run.
package html

import (
	"bytes"
	"crypto/sha256"
	_ "embed" // template, style and script
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"reflect"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/internal/layout"
	"github.com/lastwrite/lastwrite/report/picture"
)

//go:embed page.tmpl
var page string

//go:embed style.css
var style string

//go:embed script.js
var script string

// Render writes d.
func Render(w io.Writer, d *report.Document) error {
	labels := report.LabelsOf(d)
	t, err := template.New("page").Funcs(words()).Funcs(template.FuncMap{
		"show":   func(s string) string { return escape.Text(labels.In(s)) },
		"legend": labels.Legend,
	}).Parse(page)
	if err != nil {
		return fmt.Errorf("the page's template: %w", err)
	}
	var b bytes.Buffer
	if err := t.Execute(&b, layout.WithBlocks(d)); err != nil {
		return fmt.Errorf("fill the page: %w", err)
	}
	_, err = w.Write(b.Bytes())
	return err
}

// words are what the template says about parts of a report. Their texts are as
// in the report: the template passes each through show, full or lines.
func words() template.FuncMap {
	return template.FuncMap{
		"fields": layout.Fields, "clusterNotes": answer.Notes, "evidence": layout.Evidence, "restoreRows": answer.RestoreRows,
		"identities": layout.Identities, "hasSteps": answer.HasSteps, "stepTable": layout.Steps, "typedSteps": answer.TypedSteps,
		"otherWays": answer.Shortcuts, "offers": answer.LongOffers,

		"policy": policy,
		"style":  func() template.CSS { return template.CSS(style) },
		"script": func() template.JS { return template.JS(script) },

		"full":  escape.Text, // with the names of nodes as they are
		"lines": lines,
		"class": func(s analyze.Severity) string { return escape.Text(string(s)) },
		"many":  func(n int, noun string) string { return prose.Count(n, noun) },
		"id":    func(prefix string, i int) string { return fmt.Sprintf("%s%d", prefix, i+1) },
		"head":  head,

		"cluster": phrase.Cluster, "objectLosses": phrase.AbridgedObjectLosses, "startEvidence": phrase.StartEvidence,
		"quotes": phrase.Quotes, "origin": phrase.Origin,
		"sideClass": nodeSideClass, "saveFirst": func() string { return phrase.SaveBeforeSteps },
		"notices": phrase.Notices, "shortcuts": phrase.Shortcuts,
		"walk": phrase.Sequence, "typed": phrase.Typed,
		"rules": phrase.Rules, "sentence": prose.Sentence, "names": phrase.Names,
		"ranked": report.Ranked, "clock": phrase.Clock,
		"showsNodes": phrase.ShowsNodes, "chart": chart, "axis": axis, "meaning": meaning, "characters": characters,
		"tally": phrase.Tally, "topics": phrase.Topics, "severity": phrase.Severity, "place": phrase.Place,
		"loss": phrase.Loss, "works": phrase.Steps, "steps": steps, "answered": phrase.IsAnswered,
		"basis": phrase.Basis, "basisTitle": func() string { return phrase.BasisTitle }, "premise": phrase.Premise,
		"balances": layout.Balances, "extracts": phrase.Extracts, "hasDigests": hasDigests,
		"server": phrase.Server, "start": phrase.Start, "because": phrase.Because, "outcome": phrase.Outcome,
		"changes": phrase.Changes, "others": phrase.Others, "facts": newFacts,

		"tool": (*report.Document).Maker, "notes": report.MergedNotes, "changed": (*report.Document).ChangedFiles, "total": total, "given": (*report.Input).Given,
		"comma": func(n int) string { return humanize.Comma(int64(n)) }, "size": func(n int64) string { return prose.Size(max(n, 0)) },
		"timeAxis": newTimeAxis, "backupTime": backupTime, "logTime": logTime,
		"custody": (*report.Custody).Paragraphs, "kept": report.CustodyInput.Kept,
	}
}

func hasDigests(inputs []report.Input) bool {
	return slices.ContainsFunc(inputs, func(in report.Input) bool { return in.ManifestSHA256 != "" })
}

// A part is the beginning of a list, and how many elements it lacks.
type part struct {
	Shown any
	More  int
}

// head returns the first n elements of a list. One more is shown rather than
// counted.
func head(list any, n int) part {
	v := reflect.ValueOf(list)
	if v.Len() <= n+1 {
		return part{list, 0}
	}
	return part{v.Slice(0, n).Interface(), v.Len() - n}
}

// total says how much was read.
func total(inputs []report.Input) string {
	files, size := 0, int64(0)
	for _, in := range inputs {
		files += in.Files
		size += max(in.Bytes, 0)
	}
	return prose.Count(files, "file") + ", " + prose.Size(size)
}

// steps says what a plan does to one node beside plain copies, and why.
func steps(p *analyze.Plan, node string) []string {
	var out []string
	for _, s := range p.Steps {
		if s.Node != node || s.Op == analyze.Copy {
			continue
		}
		step := string(s.Op) + " " + s.File
		if s.Op == analyze.LeaveOut {
			step = "omit " + prose.Either(s.File == ".", "the entire directory", s.File)
		}
		if from := head(s.From, 4); len(s.From) > 0 && s.Op != analyze.Write {
			step += " from " + strings.Join(from.Shown.([]string), ", ")
			if from.More > 0 {
				step += fmt.Sprintf(" and %d more", from.More)
			}
		}
		if s.Because != "" {
			step += ": " + s.Because
		}
		out = append(out, step)
	}
	return out
}

// chart returns the histories of a cluster, nil if there is nothing to draw.
func chart(c *analyze.Cluster) *picture.Chart {
	nodes := report.Ranked(c)
	if len(c.Plans) > 0 && !phrase.IsUndecided(&c.Answer) {
		nodes = picture.WithLosses(nodes, &c.Plans[0])
	}
	if chart, ok := picture.Draw(nodes, 1000); ok && phrase.ShowsNodes(c) {
		return &chart
	}
	return nil
}

// characters returns the same for those who cannot see it.
func characters(c *analyze.Cluster) []string {
	chart, _ := picture.Draw(report.Ranked(c), 64)
	return chart.Lines(20)
}

// axis is what the numbers of a chart count.
func axis(c *analyze.Cluster) string {
	if c.Units.Seqnos {
		return "seqno"
	}
	return "index"
}

// meaning says in words what a block of a chart stands for.
func meaning(c *analyze.Cluster, b *picture.Block) string {
	return b.Meaning + ", " + prose.Range(axis(c), b.First, b.Last)
}

// lines returns the lines of a command or of a server's message, each safe to
// show.
func lines(s string) string {
	parts := strings.Split(strings.TrimRight(s, "\r\n"), "\n")
	for i := range parts {
		parts[i] = escape.Text(strings.TrimRight(parts[i], "\r"))
	}
	return strings.Join(parts, "\n")
}

// policy lets the page load nothing, and run and apply only what is part of it.
func policy() string {
	digest := func(s string) string {
		sum := sha256.Sum256([]byte(s))
		return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	return "default-src 'none'; style-src " + digest(style) + "; script-src " + digest(script) + "; base-uri 'none'; form-action 'none'"
}
