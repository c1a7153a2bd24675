package command

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/analyze/findings"
)

// explainMessage returns the Markdown that answers a line of a log. ok is false
// if nothing here knows it.
func explainMessage(line string) (markdown string, ok bool) {
	found := catalogue.Find(line)
	if len(found) > 0 && !found[0].Unknown {
		return answerPages(found), true
	}
	switch ids := searchFindings(line); {
	case len(ids) == 1:
		page, _ := findings.Page(ids[0])
		return page, true
	case len(ids) > 0 && len(ids) <= 5:
		return severalCauses(ids), true
	case len(found) > 0:
		return answerPages(found), true
	}
	return unknownLine(line)
}

// searchFindings returns the findings that quote a line, except those of other families than the line's.
func searchFindings(line string) []string {
	if len(strings.Fields(line)) < lineWords { // a search term
		return findings.Search(line)
	}
	prefix := map[string]string{"galera": "LWG", "cowsql": "LWC", "manticore": "LWM", "wesql": "LWW"}[catalogue.Family(line)]
	return slices.DeleteFunc(findings.Search(line), func(id string) bool {
		return !strings.HasPrefix(id, prefix) && !strings.HasPrefix(id, "LWX")
	})
}

// answerPages are answers as Markdown. Where there are several, each says whose
// message it explains.
func answerPages(answers []*catalogue.Page) string {
	var pages []string
	for _, a := range answers {
		page := answerPage(a)
		if len(answers) > 1 {
			page = "In a log of " + catalogue.Program(a.Family) + ":\n\n" + page
		}
		pages = append(pages, page)
	}
	return strings.Join(pages, "\n")
}

// answerPage is an answer as Markdown.
func answerPage(a *catalogue.Page) string {
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\n\n%s\n\n**Data:** %s\n\n**Next:** %s\n", a.Title, a.Meaning, a.Data, a.Next)
	if a.Consequence && !a.Unknown {
		b.WriteString("\nTo find the cause, pass the entire log: `lastwrite explain FILE`.\n")
	}
	if len(a.Findings) > 0 {
		fmt.Fprintf(&b, "\nMore: `lastwrite explain %s`\n", strings.Join(a.Findings, " "))
	}
	return b.String()
}

// severalCauses lists the findings that end in one message.
func severalCauses(ids []string) string {
	var b strings.Builder
	b.WriteString("# This message has several causes\n\n")
	for _, id := range ids {
		e, _ := catalog.Get(id) // every page has an entry
		fmt.Fprintf(&b, "- %s %s\n", id, e.Title)
	}
	fmt.Fprintf(&b, "\n**Next:** The data files show which one applies: `lastwrite analyze node1 node2 node3`. More about each: "+
		"`lastwrite explain %s`\n", strings.Join(ids, " "))
	return b.String()
}

// lineWords is how many words make a line of a log out of an argument.
const lineWords = 4

// unknownLine says what can be said about a line that no page explains: whose
// it is, and where the cause is more likely to be found. ok is false for what is
// too short to be a line.
func unknownLine(line string) (markdown string, ok bool) {
	origin := "It does not identify its program either"
	if program := catalogue.Program(catalogue.Family(line)); program != "" {
		origin = "It comes from " + program
	} else if len(strings.Fields(line)) < lineWords {
		return "", false
	}
	return "# lastwrite does not recognize this line\n\n" + origin +
		". No page explains it, so the state of your data is unknown.\n\n" + nextWithoutCause, true
}

// nextWithoutCause asks for the evidence that would show a cause.
const nextWithoutCause = "**Next:** Check whether the servers still run before you stop or start anything. Then pass the entire log since the last start: " +
	"`lastwrite explain FILE`, or `journalctl -b -u UNIT | lastwrite explain -`. Copies of the data directories show more than any log: " +
	"`lastwrite analyze node1 node2 node3`.\n"
