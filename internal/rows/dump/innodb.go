package dump

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// defaultPacketLimit is max_allowed_packet of MariaDB's client and server (client/mysql.cc, sql/sys_vars.cc).
const defaultPacketLimit = 16 << 20

// FromInnoDB returns the selected tables and objects of a catalog. peers opens the other nodes, which are searched for lost rows.
func FromInnoDB(c *tables.Catalog, selection *tables.Selection, withAccounts bool, peers func() ([]*tables.Catalog, error)) *Source {
	s := &Source{Header: headerOf(c), prologue: tabledef.Session, databases: c.Databases()}
	s.collationOf = func(database string) string { return ddl.Collation(c.CreateDatabase(database)) }
	s.hasEntireServer = len(c.UnreadKinds()) == 0 && !c.IsMySQL57()
	s.Header.Notes = append(s.Header.Notes, omissions(c, withAccounts, selection.IsAll())...)
	if withAccounts { // they are the definers of the objects
		s.addAccounts(c)
	}
	s.addObjects(c, selection)
	for _, e := range inLoadOrder(selection.Filter(c.Entries)) {
		entry := Entry{Database: e.Database, Table: e.Table, describe: describeEntry(e)}
		if d, err := e.Definition(); err == nil {
			create, err := d.CreateStatement()
			if err == nil && s.addOtherEngine(c, e, d, create) {
				continue
			}
			entry.isUnsafe = errors.Is(err, sqltext.ErrUnsafe)
		}

		entry.open = func(ctx context.Context) (table, error) {
			t, err := c.Open(ctx, e)
			if err != nil {
				return nil, err
			}
			create, err := t.Definition.CreateStatement()
			if err != nil {
				t.Close()
				return nil, err
			}
			return &innodbTable{Table: t, catalog: c, create: create, peers: peers}, nil
		}
		s.Tables = append(s.Tables, entry)
	}
	s.addEmptyDatabases(selection)
	return s
}

func describeEntry(e *tables.Entry) func() *pointintime.BackupTable {
	return func() *pointintime.BackupTable {
		t := &pointintime.BackupTable{Name: pointintime.Name{Database: e.Database, Object: e.Table}}
		d, err := e.Definition()
		create := ""
		if err == nil {
			create, err = d.CreateStatement()
		}
		if err != nil {
			t.Fault = err.Error()
			return t
		}
		t.Statements = []string{create}
		t.IsSequence = d.IsSequence
		t.Fits = d.Fits
		t.HasOtherEngine = d.Engine != "InnoDB"
		t.HasZoneColumns = !d.RecomputesExactly()
		t.Fault = prose.If(d.Engine != "InnoDB", "its engine is %s, whose rows are not read", d.Engine)
		return t
	}
}

// inLoadOrder puts sequences first, since a DEFAULT can refer to them, and system-versioned tables last, since older servers stop at them.
func inLoadOrder(entries []*tables.Entry) []*tables.Entry {
	var sequences, others, versioned []*tables.Entry
	for _, e := range entries {
		switch d, err := e.Definition(); {
		case err == nil && d.IsSequence:
			sequences = append(sequences, e)
		case err == nil && d.IsVersioned:
			versioned = append(versioned, e)
		default:
			others = append(others, e)
		}
	}
	return slices.Concat(sequences, others, versioned)
}

func headerOf(c *tables.Catalog) Header {
	snapshot := c.Snapshot
	h := Header{Node: c.Node, Title: c.Label(), Warnings: slices.Clone(c.Doubts), IsUnverified: c.IsUnverified}
	if p := snapshot.Position; !p.UUID.IsZero() && p.Seqno >= 0 {
		h.UUID, h.Seqno = p.UUID.String(), &p.Seqno
		h.Notes = append(h.Notes, fmt.Sprintf("Galera position: %s:%d", h.UUID, p.Seqno))
	}
	if doubt := c.PositionDoubt(); doubt != "" {
		h.Notes = append(h.Notes, prose.Sentence(doubt)+".")
	}
	switch {
	case snapshot.Unrecovered != "" && snapshot.AppliesRedo:
		h.Warnings = append(h.Warnings, "the redo log was applied, but uncommitted changes were not reversed: "+snapshot.Unrecovered)
	case snapshot.Unrecovered != "":
		h.Warnings = append(h.Warnings, "the pages were read as they are, so rows may be missing, repeated, outdated or uncommitted: "+snapshot.Unrecovered)
	case c.IsUnverified:
		h.Notes = append(h.Notes, "Without the system tablespace, no redo log or undo log can be applied, so the pages were read as they are.",
			"The rows are exact only if the server had shut down cleanly or exported the table.")
	case snapshot.AppliesRedo:
		h.Notes = append(h.Notes, "The redo log was applied in memory.")
	}
	if n := snapshot.Uncommitted(); n > 0 {
		h.Notes = append(h.Notes, fmt.Sprintf("The changes of %s are left out.", prose.Count(n, "uncommitted transaction")))
	}
	return h
}

type innodbTable struct {
	*tables.Table
	catalog *tables.Catalog
	create  string
	peers   func() ([]*tables.Catalog, error)

	superseded map[tables.RowID]bool
}

func (t *innodbTable) size() Size { return Size{t.Bytes(), t.FileBytes()} }

