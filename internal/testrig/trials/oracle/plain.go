//go:build trials

package oracle

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
)

// A Grade says how an answer to an ordinary outage serves its reader.
type Grade string

// The grades, best first.
const (
	Plain    Grade = "plain and right"
	Doubtful Grade = "needlessly doubtful"
	Wrong    Grade = "wrong"
)

// Doubt returns what keeps an answer from being plain, or "". It is for an outage in which all members were provided, the
// settings are durable and no write was destroyed: there any question, condition or loss is needless.
func Doubt(a analyze.Answer) string {
	switch {
	case a.Kind == analyze.Choose, a.Kind == analyze.Wait, a.Kind == analyze.Restore:
		return fmt.Sprintf("the answer is %q: %s", a.Kind, a.Headline)
	case FormOf(a.Loses) != NothingLost || a.Loses.Caveat != "":
		return a.Loses.Text
	}
	return ""
}

// Alarm returns what is alarming in the report on a healthy cluster, or "".
func Alarm(a analyze.Answer, findings []analyze.Finding) string {
	if a.Kind != analyze.Fine || a.Loses.Kind == analyze.LosesData || a.Loses.Caveat != "" {
		return a.Headline + " (" + a.Loses.Text + ")"
	}
	for _, f := range findings {
		if f.Severity != analyze.Info {
			return f.ID + " of " + f.Node + ": " + f.Detail
		}
	}
	return ""
}
