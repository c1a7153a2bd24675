package script

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/tableread"
)

// tableReadSettings let the script of a MariaDB or MySQL plan read all tables of a server.
func (r *Recovery) tableReadSettings(s *schedule) []setting {
	if s.system != "galera" {
		return nil
	}

	getsOtherData := func(site analyze.Site) bool {
		isBackup := slices.ContainsFunc(r.Cluster.Nodes, func(n *analyze.Node) bool { return n.Name == site.Node && n.BackupSet != nil })
		return r.Plan.Restored || isBackup || r.Plan.FateOf(site.Node).IsReplaced() || r.Plan.TransferTo(site.Node).HandsOver
	}
	return []setting{
		{"replaced_nodes", numbersWhere(s.members, getsOtherData), "cleanup reads their new tables before it deletes their old data"},
		{name: "read_tables_sql", value: tableread.Line()},
		{name: "read_tables_verdict", value: tableread.Verdict},
	}
}
