package tables

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/aria"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/objectdef"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A SystemTable has all rows of an Aria table in the database mysql.
type SystemTable struct {
	Columns []Column

	rows [][][]byte // the values as a row event has them
}

func (c *Catalog) hasSystemTable(name string) bool {
	return c.storage.Files["mysql/"+name+".MAD"] != "" || c.storage.Files["mysql/"+name+".MAI"] != ""
}

// SystemTable reads a table of the database mysql. After damage it returns the readable rows with the error.
func (c *Catalog) SystemTable(name string) (*SystemTable, error) {
	d, err := c.readFRM("mysql/" + name + ".frm")
	if err != nil {
		return nil, err
	}
	index, readErr := c.readSmall("mysql/" + name + ".MAI")
	header, err := aria.ReadHeader(index)
	if err = cmp.Or(d.Unsupported, readErr, err); err != nil {
		return nil, err
	}
	data, closer, err := c.openRaw("mysql/" + name + ".MAD")
	if err != nil {
		return nil, err
	}
	defer closer.Close()
	t := &SystemTable{Columns: StoredColumns(d)}
	var misfit error
	err = header.Each(data.At, data.Size, func(row [][]byte) {
		if len(row) == len(t.Columns) {
			t.rows = append(t.rows, row)
		} else {
			misfit = errors.New("its rows do not fit its .frm file")
		}
	})
	if err = cmp.Or(err, misfit); err == nil && uint64(len(t.rows)) < header.Rows && (data.Size == 0 || !c.IsInAriaLog("mysql", name)) {
		err = fmt.Errorf("its .MAD file has %d of %d rows", len(t.rows), header.Rows)
	}
	return t, err
}

// IsInAriaLog reports whether Aria's log may have changes that the files of a table lack. The log names
// a table before its first change, and in each checkpoint until it is closed.
func (c *Catalog) IsInAriaLog(database, table string) bool {
	const longestTail = 64 << 20
	control, _ := c.readSmall("aria_log_control") // without it nothing is known
	name, offset, ok := aria.Checkpoint(control)
	log, closer, err := c.openRaw(name)
	if !ok || err != nil {
		return true
	}
	defer closer.Close()
	for other := range c.storage.Files {
		if strings.HasPrefix(other, "aria_log.") && other > name {
			return true
		}
	}
	tail, err := io.ReadAll(io.NewSectionReader(log.At, offset, longestTail))
	return err != nil || len(tail) == longestTail || bytes.Contains(tail, []byte(frm.FileName(database)+"/"+frm.FileName(table)))
}

// Tuples returns each row as a list of SQL literals.
func (t *SystemTable) Tuples() (tuples []string, err error) {
	for _, row := range t.rows {
		tuple, err := AppendTuple(nil, t.Columns, func(c Column) []byte {
			if row[c.Stored] == nil {
				return nil
			}
			return c.AppendStored([]byte{}, row[c.Stored])
		})
		if err != nil {
			return nil, err
		}
		tuples = append(tuples, string(tuple))
	}
	return tuples, nil
}

func (t *SystemTable) texts(number int) objectdef.Row {
	texts := objectdef.Row{}
	for i, value := range t.rows[number] {
		c := t.Columns[i]
		switch n := (rowlog.Value{Bytes: value[:min(len(value), 8)]}).Unsigned(); {
		case value == nil:
		case c.Type == rowlog.Enum && n > 0 && n <= uint64(len(c.Labels)):
			texts[c.Name] = c.Labels[n-1]
		case c.Type == rowlog.Set:
			texts[c.Name] = strconv.FormatUint(n, 10)
		case c.Type == rowlog.Char || c.Type == rowlog.VarChar || c.Type == rowlog.Blob:
			texts[c.Name] = string(value)
		default:
			literal, _ := c.AppendSQL(nil, c.AppendStored(nil, value)) // the statement is refused without it
			texts[c.Name] = strings.Trim(string(literal), "'")
		}
	}
	return texts
}

// Accounts returns the names of the accounts and roles that an installation does not create, sorted.
func (c *Catalog) Accounts() (names []string) {
	t, _ := c.SystemTable("global_priv") // the caller names those that are readable
	for i := 0; t != nil && i < len(t.rows); i++ {
		row := t.texts(i)
		if !slices.Contains([]string{"", "root", "mysql", "mariadb.sys", "PUBLIC"}, row["User"]) {
			names = append(names, strings.TrimSuffix(row["User"]+"@"+row["Host"], "@"))
		}
	}
	slices.Sort(names)
	return names
}

// engineFiles are the endings of the files in which engines other than InnoDB keep rows.
var engineFiles = []string{".MYD", ".MYI", ".MAD", ".MAI", ".CSV", ".CSM", ".ARZ"}

// EngineFiles returns the files with the rows of a table of another engine than InnoDB, and before them its .frm file.
func (e *Entry) EngineFiles() []string {
	if len(e.engineFiles) == 0 {
		return nil
	}
	return append([]string{fileOf(e.Database, e.Table, ".frm")}, e.engineFiles...)
}

// addEngineFiles also makes an entry for rows whose .frm file is missing.
func (c *Catalog) addEngineFiles() {
	for _, ending := range engineFiles {
		for _, name := range lists.Where(c.files(ending), func(name string) bool { return !auxiliary.MatchString(name) }) {
			e := c.entry(frm.TableOfFile(name))
			e.engineFiles = append(e.engineFiles, name)
		}
	}
}

// passwordTime is the time in the JSON of mysql.global_priv.
var passwordTime = regexp.MustCompile(`"password_last_changed":\s*\d+`)

// TimelessRows returns the rows as text without the times of their changes, which each member of a cluster takes from its own clock.
func (t *SystemTable) TimelessRows() (rows []string) {
	for i := range t.rows {
		texts := t.texts(i)
		delete(texts, "Timestamp")
		rows = append(rows, passwordTime.ReplaceAllString(fmt.Sprint(texts), ""))
	}
	return rows
}
