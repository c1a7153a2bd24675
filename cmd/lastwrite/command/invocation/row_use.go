package invocation

import (
	"context"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/rows/tablediff"
	"github.com/lastwrite/lastwrite/kit/escape"
)

// A rowUse says what the analysis of a command reads of the tables of Galera nodes.
type rowUse uint8

const (
	comparedRows rowUse = iota // the members, and the rows of those nodes whose comparison can change the answer
	BundledRows                // the members and all rows, for a later comparison
	MemberRows                 // only the members
	NoRows                     // the command has no use for the answer, or reads the rows itself
)

// pageBudget lets each command that compares rows check pages too, so that all of them choose the same base.
func (o *InputOptions) pageBudget() analyze.PageBudget {
	if o.Pages.Bytes == 0 && (o.RowUse == comparedRows || o.RowUse == BundledRows) {
		return analyze.PageBudget{Bytes: analyze.MaxCheckedBytes}
	}
	return o.Pages
}

func (u rowUse) reader(ctx context.Context, env Env) analyze.RowReader {
	reader := tablediff.Reader(ctx)
	digests := reader.Digests
	reader.Digests = func(n *analyze.Node) *analyze.RowDigests {
		phase := env.Meter.Phase("reading the rows of " + escape.Text(n.Name))
		phase.Start(0)
		defer phase.Done()
		return digests(n)
	}

	switch u {
	case comparedRows:
	case BundledRows:
		reader.IsForBundle = true
	case MemberRows:
		reader.Digests = nil
	case NoRows:
		return analyze.RowReader{}
	}
	return reader
}
