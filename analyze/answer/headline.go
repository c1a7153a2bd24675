package answer

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A draft is an answer whose headline is still in parts.
type draft struct {
	analyze.Answer
	headline headline
}

// A headline has the parts of the first paragraph of an answer, in their order. A condition
// is the beginning of a sentence that the next part ends. Only action is always there.
type headline struct {
	causes       []analyze.CausePart // why starts have failed
	causeTask    string              // what has to be done about that
	ifDown       string              // a condition: the cluster is down
	stopClients  string              // for servers that the steps stop while they serve
	mayRun       string              // which servers seem to run
	ifNotRunning string              // a condition: they do not serve
	otherCopy    string              // a better copy of the data, which has to be looked for first
	action       string              // say, instruct and mention build it together with do

	laterTask string   // as causeTask, if the steps begin without it
	serving   []string // the nodes of mayRun, if another plan would leave them running. mayRun then has the fixes
	toClose   []string // the nodes of stopClients, if another side takes writes too
	ifUp      string   // the command line that names running servers

	// These are the parts of action by the labels of the block.
	do         prose.Text
	title      analyze.TitleParts
	fix        analyze.Command // it says more than causeTask, if it is set
	question   string          // what to find out first
	options    []analyze.OptionPart
	assumption string
}

func (h *headline) text(c *analyze.Cluster) string {
	causes := lists.Map(h.causes, func(cause analyze.CausePart) string { return cause.Text + " " })
	return strings.Join(causes, "") + h.decision(c)
}

// decision is the text after the causes.
func (h *headline) decision(c *analyze.Cluster) string {
	text := conditional(c, prose.If(h.otherCopy != "", "First look for %s. If there is none, ", h.otherCopy), h.action)
	text = h.stopClients + h.mayRun + h.askAgain() + conditional(c, h.ifNotRunning, text)
	return h.causeTask + h.laterTask + conditional(c, h.ifDown, text)
}

// askAgain names the flags for servers that turn out to serve. The block has the whole command instead.
func (h *headline) askAgain() string {
	return prose.If(len(h.serving) > 0, "Then analyze again with%s. ", runningFlags(h.serving))
}

// runningFlags begins with a space.
func runningFlags(nodes []string) string {
	return strings.Join(lists.Map(nodes, func(name string) string { return recovery.Line(" --running %s", name) }), "")
}

// say replaces the action with an account of the situation and an instruction. Either may be "".
func (h *headline) say(state, instruction string) {
	h.action, h.do = prose.Paragraph(state, instruction), instruction
	h.title = analyze.TitleParts{State: []string{state}}
}

// instruct adds sentences that belong under Do. They may be "".
func (h *headline) instruct(sentences prose.Text) {
	h.action, h.do = prose.Paragraph(h.action, sentences), prose.Paragraph(h.do, sentences)
}

// mention adds sentences that the block has elsewhere. They may be "".
func (h *headline) mention(sentences prose.Text) { h.action = prose.Paragraph(h.action, sentences) }

func conditional(c *analyze.Cluster, condition, text string) string {
	if condition == "" {
		return text
	}
	return condition + asClause(c, text)
}

// asClause turns a headline into the continuation of a sentence. A node's name keeps its case.
func asClause(c *analyze.Cluster, headline string) string {
	if slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return strings.HasPrefix(headline, n.Name+" ") }) {
		return headline
	}
	return prose.Clause(headline)
}
