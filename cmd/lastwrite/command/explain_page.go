package command

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"unicode/utf8"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	extensionast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// renderPage turns the Markdown of the project's own pages into text for a
// terminal: headings, paragraphs, lists, code blocks and tables. Markup inside
// a line is reduced to code, emphasis and links.
func renderPage(markdown string, width int, color bool) string {
	p := &pageText{source: []byte(markdown), width: max(width, 40), color: color}
	p.blocks(newPageParser().Parse(text.NewReader(p.source)), "")
	return p.text.String()
}

// newPageParser returns a parser of Markdown with tables. Pages have no HTML, so a placeholder such as <name> stays text.
func newPageParser() parser.Parser {
	return parser.NewParser(
		parser.WithBlockParsers(slices.DeleteFunc(parser.DefaultBlockParsers(), isHTMLParser)...),
		parser.WithInlineParsers(slices.DeleteFunc(parser.DefaultInlineParsers(), isHTMLParser)...),
		parser.WithParagraphTransformers(util.Prioritized(extension.NewTableParagraphTransformer(), 0)),
		parser.WithASTTransformers(util.Prioritized(extension.NewTableASTTransformer(), 0)), // for a pipe in a command
	)
}

func isHTMLParser(p util.PrioritizedValue) bool {
	return p.Value == parser.NewHTMLBlockParser() || p.Value == parser.NewRawHTMLParser() || p.Value == parser.NewAutoLinkParser()
}

// A pageText is a page while it is rendered.
type pageText struct {
	source []byte
	text   strings.Builder
	width  int
	color  bool
}

// The SGR parameters that pages use.
const (
	sgrBold  = "1"
	sgrTitle = "1;36"
	sgrCode  = "36"
)

const blockIndent = "    "

// blocks writes the children of a node. prefix precedes the first, and the others are indented as far.
func (p *pageText) blocks(parent ast.Node, prefix string) {
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		_, isTable := n.(*extensionast.Table)
		if n.PreviousSibling() != nil && (n.HasBlankPreviousLines() || isTable) {
			p.text.WriteByte('\n')
		}

		switch n := n.(type) {
		case *ast.Heading:
			p.line("", p.inline(n, ""), prose.Either(n.Level == 1, sgrTitle, sgrBold))
		case *ast.FencedCodeBlock:
			p.code(n, string(n.Language(p.source)) == "text")
		case *ast.CodeBlock:
			p.code(n, false)
		case *extensionast.Table:
			p.table(n)
		case *ast.ListItem:
			p.blocks(n, prefix+listMarker(n))
		case *ast.List, *ast.Blockquote:
			p.blocks(n, prefix)
		default:
			p.paragraph(prefix, p.inline(n, ""))
		}
		prefix = strings.Repeat(" ", len(prefix))
	}
}

// listMarker returns the "- " or "1. " before an item of a list.
func listMarker(item ast.Node) string {
	list, ok := item.Parent().(*ast.List)
	if !ok || !list.IsOrdered() {
		return "- "
	}

	number := list.Start
	for n := item.PreviousSibling(); n != nil; n = n.PreviousSibling() {
		number++
	}
	return fmt.Sprintf("%d. ", number)
}

// code writes a block as it is: commands and messages are not wrapped.
func (p *pageText) code(block ast.Node, isTranscript bool) {
	lines := strings.Split(strings.TrimSuffix(string(block.Lines().Value(p.source)), "\n"), "\n")

	// A transcript can fill the terminal by itself, and would wrap if it were indented.
	margin, widest := blockIndent, widestLine(lines)
	if isTranscript && widest <= p.width && widest+len(margin) > p.width {
		margin = ""
	}

	for _, line := range lines {
		p.line(margin, line, sgrCode)
	}
}

func widestLine(lines []string) (widest int) {
	for _, line := range lines {
		widest = max(widest, utf8.RuneCountInString(line))
	}
	return widest
}

// line writes a line in one style, however wide.
func (p *pageText) line(indent, text, style string) {
	p.text.WriteString(indent + p.paint(text, style) + "\n")
}

func (p *pageText) paint(s, style string) string {
	if !p.color || style == "" || s == "" {
		return s
	}
	return "\x1b[" + style + "m" + s + "\x1b[0m"
}

func (p *pageText) paragraph(prefix, text string) {
	p.text.WriteString(invocation.WrapHanging(p.width, prefix, len(prefix), strings.Fields(text)))
}

// inline returns the text of a node's children. Code keeps its backquotes where color cannot mark it.
func (p *pageText) inline(parent ast.Node, style string) (out string) {
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		switch n := n.(type) {
		case *ast.Text:
			out += p.paintWords(p.literal(n), style)
		case *ast.CodeSpan:
			quote := prose.Either(p.color, "", "`")
			out += quote + p.inline(n, sgrCode) + quote
		case *ast.Link:
			out += p.inline(n, style) + " (" + string(n.Destination) + ")"
		case *ast.Emphasis:
			out += p.inline(n, sgrBold)
		default:
			out += p.inline(n, style)
		}
	}
	return out
}

// literal returns a text without the escapes of Markdown, and with a blank for the end of its line.
func (p *pageText) literal(n *ast.Text) string {
	value := n.Value(p.source)
	if !n.IsRaw() {
		value = util.UnescapePunctuations(value)
	}
	return strings.ReplaceAll(string(value), "\n", " ") + prose.Either(n.SoftLineBreak() || n.HardLineBreak(), " ", "")
}

// paintWords gives each word its own style, because a line may end after any of them.
func (p *pageText) paintWords(text, style string) string {
	words := strings.Split(text, " ")
	for i, word := range words {
		words[i] = p.paint(word, style)
	}
	return strings.Join(words, " ")
}

// table writes a table in columns if they fit the page, and otherwise as one record per row.
func (p *pageText) table(table ast.Node) {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	unstyled := &pageText{source: p.source} // tabwriter would count the escape sequences
	for row := table.FirstChild(); row != nil; row = row.NextSibling() {
		fmt.Fprintln(w, strings.Join(unstyled.cells(row), "\t"))
	}
	w.Flush() //nolint:errcheck // into a string

	aligned := strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")
	if widestLine(aligned) > p.width {
		p.records(table.FirstChild())
		return
	}
	for i, line := range aligned {
		p.line("", line, prose.Either(i == 0, sgrBold, ""))
	}
}

// records writes the first cell of each row, and below it the others with the titles of their columns.
func (p *pageText) records(header ast.Node) {
	titles := p.cells(header)
	for row := header.NextSibling(); row != nil; row = row.NextSibling() {
		for i, cell := range p.cells(row) {
			if i == 0 {
				p.paragraph("- ", cell)
			} else if cell != "" {
				words := strings.Fields(titles[i] + ": " + cell)
				p.text.WriteString(invocation.WrapHanging(p.width, blockIndent, len(blockIndent)+2, words))
			}
		}
	}
}

func (p *pageText) cells(row ast.Node) (cells []string) {
	for cell := row.FirstChild(); cell != nil; cell = cell.NextSibling() {
		cells = append(cells, p.inline(cell, ""))
	}
	return cells
}
