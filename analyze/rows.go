package analyze

// MaxComparedBytes is the budget of each Galera node: the total size of the tablespaces whose rows the analysis reads. That takes a second or two.
const MaxComparedBytes = 256 << 20

// ColumnName is the kind of the name of a column.
const ColumnName NameKind = "column"

// A RowReader reads the committed rows of a Galera node, which takes a recovery of InnoDB in memory. The zero value reads none.
type RowReader struct {
	// SystemRows returns the rows of InnoDB tables in the database mysql, in the order of their names. It returns nil unless all are read exactly.
	SystemRows func(n *Node, tables ...string) [][]Row
	// Digests returns nil if the rows of the node are not known. It is nil itself for commands that compare no rows.
	Digests func(n *Node) *RowDigests
	// ColumnDigests returns a digest of each column of a table, nil if that has no key or cannot be read exactly.
	// The values of a single column are easy to guess, so these digests must never be stored.
	ColumnDigests func(n *Node, tablespace string) map[string]uint64
	// AcrossGap compares tables of two nodes at different positions, with the write sets between them. Any of all may supply those.
	AcrossGap func(nodes [2]*Node, all []*Node, tablespaces []string) map[string]TableResult
	// IsForBundle says that the nodes will be compared without their files, so all that a comparison may need is read.
	IsForBundle bool
}

// A TableResult says whether replication explains all differences of a table on two nodes.
type TableResult uint8

// The results.
const (
	NoVerdict TableResult = iota
	RowsAgree
	RowsDiffer
	BackfillDiffers // only in added columns: see Backfill
)

// A Row has the values that are not NULL, as text, by the names of their columns.
type Row map[string]string

// RowDigests stand for the data of a node, apart from the server's own databases.
type RowDigests struct {
	// Tables has the InnoDB tables that were read exactly, by the usual name of their tablespace.
	Tables map[string]TableDigest `json:"tables"`
	// Definitions is a digest of all tables' definitions, the stored programs, views and accounts. It is 0 if one could not be read.
	Definitions uint64 `json:"definitions"`
	// IsComplete says that Tables has every InnoDB table.
	IsComplete bool `json:"complete"`
	// Skipped are the tables that did not fit into the budget, and Unreadable the others that Tables lacks. Older bundles have neither.
	Skipped    []string `json:"skipped,omitempty"`
	Unreadable []string `json:"unreadable,omitempty"`
	// Damaged are the files of the data directory in which a damaged page has made a table unreadable.
	Damaged []string `json:"damaged,omitempty"`
	// Cascaded are those of Tables whose rows a foreign key or system versioning can change. Older bundles do not list them.
	Cascaded      []string `json:"cascaded,omitempty"`
	ListsCascaded bool     `json:"lists_cascaded,omitempty"`
	// Backfills has the tables in which each node has filled an added column by itself.
	Backfills map[string]Backfill `json:"backfills,omitempty"`
	// KeyBackfills has the tables in which such a column is a part of the key. Unlike Backfills, it separates those columns too.
	KeyBackfills map[string]Backfill `json:"key_backfills,omitempty"`
}

// A Backfill separates the values that ALTER TABLE ... ADD COLUMN computes on each node from the rest of a table.
// Each digest covers all other columns too, so that no value can be guessed by itself.
type Backfill struct {
	// Rest stands for the rows without those values. It includes the whole seconds of a time, which are replicated.
	Rest uint64 `json:"rest"`
	// Columns stand for Rest together with one added column, by its name.
	Columns map[string]uint64 `json:"columns"`
	// Zoned is for a time that was added instantly, nil without one.
	Zoned *ZonedBackfill `json:"zoned,omitempty"`
}

// A ZonedBackfill is a Backfill for nodes that have computed an added time in different time zones.
type ZonedBackfill struct {
	// Rest omits each time that may be the filled one in some time zone. It includes the whole seconds of all other times.
	Rest    uint64            `json:"rest"`
	Columns map[string]uint64 `json:"columns"`
	// Filled stands for Rest together with the whole seconds that InnoDB records for the older rows.
	Filled uint64 `json:"filled"`
}

// A TableDigest does not depend on the order of the rows, or on their format.
type TableDigest struct {
	Columns uint64 `json:"columns"` // their names and types
	Rows    int64  `json:"rows"`
	Sum     uint64 `json:"sum"`
}

// LastChanges describes the write sets in a Galera node's cache around the positions at which the members ended.
// A recovery that starts a node at a wrong position omits or repeats one of these.
type LastChanges struct {
	Tables []Table // whose rows they change, the latest first
	// HasSchemaChange says that one of the very last is a statement, whose tables are not known.
	HasSchemaChange bool
}

// A Table has its names as the server shows them.
type Table struct{ Database, Name string }
