package dump

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/tables"
	"github.com/lastwrite/lastwrite/internal/format/tabledef"
)

// defaultPacketLimit is max_allowed_packet of MariaDB's client and server (client/mysql.cc, sql/sys_vars.cc).
const defaultPacketLimit = 16 << 20

// FromInnoDB returns the selected tables of a catalog. peers opens the other nodes, which are searched for lost rows.
func FromInnoDB(c *tables.Catalog, selection *tables.Selection, peers func() ([]*tables.Catalog, error)) *Source {
	s := &Source{Header: headerOf(c), prologue: tabledef.Session}
	for _, e := range inLoadOrder(selection.Filter(c.Entries)) {
		s.Tables = append(s.Tables, Entry{e.Database, e.Table, func(ctx context.Context) (table, error) {
			t, err := c.Open(ctx, e)
			if err != nil {
				return nil, err
			}
			create, err := t.Definition.CreateStatement()
			if err != nil {
				t.Close()
				return nil, err
			}
			return &innodbTable{t, c, create, peers}, nil
		}})
	}
	return s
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
	h := Header{Node: c.Node, Title: c.Label(), Warnings: slices.Clone(c.Doubts)}
	if p := snapshot.Position; !p.UUID.IsZero() && p.Seqno >= 0 {
		h.UUID, h.Seqno = p.UUID.String(), &p.Seqno
		h.Notes = append(h.Notes, fmt.Sprintf("Galera position: %s:%d", h.UUID, p.Seqno))
	}
	if doubt := c.PositionDoubt(); doubt != "" {
		h.Notes = append(h.Notes, prose.Sentence(doubt)+".")
	}
	switch {
	case snapshot.Unrecovered != "":
		h.Warnings = append(h.Warnings, "the pages were read as they are, so rows may be missing, repeated, outdated or uncommitted: "+snapshot.Unrecovered)
	case snapshot.System() == nil:
		h.Notes = append(h.Notes, "There is no redo log or undo log, so the pages were read as they are.",
			"The rows are exact only if the server had shut down cleanly or exported the table.")
	case snapshot.AppliesRedo:
		h.Notes = append(h.Notes, "The redo log was applied in memory.")
	}
	if n := snapshot.Uncommitted(); n > 0 {
		h.Notes = append(h.Notes, fmt.Sprintf("The changes of %s are left out.", prose.Count(n, "uncommitted transaction")))
	}
	h.Notes = append(h.Notes, "Views, triggers, routines, events and accounts are not included.")
	return h
}

type innodbTable struct {
	*tables.Table
	catalog *tables.Catalog
	create  string
	peers   func() ([]*tables.Catalog, error)
}

func (t *innodbTable) size() Size { return Size{t.Bytes(), t.FileBytes()} }

func (t *innodbTable) write(ctx context.Context, out *output, progress func(int64)) (*tables.Result, error) {
	if out.sql("\n"); t.Database != "" {
		out.sql("%s;\nUSE %s;\n", t.catalog.CreateDatabase(t.Database), tabledef.QuoteName(t.Database))
	}
	before, after := t.Definition.SessionSettings()
	out.sql("%s", before)
	out.definition(t.create)
	writeRows := t.writeSQL
	if out.format == JSONL {
		writeRows = t.writeJSON
	}
	result, err := writeRows(ctx, out, progress)
	if err != nil {
		return nil, err
	}
	if out.sql("%s", after); out.format == SQL {
		result.Notes = append(result.Notes, t.Definition.Warnings()...)
	}
	if len(result.Losses) == 0 {
		return result, nil
	}
	peers, err := t.peers()
	for i := 0; i < len(peers) && err == nil; i++ {
		err = peers[i].LookUp(ctx, t.Entry, result.Losses)
	}
	return result, err
}

// writeSQL writes one INSERT for each chunk, with one row in each line.
func (t *innodbTable) writeSQL(ctx context.Context, out *output, progress func(int64)) (*tables.Result, error) {
	columns := lists.Where(t.Columns, func(c tables.Column) bool { return c.IsInserted })
	names := lists.Map(columns, func(c tables.Column) string { return tabledef.QuoteName(c.Name) })
	insert := fmt.Sprintf("INSERT INTO %s (%s) VALUES", tabledef.QuoteName(t.Definition.Name), strings.Join(names, ","))
	longest := 0
	result, err := tables.Scan{
		Encode: func(text []byte, row *tables.Row) ([]byte, error) {
			return row.AppendSQL(append(text, ",\n"...), columns)
		},
		Write: func(chunk []byte) error {
			longest = max(longest, len(insert)+len(chunk))
			out.sql("%s", insert)
			_, err := out.Write(chunk[len(","):])
			out.sql(";\n")
			return err
		},
		Progress: progress,
	}.Run(ctx, t.Table)
	if err == nil && longest >= defaultPacketLimit {
		result.Notes = append(result.Notes, fmt.Sprintf("to load it, client and server need a max_allowed_packet of %dM", longest>>20+2))
	}
	return result, err
}

func (t *innodbTable) writeJSON(ctx context.Context, out *output, progress func(int64)) (*tables.Result, error) {
	start, prefixes := out.jsonPrefixes(lists.Map(t.Columns, func(c tables.Column) string { return c.Name }))
	return tables.Scan{
		Encode: func(text []byte, row *tables.Row) (_ []byte, err error) {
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
		},
		Write: func(chunk []byte) error {
			_, err := out.Write(chunk)
			return err
		},
		Progress: progress,
	}.Run(ctx, t.Table)
}
