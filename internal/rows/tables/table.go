package tables

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/btree"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A Table is an open table. The caller closes it.
type Table struct {
	*Entry
	Definition *tabledef.Table
	Columns    []Column // those that have a stored value

	catalog    *Catalog
	stored     []Column // with the dropped ones of MySQL
	key        []keyPart
	partitions []*partition
	doubts     []string
}

// A partition is the clustered index of a table, or of one of its partitions.
type partition struct {
	name      string // "" if the table has none
	number    int
	snapshot  *innodb.Snapshot
	space     *innodb.Tablespace
	file      *tableFile // open only while the partition is read
	index     *btree.Index
	positions []int // of the stored columns in a row
	isEmptied bool
	err       error // why there is no index
}

// Open opens a table. The error says why none of its rows can be read.
func (c *Catalog) Open(ctx context.Context, e *Entry) (*Table, error) {
	d, err := e.Definition()
	switch {
	case err != nil:
		return nil, err
	case !strings.EqualFold(d.Engine, "InnoDB"):
		return nil, fmt.Errorf("its engine is %s, not InnoDB", d.Engine)
	case d.Unsupported != nil:
		return nil, d.Unsupported
	case len(e.places) == 0:
		return nil, errors.New("it has a definition, but no tablespace was found")
	}
	t := &Table{Entry: e, Definition: d, catalog: c, stored: StoredColumns(d)}
	t.Columns = lists.Where(t.stored, func(c Column) bool { return c.IsData })
	if t.key, err = clusteredKey(d, t.stored, e.places[0].listed); err != nil {
		return nil, err
	}
	for _, where := range slices.Concat(e.places, e.missingPartitions(d)) {
		p := &partition{name: where.partitionName(), number: len(t.partitions)}
		p.err = t.openPartition(ctx, p, where)
		p.file.Close()
		t.partitions = append(t.partitions, p)
	}
	if !slices.ContainsFunc(t.partitions, func(p *partition) bool { return p.err == nil }) {
		return nil, t.partitions[0].err
	}
	return t, nil
}

// Close closes the files of the table.
func (t *Table) Close() {
	for _, p := range t.partitions {
		p.file.Close()
	}
}

// Key returns the columns that identify a row, nil if there are none.
func (t *Table) Key() []Column { return lists.Map(t.key, func(p keyPart) Column { return p.Column }) }

// Bytes returns the size of the pages that hold the rows, without off-page values.
func (t *Table) Bytes() (n int64) {
	for _, p := range t.partitions {
		if p.err == nil {
			n += p.index.Bytes()
		}
	}
	return n
}

// FileBytes returns the size of the tablespaces of the table, 0 for the system tablespace.
func (t *Table) FileBytes() (n int64) {
	for _, p := range t.partitions {
		if p.err == nil && p.space.Format().ID != 0 {
			n += p.space.Size()
		}
	}
	return n
}

func (p place) partitionName() string {
	if p.mysql != nil {
		return p.mysql.Partition
	}
	if at := strings.LastIndex(p.file, "#"); at >= 0 {
		_, name := frm.TableOfFile(p.file[at+1:])
		return name
	}
	return ""
}

// spaceID returns the id of the tablespace, innodb.NoID if only its file is known.
func (t *Table) spaceID(p place) (uint32, error) {
	switch {
	case p.mysql != nil:
		return p.mysql.SpaceID, nil
	case p.listed == nil:
		return innodb.NoID, nil
	case p.listed.IsDiscarded:
		return 0, errors.New("its tablespace is discarded")
	case !fitsDictionary(t.stored, p.listed):
		return 0, errDictionaryDiffers
	}
	return p.listed.Space, nil
}

