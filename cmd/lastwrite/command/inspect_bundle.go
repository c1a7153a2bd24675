package command

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// inspectBundle shows what a bundle reveals about a site: its names and its quoted lines.
func inspectBundle(ctx context.Context, env invocation.Env, inputs []*pathlist.Input, o *inspectOptions) error {
	from := inputs[0].Stored.From
	if o.Hex {
		return invocation.Usage("--hex prints one file of a node, and %s is a bundle", from.Path)
	}
	a, err := invocation.Analyse(ctx, env, []invocation.Argument{{Path: from.Path}}, &invocation.InputOptions{Quiet: true, Opened: inputs})
	if err != nil {
		return err
	}
	defer a.Close()
	m := &from.Manifest
	p := invocation.Printer{Writer: env.Stdout}
	p.Line("%s: a bundle of %s, --redact %s", from.Path, prose.Count(len(m.Nodes)+len(m.Excerpts), "node"), m.Redaction)
	p.Line("")
	p.Line("Names")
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
		invocation.PrintFolded(env, "  "+label+strings.Repeat(" ", len("databases  ")-len(label)), escape.Text(text))
	}
	list("paths", lists.Map(m.Inputs, func(in bundle.Input) string { return in.Path }))
	list("nodes", lists.Map(a.Nodes(), func(n *analyze.Node) string { return n.Name }))
	names := a.Document.SiteNames()
	for _, kind := range []analyze.NameKind{analyze.HostName, analyze.ClusterName, analyze.DatabaseName, analyze.TableName, analyze.ColumnName} {
		ofKind := lists.Where(names, func(n analyze.Name) bool { return n.Kind == kind && (kind != analyze.HostName || !shown[n.Text]) })
		list(string(kind)+"s", lists.Map(ofKind, func(n analyze.Name) string { return n.Text }))
	}
	// Whatever strict redaction would replace is a word that neither a server nor this program has written.
	r := a.Document.KeyedRedactor(report.RedactStrict, nil)
	r.Value(*m)
	for _, n := range a.Result.Read {
		r.Value(n.Reading.Evidence(r.Text))
	}
	list("other", lists.Where(r.Replaced(), func(word string) bool { return !shown[word] }))
	for i, n := range m.Nodes {
		if n.Observed.Settings != nil {
			printOptions(p, n.Name, n.Observed.Settings.Options)
		}
		if start := n.Observed.Start; start != nil {
			options := map[string]string{}
			for _, o := range start.Options {
				options[o.Name] = o.Value
			}
			printOptions(p, "the container of "+n.Name, options)
		}
		observed, _ := json.Marshal(n.Observed) // it was read from JSON
		quotedLines(p, n.Name, slices.Concat(quotesIn(from.Evidence[i]), quotesIn(observed)), o.Limit)
	}
	for _, e := range m.Excerpts {
		printOptions(p, e.Name, e.Status)
		quotedLines(p, e.Name, e.Log, o.Limit)
	}
	return nil
}

// printOptions prints those whose values the bundle has.
func printOptions(p invocation.Printer, node string, options map[string]string) {
	names := lists.Where(slices.Sorted(maps.Keys(options)), func(name string) bool { return options[name] != "" })
	if len(names) == 0 {
		return
	}
	p.Line("")
	p.Line("Settings of %s", node)
	for _, name := range names {
		p.Line("  %s = %s", name, options[name])
	}
}

// quotedLines prints the last lines, unfolded, so that they can be searched.
func quotedLines(p invocation.Printer, node string, lines []string, limit int) {
	lines = lists.Distinct(lines, func(line string) string { return line })
	if len(lines) == 0 {
		return
	}
	p.Line("")
	p.Line("Quoted lines of %s", node)
	if limit > 0 && len(lines) > limit {
		p.Line("  (%s omitted; --limit 0 shows all)", prose.Count(len(lines)-limit, "earlier line"))
		lines = lines[len(lines)-limit:]
	}
	for _, line := range lines {
		p.Line("  %s", line)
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