func (t *innodbTable) write(ctx context.Context, out *output, progress func(int64)) (*tables.Result, error) {
	out.use(useDatabase(t.catalog, t.Database))
	before, after := t.Definition.SessionSettings()
	out.sql("%s", before)
	out.definition(t.create)
	result, err := t.writeRows(ctx, out, progress)
	if err != nil {
		return nil, err
	}
	if z := newZoneCheck(out, pointintime.Name{Database: t.Database, Object: t.Entry.Table}, t.Definition); z != nil {
		if err := z.compareWithStored(ctx, t); err != nil {
			return nil, err
		}
		result.Notes = append(result.Notes, z.note(true))
	}
	if out.sql("%s", after); out.format == SQL {
		result.Notes = append(result.Notes, t.Definition.Warnings()...)
	}
	if doubt := t.CounterDoubt(); doubt != "" {
		result.Notes = append(result.Notes, doubt)
	}
	if len(result.Losses)+len(result.Partial) == 0 {
		return result, nil
	}
	peers, err := t.peers()
	for i := 0; i < len(peers) && err == nil; i++ {
		err = peers[i].LookUp(ctx, t.Entry, result)
	}
	return result, err
}

// writeRows sets aside the rows that would stop the load.
func (t *innodbTable) writeRows(ctx context.Context, out *output, progress func(int64)) (result *tables.Result, err error) {
	if out.omitsRows {
		return &tables.Result{}, nil
	}
	if t.IsInDoubt() {
		if t.superseded, err = t.Superseded(ctx); err != nil {
			return nil, err
		}
	}
	columns := lists.Where(t.Columns, func(c tables.Column) bool { return c.IsInserted })
	conflict := func(text []byte, row *tables.Row) ([]byte, error) { // a literal has no line break
		text, err := row.AppendSQL(append(text, "-- conflict: "...), columns)
		return append(text, '\n'), err
	}
	writeConflicts := func(chunk []byte) error { return out.comments(chunk, "") }
	if out.format == JSONL {
		conflict, writeConflicts = t.jsonEncoder(out, "conflict"), out.writeChunk
		result, err = t.scan(ctx, false, t.jsonEncoder(out, "row"), out.writeChunk, progress)
	} else {
		result, err = t.writeSQL(ctx, out, columns, progress)
	}
	if err == nil {
		err = t.salvage(ctx, out, columns, result)
	}
	if err != nil || len(t.superseded) == 0 {
		return result, err
	}
	result.Conflicts = int64(len(t.superseded))
	result.Rows -= result.Conflicts
	_, err = t.scan(ctx, true, conflict, writeConflicts, func(int64) {})
	return result, err
}

type encoder func(text []byte, row *tables.Row) ([]byte, error)

// scan writes the superseded rows, or the others.
func (t *innodbTable) scan(ctx context.Context, areSuperseded bool, encode encoder, write func([]byte) error, progress func(int64)) (*tables.Result, error) {
	s := tables.Scan{Encode: encode, Write: write, Progress: progress, SetsPartialRowsAside: true}
	if len(t.superseded) > 0 {
		s.Encode = func(text []byte, row *tables.Row) ([]byte, error) {
			if t.superseded[row.ID] != areSuperseded {
				return text, nil
			}
			return encode(text, row)
		}
	}
	return s.Run(ctx, t.Table)
}

// writeSQL writes one INSERT for each chunk, with one row in each line. Of a table in doubt, the server
// ignores and prints the rows that only a collation or a prefix makes equal.
func (t *innodbTable) writeSQL(ctx context.Context, out *output, columns []tables.Column, progress func(int64)) (*tables.Result, error) {
	isLenient := t.IsInDoubt() && !t.catalog.IsUnverified || len(t.superseded) > 0
	w := &inserter{out: out, head: t.insertStatement(columns, isLenient), isLenient: isLenient}
	encode := func(text []byte, row *tables.Row) ([]byte, error) {
		return row.AppendSQL(append(text, rowStart...), columns)
	}
	result, err := t.scan(ctx, false, encode, w.writeChunk, progress)
	if err == nil && w.note() != "" {
		result.Notes = append(result.Notes, w.note())
	}
	return result, err
}

// insertStatement returns the text that precedes the rows.
func (t *innodbTable) insertStatement(columns []tables.Column, isLenient bool) string {
	names := lists.Map(columns, func(c tables.Column) string { return tabledef.QuoteName(c.Name) })
	return fmt.Sprintf("INSERT %sINTO %s (%s) VALUES", prose.If(isLenient, "IGNORE "), tabledef.QuoteName(t.Definition.Name), strings.Join(names, ","))
}

func (t *innodbTable) jsonEncoder(out *output, key string) encoder {
	start, prefixes := out.jsonPrefixes(key, lists.Map(t.Columns, func(c tables.Column) string { return c.Name }))
	return func(text []byte, row *tables.Row) (_ []byte, err error) {
		text = append(text, start...)
		for i, c := range t.Columns {
			text = append(text, prefixes[i]...)
			if stored := row.Value(c); stored == nil {
				text = append(text, "null"...)
			} else if text, err = c.AppendJSON(text, stored); err != nil {
				return nil, err
			}
		}
		return append(text, "}}\n"...), nil
	}
}
