package backups

import (
	"context"
	"io/fs"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/feature/tables"
)

// sharedFileAlias makes the catalog list the tables in MySQL's mysql.ibd, which it leaves out under that name.
const sharedFileAlias = "mysql/shared.ibd"

type withAlias struct{ dir fs.FS }

func (a withAlias) Open(name string) (fs.File, error) {
	if name == sharedFileAlias {
		name = "mysql.ibd"
	}
	return a.dir.Open(name)
}

// readSystemRows returns the rows of a small InnoDB table of the database mysql, nil if they cannot be read.
// It applies no redo log, so they may be outdated unless the server was shut down.
func readSystemRows(ctx context.Context, dir fs.FS, table string) []analyze.Row {
	names := []string{"mysql/" + table + ".frm", "mysql/" + table + ".ibd"}
	if _, err := fs.Stat(dir, "mysql.ibd"); err == nil {
		names = []string{sharedFileAlias}
	}

	c, err := tables.OpenFiles(ctx, "", withAlias{dir}, names, nil)
	if err != nil {
		return nil
	}
	rows, _ := c.SmallTable(ctx, "mysql", table)
	return rows
}
