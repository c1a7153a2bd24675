package tabledef

import (
	"fmt"
	"strconv"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// maxPartitions is MAX_PARTITIONS of sql/sql_const.h.
const maxPartitions = 8192

// Partitions returns the partitions of a table of MariaDB as its file names have them: "p0", or "p0#SP#p0sp1".
// Those without a name get the server's (sql/partition_info.cc create_default_partition_names, create_default_subpartition_name).
func (t *Table) Partitions() (files []string) {
	if !t.IsPartitioned {
		return nil
	}
	clause := ddl.NewPhrase(t.definition.Partitioning)
	hasHistory := clause.Accept("PARTITION", "BY", "SYSTEM_TIME")
	count := 1
	if hasHistory {
		count = 2
	}
	subpartitions := 0
	for !clause.IsEmpty() {
		switch ahead := *clause; {
		case ahead.Accept("(", "PARTITION"):
			for item := range clause.Group().Split(",") {
				item.Accept("PARTITION")
				files = appendPartition(files, item.Next(), subpartitions, item)
			}
			return files
		case clause.Accept("PARTITIONS"):
			count, _ = strconv.Atoi(clause.Next())
		case clause.Accept("SUBPARTITIONS"):
			subpartitions, _ = strconv.Atoi(clause.Next())
		case clause.Accept("SUBPARTITION", "BY"):
			subpartitions = 1
		default:
			clause.Skip()
		}
	}
	for i := range min(count, maxPartitions) {
		name := fmt.Sprint("p", i)
		if hasHistory && i == count-1 {
			name = "pn"
		}
		files = appendPartition(files, name, subpartitions, clause)
	}
	return files
}

// appendPartition appends a partition, or the subpartitions that its options list or that it has by default.
func appendPartition(files []string, name string, subpartitions int, options *ddl.Phrase) []string {
	if subpartitions == 0 {
		return append(files, frm.FileName(name))
	}
	prefix := frm.FileName(name) + "#SP#"
	for ; !options.IsEmpty(); options.Skip() {
		if ahead := *options; ahead.Accept("(", "SUBPARTITION") {
			for item := range options.Group().Split(",") {
				item.Accept("SUBPARTITION")
				files = append(files, prefix+frm.FileName(item.Next()))
			}
			return files
		}
	}
	for i := range min(subpartitions, maxPartitions-len(files)) {
		files = append(files, prefix+frm.FileName(fmt.Sprint(name, "sp", i)))
	}
	return files
}
