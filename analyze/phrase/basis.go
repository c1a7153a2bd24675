package phrase

import (
	"cmp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// BasisTitle heads the premises of an answer.
const BasisTitle = "Basis of the answer"

// Basis returns the premises of the plan that the answer follows, none while the operator has to choose one.
func Basis(c *analyze.Cluster) analyze.Basis {
	if len(c.Plans) == 0 || c.Answer.Kind == analyze.Choose || IsRestorePage(c) { // verify has the basis of a backup
		return nil
	}
	return c.Plans[0].Basis
}

// Premise returns a premise as it follows the word for its support.
func Premise(p analyze.Premise) string {
	text := p.Text
	if p.Support == analyze.Contradicted && p.Subject != "" && !strings.HasPrefix(text, p.Subject+" ") {
		text = p.Subject + ": " + text
	}
	return text + prose.If(p.Risk != "", ". %s", p.Risk) + prose.If(p.Remedy != "", ". To settle it, %s", p.Remedy)
}

// Remedy returns the sentence on how to end the doubt or the condition of an answer, "" if it has none or the headline is about that.
func Remedy(c *analyze.Cluster) string {
	premise := RemediedPremise(c)
	return prose.If(premise.Remedy != "", "To settle it, %s.", cmp.Or(premise.Advice, premise.Remedy))
}

// RemediedPremise returns the premise that Remedy is about, the zero one if there is none.
func RemediedPremise(c *analyze.Cluster) analyze.Premise {
	remedy := Basis(c).Remedy()
	if remedy == "" || News(&c.Answer) != Doubtful {
		return analyze.Premise{}
	}
	return lists.First(Basis(c), func(p analyze.Premise) bool { return p.Remedy == remedy })
}

// PremisePlaces names the files that a premise rests on, each once.
func PremisePlaces(p analyze.Premise) string {
	const most = 4
	places := lists.Distinct(p.Evidence, func(e analyze.Evidence) string { return Place(&e, nil) })
	more := prose.If(len(places) > most, "; and %d more", len(places)-most)
	return strings.Join(places[:min(len(places), most)], "; ") + more
}
