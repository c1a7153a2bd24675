package dump

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"math"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/internal/rows/database"
	"github.com/lastwrite/lastwrite/internal/rows/rebuild"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// FromSQLite returns the selected tables of the databases that were rebuilt in dir, and a function that closes them.
func FromSQLite(ctx context.Context, node string, state *rebuild.State, dir string, selection *tables.Selection) (_ *Source, closeAll func()) {
	s := &Source{dialect: sqlout.SQLite, prologue: "PRAGMA foreign_keys = OFF;\nBEGIN;\n", epilogue: "COMMIT;\n"}
	s.Header = Header{Node: node, Index: state.Index, Title: node + " at index " + prose.Number(state.Index), Warnings: state.Unsafe}
	s.Header.Notes = []string{"The rows are those after the node's last log entry, which the cluster may not have committed.",
		"Only the replicated databases are included, not a member's own, such as local.db of Incus."}
	var readers []*database.Reader
	for _, d := range state.Databases {
		r, err := database.OpenReader(ctx, filepath.Join(dir, d.File))
		if err != nil {
			s.Tables = append(s.Tables, Entry{Database: d.Name, Table: "*", open: func(context.Context) (table, error) { return nil, database.ErrUnreadable }})
			continue
		}
		readers = append(readers, r)
		s.addSQLite(d.Name, r, selection)
	}
	if n := len(s.Tables); n > 0 && s.Tables[0].Database != s.Tables[n-1].Database {
		s.Header.Notes = append(s.Header.Notes, "The tables belong to several databases. To load one of them, dump it with --table 'DATABASE.*'.")
	}
	return s, func() {
		for _, r := range readers {
			r.Close()
		}
	}
}

// addSQLite adds the selected tables. If that is all of them, the views follow the last.
func (s *Source) addSQLite(databaseName string, r *database.Reader, selection *tables.Selection) {
	names, isWhole := r.Tables(), true
	for i, name := range names {
		if !selection.Has(databaseName, name) {
			isWhole = false
			continue
		}
		s.Tables = append(s.Tables, Entry{Database: databaseName, Table: name, open: func(ctx context.Context) (table, error) {
			t, err := r.Table(ctx, name)
			if err == nil && isWhole && i == len(names)-1 {
				t.Finish = append(t.Finish, r.Views()...)
			}
			return sqliteTable{t}, err
		}})
	}
}

type sqliteTable struct{ *database.TableReader }

func (t sqliteTable) size() Size { return Size{Rows: t.Bytes} }

func (sqliteTable) Close() {}

func (t sqliteTable) write(ctx context.Context, out *output, _ func(int64)) (*tables.Result, error) {
	out.sql("\n")
	out.definition(withoutOpenComment(t.Create))
	result := &tables.Result{}
	start, prefixes := out.jsonPrefixes("row", t.Columns)
	var last []any
	var line []byte
	damage, err := t.Rows(ctx, func(row []any) {
		result.Rows, last = result.Rows+1, row
		if out.format == SQL {
			out.sql("%s;\n", t.Insert(row))
			return
		}
		line = append(line[:0], start...)
		for i, value := range row {
			line = appendSQLiteJSON(append(line, prefixes[i]...), value)
		}
		fmt.Fprintf(out, "%s}}\n", line)
	})
	if damage != "" {
		after := cmp.Or(t.Key(last), prose.If(result.Rows > 0, "row %d", result.Rows))
		result.Losses = []tables.Loss{{After: after, Cause: damage, Pages: 1}}
	}
	for _, statement := range t.Finish {
		out.sql("%s;\n", withoutOpenComment(statement))
	}
	return result, err
}

// withoutOpenComment keeps a comment at the end of a stored statement from hiding the semicolon.
func withoutOpenComment(statement string) string {
	return statement + prose.If(strings.LastIndex(statement, "--") > strings.LastIndex(statement, "\n"), "\n")
}

func appendSQLiteJSON(out []byte, value any) []byte {
	switch v := value.(type) {
	case []byte:
		value = map[string]string{"base64": base64.StdEncoding.EncodeToString(v)}
	case string:
		if !utf8.ValidString(v) {
			return appendSQLiteJSON(out, []byte(v))
		}
	case float64:
		if math.IsInf(v, 0) {
			return append(out, prose.Either(v > 0, "9e999", "-9e999")...)
		}
	}
	return append(out, toJSON(value)...)
}
