package sdi

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// A Definition adds what the dictionary of MySQL 8 has and a .frm file has not.
type Definition struct {
	frm.Definition
	Database, Name    string
	ForeignKeys       []ForeignKey
	Placements        []Placement // one for each field
	Storage           []Storage
	UsedAutoIncrement uint64 // as of the last DDL statement
	HasClusteredKey   bool   // the first index; otherwise InnoDB clusters by DB_ROW_ID
}

// A ForeignKey is a constraint. Its actions are SQL, or "" for the default.
type ForeignKey struct {
	Name, ParentDatabase, ParentTable string
	Columns, ParentColumns            []string
	OnDelete, OnUpdate                string
}

// A Placement says which records have a column, and where.
type Placement struct {
	IsSystem                     bool // DB_ROW_ID, DB_TRX_ID or DB_ROLL_PTR
	PhysicalPosition             int  // -1 if none is recorded
	VersionAdded, VersionDropped int
	HasInstantDefault            bool
	InstantDefault               []byte // as InnoDB stores it; nil for NULL
}

// Storage locates the clustered index of a table or partition.
type Storage struct {
	Partition         string // as in the file name: p0, or p0#sp#p0sp1
	SpaceID, RootPage uint32
	IndexID           uint64
	TableID, Version  uint64 // of its row in mysql.innodb_dynamic_metadata
	InstantColumns    int    // the columns before the first instant ADD of MySQL 8.0.12 to 8.0.28, else 0
}

// Values of mysql/mysql-server sql/dd/types/{foreign_key,index,index_element,check_constraint}.h.
var (
	ruleNames  = map[int]string{2: "RESTRICT", 3: "CASCADE", 4: "SET NULL", 5: "SET DEFAULT"}
	indexKinds = map[int]frm.IndexKind{primaryKey: frm.PrimaryIndex, uniqueIndex: frm.UniqueIndex, 3: frm.PlainIndex, 4: frm.FulltextIndex, 5: frm.SpatialIndex}
)

const btreeAlgorithm, descendingOrder, notEnforced = 2, 3, 1

// ParseDefinition reads all of the JSON of a table.
func ParseDefinition(text []byte) (*Definition, error) {
	var doc document
	if err := json.Unmarshal(text, &doc); err != nil || doc.Type != "Table" || len(doc.Table.Columns) == 0 {
		return nil, ErrMalformed
	}
	t := &doc.Table
	d := &Definition{Database: t.Database, Name: t.Name, Storage: t.storage(), HasClusteredKey: len(t.Indexes) > 0 && !t.Indexes[0].Hidden}
	d.Definition = frm.Definition{Engine: t.Engine, Collation: t.Collation, Comment: t.Comment, Options: t.options()}
	d.UsedAutoIncrement = t.Private.number("autoinc")
	for _, c := range t.Columns {
		placement, err := c.placement()
		if err != nil {
			return nil, ErrMalformed
		}
		d.Fields, d.Placements = append(d.Fields, c.field()), append(d.Placements, placement)
	}
	for _, x := range t.Indexes {
		index := x.definition(t)
		if index.Kind == "" || slices.ContainsFunc(index.Parts, func(p frm.IndexPart) bool { return doc.columnName(p.Column) == "" }) {
			return nil, ErrMalformed
		}
		if !x.Hidden {
			d.Indexes = append(d.Indexes, index)
		}
	}
	for _, k := range t.ForeignKeys {
		key := ForeignKey{Name: k.Name, ParentDatabase: k.Database, ParentTable: k.Table, OnDelete: ruleNames[k.OnDelete], OnUpdate: ruleNames[k.OnUpdate]}
		key.Columns, key.ParentColumns = doc.keyColumns(&k)
		d.ForeignKeys = append(d.ForeignKeys, key)
	}
	for _, c := range t.Checks {
		d.Checks = append(d.Checks, frm.Check{Name: c.Name, Expression: string(c.Clause), IsNotEnforced: c.State == notEnforced})
	}
	var err error
	if d.Partitioning, err = t.partitioning(); err != nil {
		d.Unsupported = err.Error()
	}
	return d, nil
}

func (d *document) keyColumns(k *foreignKey) (child, parent []string) {
	for _, e := range k.Elements {
		child, parent = append(child, d.columnName(e.Column)), append(parent, e.Parent)
	}
	return child, parent
}