func (t *Table) openPartition(ctx context.Context, p *partition, where place) error {
	id, err := t.spaceID(where)
	if err != nil {
		return err
	}
	p.snapshot = t.catalog.Snapshot
	if where.isOrphan { // the logs belong to other tables, which may have its space id
		p.snapshot = &innodb.Snapshot{KeyFiles: p.snapshot.KeyFiles}
		p.space, p.file, err = t.catalog.openIn(p.snapshot, where.file, id)
		t.doubts = append(t.doubts, "InnoDB's dictionary does not list it, so its pages were read as they are, and its foreign keys are missing")
	} else {
		p.space, p.file, err = t.catalog.openSpace(where.file, id)
	}
	if err != nil {
		return err
	}
	p.index, err = t.openIndex(ctx, p, where)
	if errors.Is(err, innodb.ErrEncrypted) && !p.space.Format().MySQL {
		return fmt.Errorf("%w, and no known key fits; pass the file of file_key_management with --key-file", err)
	} else if err != nil {
		return err
	}
	p.positions = make([]int, len(t.stored)+1)
	for position, f := range p.index.Fields {
		if f.Column != btree.NoColumn {
			p.positions[f.Column] = position
		}
	}
	used := max(p.index.AutoIncrement, t.catalog.dictionary.usedAutoIncrement(where.mysql))
	if used > 0 && slices.ContainsFunc(t.stored, func(c Column) bool { return c.IsAutoIncrement }) {
		t.Definition.AutoIncrement = max(t.Definition.AutoIncrement, used+1, used) // the last value cannot be exceeded
	}
	t.doubts = append(t.doubts, p.index.Doubts...)
	if slices.Contains(t.catalog.storage.Stale, p.space.Name()) {
		t.doubts = append(t.doubts, p.space.Name()+" is older than the other files")
	}
	if where.listed != nil {
		p.isEmptied = t.catalog.Snapshot.IsEmptied(where.listed.ID)
		if t.catalog.storage.IsChanging(where.file) {
			t.doubts = append(t.doubts, "a schema change of it was interrupted, which a server completes or reverts when it starts")
		} else if rival := t.catalog.rivalDefinition(where.listed); rival != "" {
			t.doubts = append(t.doubts, "an ALTER TABLE was interrupted, and a server may continue with the definition in "+rival)
		}
	}
	return nil
}

// openIndex opens the clustered index. Without the dictionary, only the records show whether they have a hidden document ID.
func (t *Table) openIndex(ctx context.Context, p *partition, where place) (*btree.Index, error) {
	open := func(hasDocumentID bool) (*btree.Index, error) {
		return btree.Open(ctx, p.space, p.snapshot, t.layout(where, hasDocumentID))
	}
	switch {
	case where.listed != nil:
		return open(len(where.listed.Columns) > len(t.stored))
	case where.mysql != nil, columnNamed(t.stored, documentID) >= 0:
		return open(false)
	}
	index, err := open(t.Definition.HasFulltext)
	if t.Definition.HasFulltext || err == nil && fitsFirstLeaf(index) {
		return index, err
	}
	if other, otherErr := open(true); otherErr == nil && fitsFirstLeaf(other) {
		t.doubts = append(t.doubts, "its records are 8 bytes longer than its definition, which is right only if it once had a full-text index")
		return other, nil
	}
	return index, err
}

// fitsFirstLeaf tests the layout on the first leaf that is not damaged.
func fitsFirstLeaf(index *btree.Index) bool {
	var leafErr error
	r := index.NewReader()
	err := index.Leaves(func(number uint32) bool {
		_, leafErr = r.Leaf(number)
		return leafErr != nil && !errors.Is(leafErr, btree.ErrLayout)
	})
	return err == nil && leafErr == nil
}

// IsAddedInstantly reports whether InnoDB records that a column is newer than its table.
func (t *Table) IsAddedInstantly(c Column) bool {
	return slices.ContainsFunc(t.partitions, func(p *partition) bool {
		return p.err == nil && p.positions != nil && p.index.IsAddedInstantly(p.positions[c.Stored])
	})
}

// InstantValue returns the stored value of an instantly added column in the older rows, nil if there is none.
func (t *Table) InstantValue(c Column) []byte {
	if p := t.partitions[0]; p.err == nil && p.index.IsAddedInstantly(p.positions[c.Stored]) {
		return p.index.Fields[p.positions[c.Stored]].Default
	}
	return nil
}
