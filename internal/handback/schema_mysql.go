package handback

import (
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/internal/frm"
	"github.com/lastwrite/lastwrite/internal/sdi"
)

// readSDI returns the definition that MySQL 8 keeps with a table, nil if no file has it. It is in
// the tablespace, in that of the first partition, or in a file with a shortened name and an ID.
func (d *dictionary) readSDI(dir, table string) *frm.Table {
	const shortName = 16
	base, letters := frm.FileName(table), []rune(table)
	short := frm.FileName(string(letters[:min(len(letters), shortName)]))
	if t := d.parseSDI(path.Join(dir, base+".ibd"), table); t != nil {
		return t
	}
	entries, _ := fs.ReadDir(d.node.FS, dir) // without a definition the columns have numbers
	for _, e := range entries {
		name := e.Name()
		isPartition := strings.HasPrefix(name, base+"#p#") || strings.HasPrefix(name, base+"#P#")
		if !isPartition && (!strings.HasPrefix(name, short+"_") || path.Ext(name) != ".sdi") {
			continue
		}
		if t := d.parseSDI(path.Join(dir, name), table); t != nil {
			return t
		}
	}
	return nil
}

func (d *dictionary) parseSDI(name, table string) *frm.Table {
	f, err := d.node.FS.Open(name)
	if err != nil {
		return nil
	}
	defer f.Close()
	var text []byte
	if r, ok := f.(io.ReaderAt); ok && path.Ext(name) == ".ibd" {
		text, err = sdi.FromTablespace(r)
	} else {
		text, err = io.ReadAll(io.LimitReader(f, sdi.MaxSize))
	}
	if err != nil {
		return nil
	}
	t, _ := sdi.Parse(text, table)
	return t
}
