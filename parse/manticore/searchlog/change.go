// Package searchlog decodes the changes that Manticore Search records in its binary log and in
// Galera write sets, and renders them as SQL for searchd.
//
// File names in comments are those below src/ of manticoresoftware/manticoresearch, release 32.
package searchlog

import (
	"errors"
	"fmt"
)

// A Change is what one transaction does to one table.
type Change struct {
	Table     string
	Truncate  bool
	Deleted   []int64
	Documents []Document // inserted or replaced
	Updates   []Update
	// DeletedTags selects the stored queries that are deleted from a percolate table.
	DeletedTags []string
}

// A Document is a row of a real-time table, or a stored query of a percolate table.
type Document struct {
	ID      int64
	Columns []Column // the first is "id"
}

// A Column is a named value: int64, uint64, float32, string, JSON, []int64, []float32 or [][]float32.
type Column struct {
	Name  string
	Value any
}

// JSON is the text of a JSON attribute, "" for NULL.
type JSON string

// An Update sets attributes of the documents with these IDs, or of those that match a condition.
type Update struct {
	Set   []Column
	IDs   []int64
	Where string // in SQL; "" if IDs select the documents
}

// IDs returns the documents that the change touches. If wholeTable is true, it may touch any other too.
func (c *Change) IDs() (ids []int64, wholeTable bool) {
	ids, wholeTable = append(ids, c.Deleted...), c.Truncate || len(c.DeletedTags) > 0
	for _, d := range c.Documents {
		ids = append(ids, d.ID)
	}
	for _, u := range c.Updates {
		ids, wholeTable = append(ids, u.IDs...), wholeTable || u.Where != ""
	}
	return ids, wholeTable
}

// Errors never quote a value: summaries print them.
var (
	errMalformed = errors.New("the record has an unknown layout")
	errSchema    = errors.New("the record does not match the table's definition")
	errName      = errors.New("a name cannot be written in SQL")
	errCondition = errors.New("its condition cannot be written in SQL")
)

// ErrBulkImport is the error of a write set that only attaches a disk chunk (replication/cluster_bulk_chunk.cpp AttachBulkChunk).
var ErrBulkImport = errors.New("it is a bulk import, whose write set does not hold the documents")

// The kinds of records in a binary log (binlog_defs.h).
const (
	loggedUpdate = iota
	loggedCommit
	loggedPercolate
)

// DecodeRecord decodes the payload of a transaction in a binary log.
func DecodeRecord(table string, payload []byte, s *Schema) (*Change, error) {
	r, c := &reader{data: payload}, &Change{Table: table}
	switch r.fixed(1) {
	case loggedUpdate:
		c.Updates = r.loggedUpdate().updates(r)
	case loggedCommit:
		r.loggedCommit().decode(r, s, c)
	case loggedPercolate:
		r.loggedQueries(c)
	default:
		r.fail(errMalformed)
	}
	s.checkAddressable(r, c)
	return c, r.finish()
}

// The commands of a write set (accumulator.h ReplCmd_e).
const (
	commandAddQuery = iota
	commandDeleteQueries
	commandTruncate
	commandAddTable
	commandDropTable
	commandCommit
	commandUpdateByID
	commandUpdateSQL
	commandUpdateJSON
	commandAddUser
	commandDeleteUser
	commandSetUser
	commandBulkImport
)

// The versions of commands that have the layouts of this package (replication/serialize.cpp VER_COMMAND_REPLICATE).
const oldestCommand, newestCommand = 0x107, 0x10b

// DecodeWriteSet decodes the commands of a write set (replication/receiver_ctx.cpp ApplyWriteset).
// They all belong to one table, whose schema is s.
func DecodeWriteSet(data []byte, s *Schema) (changes []*Change, err error) {
	set := &reader{data: data, inWriteSet: true}
	for len(set.data) > 0 {
		command, version, c := set.fixed(2), set.fixed(2), &Change{Table: set.text()}
		r := &reader{data: set.array(1), inWriteSet: true}
		if set.err == nil && (version < oldestCommand || version > newestCommand) {
			return nil, fmt.Errorf("replication protocol %#x is not supported", version)
		}
		r.command(command, s, c)
		s.checkAddressable(r, c)
		set.fail(r.finish())
		changes = append(changes, c)
	}
	return changes, set.err
}

func (r *reader) command(command uint64, s *Schema, c *Change) {
	switch command {
	case commandAddQuery:
		c.Documents = []Document{r.storedQuery()}
	case commandDeleteQueries:
		r.deletedQueries(c)
	case commandTruncate:
		c.Truncate = true
	case commandAddTable, commandDropTable:
		r.fail(errors.New("it is an ALTER CLUSTER, whose write set does not hold the table's documents"))
	case commandCommit:
		r.replicatedCommit().decode(r, s, c)
	case commandUpdateByID:
		c.Updates = r.replicatedUpdate().updates(r)
	case commandUpdateSQL, commandUpdateJSON:
		u := Update{Set: r.replicatedUpdate().values(r, 0)}
		u.IDs, u.Where = r.selection()
		c.Updates = []Update{u}
	case commandAddUser, commandDeleteUser, commandSetUser:
		r.fail(errors.New("it changes users or permissions"))
	case commandBulkImport:
		r.fail(ErrBulkImport)
	default:
		r.fail(fmt.Errorf("its command %d is newer than this program", command))
	}
}
