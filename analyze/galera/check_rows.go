package galera

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkTwin reports a node whose history differs from that of another node, and whose data does not. It runs after the other node checks.
func checkTwin(m *model) check.Problems {
	if m.Twin == nil {
		return nil
	}
	return check.Problems{check.New("LWG201", m.name(), append(m.positionEvidence(), m.rowsEvidence()...),
		"Its history differs from that of %s, but their rows, definitions and accounts are equal, so there is nothing to choose. "+
			"It joins by SST, because an IST needs one history.", m.Twin.name()).With(check.NeedsResync)}
}

// differentRowsProblem describes two nodes that differ although they have committed the same seqnos.
func differentRowsProblem(a, b *model, files []string) check.Problem {
	const mostNamed = 3
	named := files[:min(len(files), mostNamed)]
	tables := lists.Map(named, func(file string) string {
		return fmt.Sprintf("%s (%s)", strings.Replace(strings.TrimSuffix(file, ".ibd"), "/", ".", 1), describeTableDifference(a, b, file))
	})
	if more := len(files) - len(named); more > 0 {
		tables = append(tables, prose.Count(more, "more table"))
	}

	var evidence []analyze.Evidence
	for _, m := range []*model{a, b} {
		if _, hasTable := m.Digests.Tables[files[0]]; hasTable {
			evidence = append(evidence, m.whole(m.Layout.DataFile(files[0]), "its committed rows")...)
		}
	}
	p := check.New("LWG015", "", evidence,
		"%s and %s have committed the same seqnos, but their rows differ in %s. A write without replication leaves that, or an IST after the "+
			"bootstrap of a node that was behind. Galera does not notice it. diff --tables --rows shows the rows. You must choose a side.",
		a.name(), b.name(), prose.Join(tables))
	p.Title = "The nodes have different rows at the same position"
	p.Lead = "The nodes ran in one cluster with different rows; diff --tables shows them."
	return p.With(check.Diverges)
}

func describeTableDifference(a, b *model, file string) string {
	x, isOnA := a.Digests.Tables[file]
	y, isOnB := b.Digests.Tables[file]
	switch {
	case !isOnA:
		return fmt.Sprintf("only on %s, with %s", b.name(), prose.Count(y.Rows, "row"))
	case !isOnB:
		return fmt.Sprintf("only on %s, with %s", a.name(), prose.Count(x.Rows, "row"))
	case x.Columns != y.Columns:
		return "other columns, as during a rolling schema upgrade"
	}
	return fmt.Sprintf("%s on %s, %s on %s", prose.Count(x.Rows, "row"), a.name(), prose.Number(y.Rows), b.name())
}
