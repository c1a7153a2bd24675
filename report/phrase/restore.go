package phrase

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// OntoRow is the Kind of the row that says how to name the hosts of a restore.
const OntoRow = "onto"

// restoreTitle returns the title of a backup that was provided alone, "" for any other cluster.
func restoreTitle(c *analyze.Cluster) string {
	if !c.IsLoneRestore() {
		return ""
	}
	r := c.Plans[0].Restore
	what := "standalone " + prose.Either(c.Product == "mariadb", "MariaDB", "MySQL") + " server"
	if r.IsCluster {
		what = c.ProductName() + " cluster" + prose.If(c.Name != "", ` "%s"`, c.Name)
	}
	when, position, _ := strings.Cut(r.Point, ", ")
	if !strings.HasSuffix(when, "UTC") {
		return "Restore the " + what + prose.Either(position == "", " from a backup", " to "+position)
	}
	return "Restore the " + what + " to " + when + prose.If(position != "", " (%s)", position)
}

// AnswerRestoreRows are the RestoreRows of the plan that the answer follows.
func AnswerRestoreRows(c *analyze.Cluster) []EvidenceRow {
	if len(c.Plans) == 0 || IsUndecided(&c.Answer) {
		return nil
	}
	return RestoreRows(&c.Plans[0])
}

// RestoreRows say what a plan restores, and what it leaves out. A plan of another kind has none.
func RestoreRows(p *analyze.Plan) []EvidenceRow {
	r := p.Restore
	if r == nil {
		return nil
	}
	rows := []EvidenceRow{{"from", r.From}, {"last in", r.LastIn}, {"left out", r.LeftOut}, {"keeps", r.Keeps}, {OntoRow, r.Advice}}
	return slices.DeleteFunc(rows, func(row EvidenceRow) bool { return row.Text == "" })
}
