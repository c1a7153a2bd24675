package ondisk

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/isam"
)

// A DamagedFile is a table's file, other than an application's tablespace, that a deep run or the check of a backup found unusable.
type DamagedFile struct {
	parse.Damage
	Summary string
}

// A fileChecker checks definitions, and the files of Aria and MyISAM, in all databases.
type fileChecker struct {
	*Reader
	isDeep   bool // it reads the pages of Aria too
	files    map[string]int64
	reported map[string]bool // by the checks of every run
	found    []DamagedFile
}

// checkOtherFiles adds the damaged files of tables, other than tablespaces, to the checked ones.
func (m *Reader) checkOtherFiles(ctx context.Context, isDeep bool) error {
	c := &fileChecker{Reader: m, isDeep: isDeep, files: m.DataSizes(), reported: map[string]bool{}}
	for _, file := range slices.Concat(m.Tables.Parts, m.Tables.Definitions, m.Tables.Crashed, m.Tables.WsrepSchema) {
		c.reported[file] = true
	}
	for _, file := range slices.Concat(m.Tables.System, m.missingSystemTables()) {
		if _, isEmpty := c.files[file]; !isEmpty || !isDeep { // a deep run has read the empty one
			c.add(file, parse.Truncated, "a file", "missing or empty")
		}
	}
	for _, file := range m.Tables.Unprepared {
		if !slices.Contains(m.Engine.Gone, file) {
			c.add(file, parse.Truncated, "a file", "missing")
		}
	}
	for _, file := range m.Tables.Headless {
		c.add(file, parse.BadValue, "the table's tablespace ID", "wrong first page")
	}
	var errs []error
	for _, file := range slices.Sorted(maps.Keys(c.files)) {
		if err := context.Cause(ctx); err != nil {
			return err
		}
		if m.reads.soundDefinitions[file] || !isTableFile(file) || c.reported[file] || m.IsChanging(file) {
			continue
		}
		switch path.Ext(file) {
		case ".frm", ".par", ".TRG", ".TRN":
			errs = append(errs, c.definition(file))
		case ".MAI":
			errs = append(errs, c.ariaTable(file))
		case ".MYI":
			errs = append(errs, c.myISAMHeader(file))
		}
	}
	for i := range c.found {
		m.Pages = append(m.Pages, Tablespace{Other: &c.found[i]})
	}
	return errors.Join(errs...)
}

// isTableFile reports whether a server would open a file of that name as a part of a table. It encodes
// dots and other signs in the names of tables and databases.
func isTableFile(file string) bool {
	base := path.Base(file)
	return strings.Count(file, "/") == 1 && strings.Count(file, ".") == 1 && !strings.HasPrefix(base, "#sql")
}

func (c *fileChecker) add(file string, kind parse.Kind, want, summary string) {
	if !c.reported[file] {
		c.reported[file] = true
		c.found = append(c.found, DamagedFile{parse.Damage{Span: parse.Span{File: c.Layout.DataFile(file)}, Kind: kind, Want: want, Got: summary}, summary})
	}
}

func (c *fileChecker) definition(file string) error {
	if c.files[file] == 0 {
		if !c.KilledInDDL() {
			c.add(file, parse.Truncated, "a definition", "empty")
		}
		return nil
	}
	content, err := readHead(c.FS, c.Layout.DataFile(file), int(min(c.files[file], frm.MaxSize)))
	switch {
	case err != nil:
	case !isReadableDefinition(content, path.Ext(file)):
		c.add(file, parse.BadValue, "a definition", "unreadable")
	case path.Ext(file) == ".frm" && bytes.HasPrefix(content, []byte(FrmMagic)) && !HoldsRows(file):
		c.systemTableParts(strings.TrimSuffix(file, ".frm"), content[frmEngine])
	case path.Ext(file) == ".TRN":
		c.triggerFile(path.Dir(file), string(content))
	}
	return err
}

// triggerFile looks for the .TRG file of the table that a .TRN file names. Without it the server starts, and the table has no triggers.
func (c *fileChecker) triggerFile(database, pointer string) {
	_, name, _ := strings.Cut(pointer, "\ntrigger_table=")
	file := path.Join(database, frm.FileName(strings.TrimSuffix(name, "\n"))+".TRG")
	if _, exists := c.files[file]; !exists && c.isDefined(file) && !c.KilledInDDL() && !c.Tables.Unfinished {
		c.add(file, parse.Truncated, "a file", "missing")
	}
}

func isReadableDefinition(content []byte, extension string) bool {
	switch {
	case extension == ".par":
		return isPartitionList(content)
	case bytes.HasPrefix(content, []byte("TYPE=")): // a view or triggers; the text has no zero bytes (MariaDB/server sql/parse_file.cc)
		return bytes.IndexByte(content, 0) < 0 && bytes.HasSuffix(content, []byte("\n"))
	}
	const version, oldestParsed = 2, 9 // MySQL 5.0
	if len(content) > frmVersionTag && bytes.HasPrefix(content, []byte(FrmMagic)) && content[version] > 0 && content[version] < oldestParsed {
		return true
	}
	const firstMariaDB10 = 100000
	d, err := frm.ParseDefinition(content)
	return err == nil && (d.Engine != "" || d.ServerVersion < firstMariaDB10) // "Unknown storage engine ''" (measured with MariaDB 10.11)
}

// isPartitionList checks a .par file: it begins with its length in words, whose XOR is zero (MariaDB/server
// sql/ha_partition.cc read_par_file).
func isPartitionList(content []byte) bool {
	const word, minWords = 4, 4
	if len(content) < word*minWords {
		return false
	}
	words := int64(binary.LittleEndian.Uint32(content))
	if words < minWords || words*word > int64(len(content)) {
		return false
	}
	sum := uint32(0)
	for w := range slices.Chunk(content[:words*word], word) {
		sum ^= binary.LittleEndian.Uint32(w)
	}
	return sum == 0
}

