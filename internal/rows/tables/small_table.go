package tables

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// maxSmallTable is the size of the rows of a table, as JSON, up to which SmallTable keeps them in memory.
const maxSmallTable = 1 << 20

// SystemRows is SmallTable for a table of the database mysql in a data directory.
// It applies no redo log, so the rows may be outdated unless the server was shut down.
func SystemRows(ctx context.Context, dir fs.FS, table string) (rows []analyze.Row, ok bool) {
	if _, err := fs.Stat(dir, dictionaryFile); err == nil {
		storage := &galera.Storage{Snapshot: &innodb.Snapshot{}, FS: dir, Files: map[string]string{dictionaryFile: dictionaryFile}}
		d := &mysqlDictionary{catalog: newCatalog("", storage)}
		if err := d.open(ctx); err != nil {
			return nil, false
		}
		return d.catalog.SmallTable(ctx, "mysql", table)
	}

	c, err := OpenFiles(ctx, "", dir, []string{"mysql/" + table + ".frm", "mysql/" + table + ".ibd"}, nil)
	if err != nil {
		return nil, false
	}
	return c.SmallTable(ctx, "mysql", table)
}

// SmallTable returns all rows of an InnoDB table that has only text and numbers. ok is false unless it is small, and was read exactly.
func (c *Catalog) SmallTable(ctx context.Context, database, table string) (rows []analyze.Row, ok bool) {
	e := c.Find(database, table)
	if e == nil {
		return nil, false
	}
	t, err := c.Open(ctx, e)
	if err != nil {
		return nil, false
	}
	defer t.Close()

	var encoded bytes.Buffer
	result, err := Scan{
		Encode: func(out []byte, row *Row) ([]byte, error) {
			text, err := json.Marshal(row.texts())
			return append(out, text...), err
		},
		Write: func(chunk []byte) error {
			if encoded.Write(chunk); encoded.Len() > maxSmallTable {
				return errors.New("the table is not small")
			}
			return nil
		},
		Progress: func(int64) {},
	}.Run(ctx, t)
	if err != nil || len(result.Losses)+len(result.Doubts) > 0 {
		return nil, false
	}

	for decoder := json.NewDecoder(&encoded); ; {
		var row analyze.Row
		if err := decoder.Decode(&row); err != nil {
			return rows, errors.Is(err, io.EOF)
		}
		rows = append(rows, row)
	}
}

func (r *Row) texts() analyze.Row {
	texts := analyze.Row{}
	for _, c := range r.table.Columns {
		switch value := r.Value(c); {
		case value == nil:
		case c.Type == rowlog.Char || c.Type == rowlog.VarChar:
			texts[c.Name] = strings.TrimRight(string(value), " ")
		default:
			literal, _ := c.AppendSQL(nil, value) // the caller cannot parse an empty one
			texts[c.Name] = string(literal)
		}
	}
	return texts
}
