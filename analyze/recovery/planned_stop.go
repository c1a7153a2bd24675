package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// StopServing returns the stop of a server that may commit until then. The plan must not depend on its analyzed files,
// or its first edit must test that the log has not grown.
func (h *Host) StopServing(why string) Action {
	return Action{Op: Stop, Host: h, InTurn: true, Why: why}.withTraits(step.StopsServing)
}

// stopsServing reports whether commands are meant for a cluster that is up.
func stopsServing(commands []analyze.Command) bool {
	return slices.ContainsFunc(commands, func(c analyze.Command) bool { return c.Work != nil && c.Spec.Traits.Has(step.StopsServing) })
}

// checksums runs CHECKSUM TABLE on all tables of applications. CHAR(96) is the backtick.
const checksums = `SET sql_mode = "", group_concat_max_len = 16777216, @q = CHAR(96); ` +
	`SELECT CONCAT("CHECKSUM TABLE ", GROUP_CONCAT(@q, REPLACE(table_schema, @q, REPEAT(@q, 2)), @q, ".", ` +
	`@q, REPLACE(table_name, @q, REPEAT(@q, 2)), @q ORDER BY table_schema, table_name)) INTO @s FROM information_schema.tables ` +
	`WHERE table_type RLIKE "BASE|VERSIONED" AND table_schema NOT IN ("mysql", "sys", "performance_schema"); PREPARE s FROM @s; EXECUTE s`

// CompareRows returns the check whose output a person compares between the members of a Galera cluster.
func (h *Host) CompareRows(why string) Action {
	return Action{Op: Query, Host: h, Text: checksums, Decides: true, IsHarmless: true, Does: "compare the rows", Why: why}.withTraits(step.ComparesRows)
}