// systemTableParts looks for the files of one of the server's own tables. Every run does so for those of applications.
func (c *fileChecker) systemTableParts(table string, engine byte) {
	if engine == FrmPartitioned || !c.copiedTables() || c.KilledInDDL() {
		return
	}
	for _, extension := range engineExtensions[engine] {
		if c.isStillMissing(table + extension) {
			c.add(table+extension, parse.Truncated, "a file", "missing or empty")
		}
	}
}

func (c *fileChecker) myISAMHeader(file string) error {
	if c.files[file] == 0 || !c.isDefined(file) {
		return nil
	}
	head, err := readHead(c.FS, c.Layout.DataFile(file), isam.HeadSize)
	if _, ok := isam.ReadState(head); err == nil && !ok && !c.KilledInDDL() {
		c.add(file, parse.BadMagic, "the header of an index file", "unreadable header")
	}
	return err
}

// isDefined reports whether a file belongs to a table. A server ignores others.
func (c *fileChecker) isDefined(file string) bool {
	return c.Has(c.Layout.DataFile(DefinitionOf(strings.TrimSuffix(file, path.Ext(file)))))
}

func (c *fileChecker) ariaTable(index string) error {
	table := strings.TrimSuffix(index, ".MAI")
	if !c.isDefined(index) && path.Dir(index) == "mysql" && c.HasSystemFile(".frm") {
		c.add(DefinitionOf(table), parse.Truncated, "a file", "missing")
	}
	if c.files[index] == 0 || !c.isDefined(index) || c.KilledInDDL() {
		return nil
	}
	head, err := readHead(c.FS, c.Layout.DataFile(index), int(min(c.files[index], isam.LayoutSize)))
	if err != nil {
		return err
	}
	layout, ok := isam.ReadLayout(head)
	if !ok {
		c.add(index, parse.BadMagic, "the header of an index file", "unreadable header")
		return nil
	}
	if c.files[index] < layout.KeyStart { // written when the table is created
		c.add(index, parse.Truncated, fmt.Sprintf("%d bytes", layout.KeyStart), "truncated")
	}
	state, _ := isam.ReadState(head) // it has a layout
	dataErr := c.ariaFile(table+".MAD", layout, state, int64(state.DataLength))
	return errors.Join(dataErr, c.ariaFile(index, layout, state, int64(state.IndexLength)))
}

// ariaFile checks the length and the pages of one file of an Aria table. Most files are complete, so
// the log is searched only for one that is not.
func (c *fileChecker) ariaFile(file string, layout isam.Layout, state isam.State, stated int64) error {
	size, exists := c.files[file]
	if !exists {
		return nil
	}
	pages, err := c.ariaPages(file, layout, stated)
	if err != nil || pages.Damaged == 0 && size >= stated {
		return err
	}
	isFlushed, err := c.isFlushed(strings.TrimSuffix(file, path.Ext(file)), state)
	if err == nil && !isFlushed {
		stated = min(stated, 1) // the first page is written when the table is created
		pages, err = c.ariaPages(file, layout, stated)
	}
	switch {
	case err != nil:
	case size < stated:
		c.add(file, parse.Truncated, fmt.Sprintf("%d bytes", stated), "truncated")
	case pages.Damaged > 0 && !c.reported[file]:
		c.add(file, parse.BadChecksum, "valid checksums", fmt.Sprintf("%d of %d pages", pages.Damaged, pages.Count))
		c.found[len(c.found)-1].Offset = pages.FirstBad
	}
	return err
}

func (c *fileChecker) ariaPages(file string, layout isam.Layout, written int64) (isam.Pages, error) {
	isIndex := path.Ext(file) == ".MAI"
	if !c.isDeep || !isIndex && !layout.HasPages {
		return isam.Pages{}, nil
	}
	in, err := c.FS.Open(c.Layout.DataFile(file))
	if err != nil {
		return isam.Pages{}, err
	}
	defer in.Close()
	return layout.CheckPages(in, isIndex, written)
}

// isFlushed reports whether the files of an Aria table must be as long as its header states. A checkpoint
// writes the header of a transactional table before its pages, and the table is marked as open only when
// the first of them is written (MariaDB/server storage/maria/ma_pagecrc.c maria_flush_log_for_page).
// The record of that checkpoint follows, and names the table. A crash can come in between, but a backup copies the log
// last: if it does not name the table after the header was written, the table was flushed and closed.
func (m *Reader) isFlushed(table string, state isam.State) (bool, error) {
	if !state.Closed || !state.Transactional {
		return state.Closed, nil
	}
	start, ok := m.ariaCheckpoint()
	if m.Backup != nil && (!ok || start.IsBefore(state.Written)) {
		start = state.Written
	}
	if !m.Has(m.Layout.DataFile(start.File)) || start.File == "" {
		return m.Backup != nil && (m.Backup.Prepared || start.File == ""), nil
	}
	for _, log := range m.FilesIn(m.Data) {
		if !ariaLogFile.MatchString(log) || log < start.File {
			continue
		}
		from := int64(0)
		if log == start.File {
			from = start.Offset
		}
		if isNamed, err := m.ariaLogNames(log, from, table); err != nil || isNamed {
			return false, err
		}
	}
	return true, nil
}

func (m *Reader) ariaLogNames(log string, from int64, table string) (bool, error) {
	f := engineFiles{paths: map[string]string{}}
	defer f.close()
	in, err := f.add(m.FS, m.Layout.DataFile(log), log)
	if err != nil {
		return false, err
	}
	return isam.LogNames(io.NewSectionReader(in.At, from, max(in.Size-from, 0)), from, table)
}