func (c *column) field() frm.Field {
	f := frm.Field{
		Name: c.Name, Comment: c.Comment, Type: columnTypes[c.Type], Length: int(min(c.Length, math.MaxInt32)), Scale: int(c.Scale),
		Collation: c.Collation, HasExplicitCollation: c.HasExplicitCollation, HasNoDefault: c.HasNoDefault,
		IsUnsigned: c.Unsigned, IsNullable: c.Nullable, IsAutoIncrement: c.IsAutoIncrement, IsVirtual: c.IsVirtual,
		IsInvisible: c.Hidden == hiddenByUser, IsHidden: c.Hidden == hiddenByEngine || c.Hidden == hiddenBySQL,
		Generation: c.Expression, DefaultsToNow: strings.HasPrefix(c.DefaultOption, "CURRENT_TIMESTAMP"), UpdatesToNow: c.UpdateOption != "",
	}
	for _, label := range c.Elements {
		f.Labels = append(f.Labels, string(label.Name))
	}
	if f.Labels == nil { // the declaration loses labels that utf8mb3 cannot express
		f.DeclaredType = c.DeclaredType
	}
	if f.Type == rowlog.Date {
		f.Type = rowlog.NewDate
	}
	if !f.DefaultsToNow {
		f.DefaultExpression = c.DefaultOption
	}
	if !c.HasNoDefault && !c.IsDefaultNull {
		f.Default = c.Default
	}
	if f.Type == rowlog.Geometry && !c.HasNoSRID {
		f.Options = append(f.Options, fmt.Sprint("SRID ", c.SRID))
	}
	if c.Options.number("not_secondary") != 0 {
		f.Options = append(f.Options, "NOT SECONDARY")
	}
	return f
}

func (c *column) placement() (p Placement, err error) {
	p = Placement{
		IsSystem:         c.Hidden == hiddenByEngine && slices.Contains([]string{"DB_ROW_ID", "DB_TRX_ID", "DB_ROLL_PTR"}, c.Name),
		PhysicalPosition: -1, HasInstantDefault: c.Private.has("default") || c.Private.has("default_null"),
		VersionAdded: int(uint16(c.Private.number("version_added"))), VersionDropped: int(uint16(c.Private.number("version_dropped"))),
	}
	if c.Private.has("physical_pos") {
		// The other bits locate a key prefix (storage/innobase/include/dict0mem.h get_col_phy_pos).
		p.PhysicalPosition = int(c.Private.number("physical_pos") & 0x7fff)
	}
	if value, ok := c.Private.get("default"); ok {
		p.InstantDefault, err = hex.AppendDecode([]byte{}, []byte(value))
	}
	return p, err
}

func (x *index) definition(t *table) frm.Index {
	out := frm.Index{Name: x.Name, Comment: x.Comment, Kind: indexKinds[x.Type]}
	out.Parser, _ = x.Options.get("parser_name")
	for _, e := range x.Elements {
		if !e.Hidden {
			part := frm.KeyPart{Column: e.Column, Length: int(uint16(e.Length))}
			out.Parts = append(out.Parts, frm.IndexPart{KeyPart: part, IsDescending: e.Order == descendingOrder})
		}
	}
	if x.HasExplicitAlgorithm && x.Algorithm == btreeAlgorithm {
		out.Options = append(out.Options, "USING BTREE")
	}
	if size := x.Options.number("block_size"); size != 0 && size != t.Options.number("key_block_size") {
		out.Options = append(out.Options, fmt.Sprint("KEY_BLOCK_SIZE=", size))
	}
	if !x.IsVisible {
		out.Options = append(out.Options, "INVISIBLE")
	}
	return out
}

// options omits TABLESPACE and DATA DIRECTORY, which need not exist where the table is created.
func (t *table) options() []string {
	options := t.Options.options("min_rows", "max_rows", "avg_row_length", "checksum", "delay_key_write",
		"stats_sample_pages", "key_block_size", "autoextend_size")
	for _, key := range []string{"pack_keys", "stats_persistent"} {
		if t.Options.has(key) {
			options = append(options, fmt.Sprint(strings.ToUpper(key), "=", t.Options.number(key)))
		}
	}
	if choice := t.Options.number("stats_auto_recalc"); choice != 0 { // default, on or off
		options = append(options, fmt.Sprint("STATS_AUTO_RECALC=", choice%2))
	}
	if format, ok := frm.RowFormats[int(t.Options.number("row_type"))]; ok {
		options = append(options, "ROW_FORMAT="+format)
	}
	if algorithm, _ := t.Options.get("compress"); algorithm != "" {
		options = append(options, "COMPRESSION="+sqltext.Quote(algorithm))
	}
	return options
}
