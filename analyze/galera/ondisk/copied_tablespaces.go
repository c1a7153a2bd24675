package ondisk

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
)

// At every start, MySQL 8 reads the ID of each tablespace anywhere in the data directory, except in hidden folders, and ends if
// it meets one twice (mysql/mysql-server storage/innobase/fil/fil0fil.cc Tablespace_dirs::scan; os/os0file.cc Dir_Walker).

const dictionaryFile = "mysql.ibd"

var undoName = regexp.MustCompile(`^undo_?\d+$|\.ibu$`)

// findCopiedTablespaces records the files that end a start of MySQL 8 in this way.
func (m *Reader) findCopiedTablespaces() error {
	if !m.Has(m.Layout.DataFile(dictionaryFile)) {
		return nil
	}
	groups := m.tablespacesWithOneID()
	copies, undecided := m.copiedUndoFiles(), []string(nil)

	if len(groups) > 0 {
		named, err := m.dictionaryPaths()
		if err != nil {
			return err
		}

		// The server adopts whichever file remains, even an outdated one, so only the dictionary can tell which that must be.
		for _, files := range groups {
			others := lists.Where(files, func(file string) bool { return !named[file] })
			if len(others) == len(files)-1 {
				copies = append(copies, others...)
			} else {
				undecided = append(undecided, files...)
			}
		}
	}

	m.addCopies(copies, true)
	m.addCopies(undecided, false)
	return nil
}

func (m *Reader) addCopies(files []string, areKnown bool) {
	if len(files) == 0 {
		return
	}
	slices.Sort(files)
	o := Obstacle{
		Error: "Multiple files found for the same tablespace ID", Copied: true,
		At: parse.Span{File: m.Layout.DataFile(files[0])}, Quote: FileList(files),
	}
	if areKnown {
		o.Without = lists.Map(files, m.Layout.DataFile)
	}
	m.Obstacles = append(m.Obstacles, o)
}

func isInHiddenFolder(file string) bool {
	return strings.Contains("/"+path.Dir(file)+"/", "/.") && path.Dir(file) != "."
}

// tablespacesWithOneID returns the sets of .ibd files that the server would find under one ID.
func (m *Reader) tablespacesWithOneID() (groups [][]string) {
	byID := map[uint32][]string{}
	for name, read := range m.reads.tablespaces {
		file := strings.TrimPrefix(name, m.Data+"/")
		if read.hasHeader && read.space.ID != 0 && !isInHiddenFolder(file) { // a first page that was never written has the ID 0
			byID[read.space.ID] = append(byID[read.space.ID], file)
		}
	}
	return lists.Where(slices.Collect(maps.Values(byID)), func(files []string) bool { return len(files) > 1 })
}

// copiedUndoFiles returns the undo tablespaces in folders that have the name of one in the server's own directory.
func (m *Reader) copiedUndoFiles() (copies []string) {
	for file := range m.DataFiles() {
		name := path.Base(file)
		if !undoName.MatchString(name) || isInHiddenFolder(file) {
			continue
		}
		if own := path.Join(m.Layout.Undo, name); m.Has(own) && own != m.Layout.DataFile(file) {
			copies = append(copies, file)
		}
	}
	return copies
}

// dictionaryPaths returns the files of the data directory that mysql.ibd names. Its table tablespace_files has them as plain text.
// Deleted rows count too, which can only leave a set undecided.
func (m *Reader) dictionaryPaths() (map[string]bool, error) {
	f, err := m.FS.Open(m.Layout.DataFile(dictionaryFile))
	if err != nil {
		return nil, err
	}
	defer f.Close()

	named := map[string]bool{dictionaryFile: true}
	pages := make([]byte, 1<<20) // no name crosses the end of a page
	for {
		size, err := io.ReadFull(f, pages)
		addPaths(named, pages[:size])
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return named, nil
		} else if err != nil {
			return nil, err
		}
	}
}

func addPaths(named map[string]bool, pages []byte) {
	const maxPath = 512 // the column's width
	for part := range bytes.SplitAfterSeq(pages, []byte(".ibd")) {
		part = part[max(0, len(part)-maxPath):]
		if start := bytes.LastIndex(part, []byte("./")); start >= 0 {
			named[string(part[start+len("./"):])] = true
		}
	}
}
