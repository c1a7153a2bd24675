package command

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/escape"
)

// inspectBundle shows what a bundle reveals about a site: its names and its quoted lines.
func inspectBundle(ctx context.Context, env Env, inputs []*pathlist.Input, o *inspectOptions) error {
	from := inputs[0].Stored.From
	if o.Hex {
		return usage("--hex prints one file of a node, and %s is a bundle", from.Path)
	}
	a, err := analyse(ctx, env, []argument{{path: from.Path}}, &inputOptions{Quiet: true, opened: inputs})
	if err != nil {
		return err
	}
	defer a.close()
	m := &from.Manifest
	p := printer{env.Stdout}
	p.line("%s: a bundle of %s, --redact %s", from.Path, prose.Count(len(m.Nodes)+len(m.Excerpts), "node"), m.Redaction)
	p.line("")
	p.line("Names")
	shown := map[string]bool{}
	list := func(label string, names []string) {
		names = slices.Compact(slices.Sorted(slices.Values(lists.Where(names, func(name string) bool { return name != "" }))))
		if len(names) == 0 {
			return
		}
		for _, name := range names {
			shown[name] = true
		}
		text := strings.Join(names, ", ")
		if o.Limit > 0 && len(names) > o.Limit {
			text = strings.Join(names[:o.Limit], ", ") + ", and " + prose.Number(len(names)-o.Limit) + " more (--limit 0 shows all)"
		}
		printFolded(env, "  "+label+strings.Repeat(" ", len("databases  ")-len(label)), escape.Text(text))
	}
	list("paths", lists.Map(m.Inputs, func(in bundle.Input) string { return in.Path }))
	list("nodes", lists.Map(a.nodes(), func(n *analyze.Node) string { return n.Name }))
	names := a.document.SiteNames()
	for _, kind := range []analyze.NameKind{analyze.HostName, analyze.ClusterName, analyze.DatabaseName, analyze.TableName, analyze.ColumnName} {
		ofKind := lists.Where(names, func(n analyze.Name) bool { return n.Kind == kind && (kind != analyze.HostName || !shown[n.Text]) })
		list(string(kind)+"s", lists.Map(ofKind, func(n analyze.Name) string { return n.Text }))
	}
	// Whatever strict redaction would replace is a word that neither a server nor this program has written.
	r := a.document.KeyedRedactor(report.RedactStrict, nil)
	r.Value(*m)
	for _, n := range a.result.Read {
		r.Value(n.Reading.Evidence(r.Text))
	}
	list("other", lists.Where(r.Replaced(), func(word string) bool { return !shown[word] }))
	for i, n := range m.Nodes {
		if n.Observed.Settings != nil {
			p.options(n.Name, n.Observed.Settings.Options)
		}
		if start := n.Observed.Start; start != nil {
			options := map[string]string{}
			for _, o := range start.Options {
				options[o.Name] = o.Value
			}
			p.options("the container of "+n.Name, options)
		}
		observed, _ := json.Marshal(n.Observed) // it was read from JSON
		p.quotedLines(n.Name, slices.Concat(quotesIn(from.Evidence[i]), quotesIn(observed)), o.Limit)
	}
	for _, e := range m.Excerpts {
		p.options(e.Name, e.Status)
		p.quotedLines(e.Name, e.Log, o.Limit)
	}
	return nil
}

// options prints those whose values the bundle has.
func (p printer) options(node string, options map[string]string) {
	names := lists.Where(slices.Sorted(maps.Keys(options)), func(name string) bool { return options[name] != "" })
	if len(names) == 0 {
		return
	}
	p.line("")
	p.line("Settings of %s", node)
	for _, name := range names {
		p.line("  %s = %s", name, options[name])
	}
}

// quotedLines prints the last lines, unfolded, so that they can be searched.
func (p printer) quotedLines(node string, lines []string, limit int) {
	lines = lists.Distinct(lines, func(line string) string { return line })
	if len(lines) == 0 {
		return
	}
	p.line("")
	p.line("Quoted lines of %s", node)
	if limit > 0 && len(lines) > limit {
		p.line("  (%s omitted; --limit 0 shows all)", prose.Count(len(lines)-limit, "earlier line"))
		lines = lines[len(lines)-limit:]
	}
	for _, line := range lines {
		p.line("  %s", line)
	}
}

// quotesIn returns the texts of several words that JSON has under the keys for quotations, in its order.
func quotesIn(data []byte) (quotes []string) {
	in := json.NewDecoder(strings.NewReader(string(data)))
	previous := ""
	for {
		token, err := in.Token()
		if err != nil { // the end: the analysis has read the same bytes
			return quotes
		}
		text, _ := token.(string)
		if slices.Contains([]string{"text", "quote", "error"}, strings.ToLower(previous)) && strings.Contains(text, " ") {
			quotes = append(quotes, text)
		}
		previous = text
	}
}
