package tables

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/sdi"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// A SchemaFile has definitions that the user provides: one .frm file, or SQL for any number of tables.
type SchemaFile struct {
	frm    []byte
	schema *tabledef.Schema
	isOdd  bool // it has pastedCharacters
}

// pastedCharacters come from web pages and terminals. They are not replaced, because an ENUM label may contain them.
const pastedCharacters = "\u00a0\u202f\u200b‘’“”\x1b"

// ReadSchemaFile reads a .frm file or SQL. The rows of a dump are skipped, so it may have any size.
func ReadSchemaFile(r io.Reader) (*SchemaFile, error) {
	in := bufio.NewReader(r)
	if start, _ := in.Peek(2); bytes.Equal(start, []byte{0xfe, 1}) { // ReadAll reports an error
		content, err := io.ReadAll(io.LimitReader(in, sdi.MaxSize))
		return &SchemaFile{frm: content}, err
	}
	text, err := withoutRows(bufio.NewReader(plain.Decoded(in)))
	return &SchemaFile{schema: tabledef.ParseSchema(string(text)), isOdd: bytes.ContainsAny(text, pastedCharacters)}, err
}

// withoutRows omits the INSERT statements of a dump. They start a line, and their last line ends with a semicolon.
func withoutRows(in *bufio.Reader) (text []byte, err error) {
	isInRows := false
	startsLine := true
	var end []byte // the last bytes of the line
	for {
		part, err := in.ReadSlice('\n')
		if startsLine && ddl.StartsRowsOfDump(part) {
			isInRows = true
		}
		if !isInRows {
			text = append(text, part...)
		}
		end = append(end[max(0, len(end)-3):], part[max(0, len(part)-3):]...)
		startsLine = err == nil
		if startsLine && bytes.HasSuffix(bytes.TrimRight(end, "\r\n"), []byte(";")) {
			isInRows = false
		}
		switch {
		case len(text) > sdi.MaxSize:
			return nil, errors.New("it has more than 16 MiB of definitions; pass those of the tables that you need")
		case errors.Is(err, io.EOF):
			return text, nil
		case err != nil && !errors.Is(err, bufio.ErrBufferFull):
			return nil, err
		}
	}
}

// Define makes a file supply the definitions that are missing or unreadable. If the catalog has only one table,
// the file replaces its definition, and need not have its name.
func (c *Catalog) Define(file *SchemaFile) {
	isOnly := len(c.Entries) == 1
	for _, e := range c.Entries {
		_, err := e.Definition()
		isNamed := file.schema != nil && file.schema.Has(e.Database, e.Table)
		isSupplied := err != nil && (isOnly || isNamed)
		isReplaced := isOnly && !c.isMySQL
		if !isSupplied && !isReplaced {
			continue
		}
		if c.isMySQL {
			e.places = nil
			for _, name := range c.files(".ibd") {
				if c.Find(frm.TableOfFile(name)) == e {
					e.places = append(e.places, place{file: name})
				}
			}
		}
		e.definition = func() (*tabledef.Table, error) { return file.find(e, c.isMySQL) }
	}
}

func (f *SchemaFile) find(e *Entry, isMySQL bool) (*tabledef.Table, error) {
	if f.frm != nil {
		return tabledef.FromFRM(f.frm)
	}
	d, err := f.schema.Table(e.Database, e.Table, isMySQL)
	if err != nil && f.isOdd {
		return nil, fmt.Errorf("its definition has no-break spaces, typographic quotes or color codes; save it as plain text (%w)", err)
	}
	return d, err
}
