package phrase

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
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
	if r.Time == "" {
		return "Restore the " + what + prose.Either(r.Position == "", " from a backup", " to "+r.Position)
	}
	return "Restore the " + what + " to " + r.Time + prose.If(r.Position != "", " (%s)", r.Position)
}

// ShowsNodes reports whether a page has the nodes with their positions, histories and forecasts. A text has none, and the
// only node of a restore is its backup.
func ShowsNodes(c *analyze.Cluster) bool { return !c.FromText && !IsRestorePage(c) }

// IsRestorePage reports whether the answer is to restore a backup that was provided alone.
func IsRestorePage(c *analyze.Cluster) bool { return c.IsLoneRestore() && !IsUndecided(&c.Answer) }

// databaseRow names the databases that would disappear. Without the files of a host, only those that stay are known.
func databaseRow(r *analyze.RestoreSummary) EvidenceRow {
	const most = 5
	switch {
	case len(r.Removes) > 0:
		return EvidenceRow{"removes", prose.Verb(len(r.Removes), "the database ", "the databases ") + prose.JoinFirst(r.Removes, most) +
			"; the restore stops until you confirm that"}
	case len(r.Databases) > 0:
		return EvidenceRow{"removes", "any database on the host that the backup lacks, after asking you. The backup has " +
			prose.Verb(len(r.Databases), "the database ", "the databases ") + prose.JoinFirst(r.Databases, most)}
	}
	return EvidenceRow{}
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

	rows := []EvidenceRow{{"from", r.From}}
	for _, row := range (analyze.Provenance{Server: r.Server, Backup: r.Backup, Logs: r.Logs, LastIn: r.LastIn, LeftOut: r.LeftOut}).Rows() {
		rows = append(rows, EvidenceRow{row[0], row[1]})
	}
	for _, text := range r.Destructive {
		rows = append(rows, EvidenceRow{"replays", text})
	}
	rows = append(rows, []EvidenceRow{{"lacks", r.Lacks}, databaseRow(r), {"keeps", r.Keeps}, {OntoRow, r.Advice}}...)
	return slices.DeleteFunc(rows, func(row EvidenceRow) bool { return row.Text == "" })
}
