package handback

import (
	"bufio"
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"

	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
)

//go:embed conflicts.html
var conflictPage string

const filterScript = `
const input = document.querySelector("input"), sections = [...document.querySelectorAll("section")];
input.oninput = () => {
  for (const s of sections) s.hidden = !s.textContent.toLowerCase().includes(input.value.toLowerCase());
  for (const d of document.querySelectorAll("details")) d.open = input.value != "";
  document.querySelector("output").value = sections.filter(s => !s.hidden).length + " of " + sections.length;
};
for (const b of document.querySelectorAll("button")) b.onclick = () => { input.value = b.value; input.oninput(); input.scrollIntoView(); };
`

// conflictFiles are the two forms of the conflict report.
type conflictFiles struct {
	text, html *bufio.Writer
	page       *template.Template
}

// writeConflicts writes the conflict report: the totals, the transactions, and then the heartbeats.
func (x *Extraction) writeConflicts(ctx context.Context, out *outputs) error {
	x.lost.progress = func(int64) {}
	kept, err := x.findKeptRows(ctx)
	if err != nil {
		return err
	}
	f := conflictFiles{page: template.Must(template.New("").Parse(conflictPage))}
	if f.text, err = out.create(ConflictFiles + ".txt"); err != nil {
		return err
	}
	if f.html, err = out.create(ConflictFiles + ".html"); err != nil {
		return err
	}
	entries := func(isNoise bool) error {
		return x.eachConflict(ctx, func(c *conflict, t *transaction) error {
			if c.isNoise != isNoise {
				return nil
			}
			e, err := x.conflictEntry(c, t, kept)
			if err != nil {
				return err
			}
			return f.entry(e)
		})
	}
	totals := x.fork.totals()
	title := fmt.Sprintf("%s of %s cannot be replayed on %s.", prose.Count(len(x.fork.conflicts), "transaction"), x.lost.node.Name, x.kept.node.Name)
	if err = f.head(title, totals); err == nil {
		err = entries(false)
	}
	if err == nil && totals[len(totals)-1].IsNoise {
		const heading = "Heartbeats and similar updates, which rarely need a review"
		f.text.WriteString("\n== " + heading + " ==\n")
		f.html.WriteString("<details><summary>" + heading + "</summary>\n")
		err = entries(true)
		f.html.WriteString("</details>\n")
	}
	f.html.WriteString("<script>" + filterScript + "</script></body></html>\n")
	return err
}

func (f *conflictFiles) head(title string, totals []Total) error {
	lines := []string{
		escape.Text(title),
		"Each row is followed by its latest version on the kept side, if that side changed it.",
		"Long values are shortened here; " + WithheldFiles + ".sql has them in full.",
	}
	for _, line := range lines {
		fmt.Fprintln(f.text, line)
	}
	fmt.Fprintln(f.text)
	for i := range totals {
		totals[i].Table = escape.Text(totals[i].Table)
		fmt.Fprintln(f.text, totals[i])
	}
	digest := sha256.Sum256([]byte(filterScript))
	return f.page.ExecuteTemplate(f.html, "head", map[string]any{"Lines": lines, "Totals": totals, "ScriptDigest": base64.StdEncoding.EncodeToString(digest[:])})
}

func (f *conflictFiles) entry(e *conflictEntry) error {
	fmt.Fprintf(f.text, "\n%s\nCause: %s\nIt %s.\n", e.Heading, e.Cause, e.Why)
	for _, pair := range e.Rows {
		if pair.Lost != nil {
			fmt.Fprintf(f.text, "  %s %s\n", e.LostNode, pair.Lost)
		}
		if pair.Kept != nil {
			fmt.Fprintf(f.text, "    %s (%s) %s\n", e.KeptNode, prose.Seqno(pair.Kept.Seqno), pair.Kept)
		}
	}
	f.text.WriteString(prose.If(e.More != "", "  %s\n", e.More))
	return f.page.ExecuteTemplate(f.html, "entry", e)
}
