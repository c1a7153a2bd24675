package state

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// tableDigests returns the applications' tables, nil if no rows were read. It begins with the files, so a table that the reader omits is unread.
func tableDigests(d *ondisk.Directory) map[audit.TableName]audit.TableDigest {
	if d.Digests == nil {
		return nil
	}

	tables := map[audit.TableName]audit.TableDigest{}
	unread := slices.Concat(d.Engine.Gone, d.Digests.Skipped, d.Digests.Unreadable)
	lastWritten := lastWrittenTable(d.Cache)
	for file, size := range d.DataFiles() {
		stem, isTablespace := strings.CutSuffix(file, ".ibd")
		_, isRead := d.Digests.Tables[file]
		content, hasContent := d.Contents[file]
		switch {
		case isRead:
		case hasContent: // equal files of another engine have equal rows
			tables[auditedTable(file)] = audit.TableDigest{Rows: tables[auditedTable(file)].Rows + content}
		case ondisk.IsUnreplicatedFile(file, size):
			unread = append(unread, file)
		case !isTablespace || !strings.Contains(stem, "/") || !ondisk.HoldsRows(stem) || slices.Contains(d.Tables.Unused, file):
		case !d.Digests.IsComplete || auditedTable(file) == lastWritten: // a sequence differs on each node, and counts only as the last write
			unread = append(unread, file)
		}
	}

	for _, file := range unread {
		tables[auditedTable(file)] = audit.TableDigest{}
	}
	for file, digest := range d.Digests.Tables {
		tables[auditedTable(file)] = audit.TableDigest{Columns: digest.Columns, Rows: digest.Sum + uint64(digest.Rows)}
	}
	return tables
}

// localTables returns the tables that may differ between healthy nodes.
func localTables(d *ondisk.Directory) map[audit.TableName]bool {
	if d.Digests == nil {
		return nil
	}

	local := map[audit.TableName]bool{}
	for file := range d.Digests.Backfills {
		local[auditedTable(file)] = true
	}
	for file, size := range d.DataFiles() {
		_, isRead := d.Digests.Tables[file]
		isSequence := d.Digests.IsComplete && !isRead && strings.HasSuffix(file, ".ibd") && !strings.Contains(file, "#")
		if isSequence || ondisk.IsUnreplicatedFile(file, size) {
			local[auditedTable(file)] = true
		}
	}
	return local
}

func auditedTable(file string) audit.TableName {
	database, table := frm.TableOfFile(file)
	return audit.TableName{Database: database, Table: table}
}

// lastWrittenTable returns the table of the last write set that changed rows, unless it changed several.
func lastWrittenTable(c *ondisk.Cache) (none audit.TableName) {
	if c == nil || c.Activity == nil {
		return none
	}

	var last []uint64
	c.Activity.Each(func(_, _ int64, tables []uint64) {
		if len(tables) > 0 {
			last = append(last[:0], tables...)
		}
	})
	if len(last) != 1 {
		return none
	}
	t := c.Activity.Tables[last[0]]
	return audit.TableName{Database: t.Database, Table: t.Table}
}
