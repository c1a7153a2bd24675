package tables

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/btree"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A PartialRow is a row of which some off-page values are unreadable.
type PartialRow struct {
	Partition string   `json:"partition,omitempty"`
	Key       string   `json:"key"`
	Columns   []string `json:"columns"`
	Cause     string   `json:"cause"` // the first
	// Peers say whether other nodes have the row.
	Peers []string `json:"peers,omitempty"`
}

// String describes what is lost in one line.
func (p PartialRow) String() string {
	values := prose.Either(len(p.Columns) == 1, "the value", "the values")
	partition := prose.If(p.Partition != "", " of partition %s", p.Partition)
	return fmt.Sprintf("%s of %s in the row %s%s (%s)", values, strings.Join(p.Columns, ", "), p.Key, partition, p.Cause)
}

// A Salvage reads the rows that a Scan could not deliver exactly. An error of a function makes that row a loss.
type Salvage struct {
	// Partial takes a row whose unreadable values are nil.
	Partial func(*Row) error
	// Unverified takes a row of a leaf whose checksum is wrong. Any of its values may be wrong, so it stays a loss.
	Unverified func(*Row) error
}

// A damagedLeaf is unreadable, or has a partial row.
type damagedLeaf struct {
	partition *partition
	number    uint32
}

// Run visits the damaged leaves that a scan with SetsPartialRowsAside has found, and completes its result.
func (s Salvage) Run(ctx context.Context, t *Table, result *Result) error {
	var current *partition
	var strict, lenient *btree.Reader
	for _, leaf := range result.damaged {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if leaf.partition != current {
			t.Close()
			current = leaf.partition
			if err := current.file.open(); err != nil {
				return err
			}
			strict = current.index.NewReader()
			lenient = current.index.In(unverifiedPages{current.space}).NewReader()
		}
		row := &Row{table: t, positions: current.positions}
		if records, err := strict.Leaf(leaf.number); err == nil {
			s.addPartial(result, current.name, strict, records, row)
		} else if records, err := lenient.Leaf(leaf.number); err == nil {
			s.addUnverified(result, lenient, records, row)
		}
	}
	return nil
}

func (s Salvage) addPartial(result *Result, partition string, reader *btree.Reader, records []btree.Row, row *Row) {
	for i := range records {
		err := reader.Complete(&records[i])
		row.values = records[i].Values
		columns := row.lostColumns(err)
		if columns == nil {
			continue
		}
		key := string(row.AppendKey(nil))
		if invalid := s.Partial(row); invalid != nil {
			result.Losses = append(result.Losses, Loss{Partition: partition, After: key, Before: key, Cause: invalid.Error(), Rows: 1, firstKey: key})
			continue
		}
		names := lists.Map(columns, func(c Column) string { return c.Name })
		result.Partial = append(result.Partial, PartialRow{Partition: partition, Key: key, Columns: names, Cause: errors.Unwrap(err).Error()})
	}
}

func (s Salvage) addUnverified(result *Result, reader *btree.Reader, records []btree.Row, row *Row) {
	for i := range records {
		row.values = records[i].Values
		if reader.Complete(&records[i]) == nil && s.Unverified(row) == nil {
			result.Unverified++
		}
	}
}

// lostColumns returns the columns of a partial row that err of Reader.Complete names. It returns nil for any
// other row, and for one that cannot be loaded without them.
func (r *Row) lostColumns(err error) []Column {
	offPage, isPartial := errors.AsType[*btree.OffPageError](err)
	if !isPartial {
		return nil
	}
	columns := lists.Where(r.table.stored, func(c Column) bool { return slices.Contains(offPage.Fields, r.positions[c.Stored]) })
	if len(columns) == 0 || slices.ContainsFunc(columns, func(c Column) bool { return !c.HasPlaceholder() }) {
		return nil
	}
	return columns
}

// ValueOrPlaceholder is Value for a partial row: the lost value of a NOT NULL column is empty.
func (r *Row) ValueOrPlaceholder(c Column) []byte {
	if value := r.Value(c); value != nil || c.IsNullable {
		return value
	}
	return []byte{}
}

// unverifiedPages reads a tablespace without regard to checksums.
type unverifiedPages struct{ *innodb.Tablespace }

func (u unverifiedPages) Read(number uint32, page []byte) error {
	return u.ReadUnverified(number, page)
}
