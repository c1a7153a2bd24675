package ondisk

import (
	"encoding/binary"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/isam"
)

// privilegeTables are the system tables without which no client can connect.
var privilegeTables = []string{"mysql/global_priv", "mysql/db"}

// withLengths are the extensions of the files whose header states a length.
var withLengths = []string{".frm", ".par", ".MYI", ".MAI"}

// findTruncatedParts looks for definitions, partition lists and files of MyISAM and Aria
// that are shorter than a header states, or marked as crashed. clean is set after a complete shutdown.
// It returns the storage engine of each table, which is in the same header.
func (m *Reader) findTruncatedParts(r *innodb.Recovery, clean bool) (map[string]byte, error) {
	var errs []error
	var dated []DatedDefinition
	engines := map[string]byte{}
	files := m.tableFilesWhere(func(file string) bool {
		table := strings.TrimSuffix(file, path.Ext(file))
		isNeeded := HoldsRows(table) || slices.Contains(privilegeTables, table)
		return strings.Count(file, "/") == 1 && isNeeded && slices.Contains(withLengths, path.Ext(file))
	})
	headers := readInParallel(files, m.readPartHead)
	for i, file := range files {
		if err := headers[i].err; err != nil {
			errs = append(errs, err)
			continue
		}
		if headers[i].isSoundDefinition {
			m.reads.soundDefinitions[file] = true
		}
		head := headers[i].bytes
		table := strings.TrimSuffix(file, path.Ext(file))
		if path.Ext(file) == ".frm" && len(head) > frmEngine && strings.HasPrefix(string(head), FrmMagic) { // a view is a text file
			engines[table] = head[frmEngine]
		}
		if written, isDated := definitionTime(head); isDated && path.Ext(file) == ".frm" && HoldsRows(table) {
			dated = append(dated, DatedDefinition{File: file, Written: written})
		}
		if m.IsChanging(file) {
			continue
		}
		if path.Ext(file) == ".frm" && HoldsRows(table) && parse.IsZero(head) {
			m.Tables.Zeroed = append(m.Tables.Zeroed, file)
			m.Tables.Parts = append(m.Tables.Parts, file)
		}
		if state, _ := isam.ReadState(head); state.Crashed {
			m.Tables.Crashed = append(m.Tables.Crashed, file)
		}
		for extension, length := range m.statedLengths(head, path.Ext(file), clean) {
			if name := m.Layout.DataFile(table + extension); m.Has(name) && uint64(m.Sizes[name]) < length {
				m.Tables.Parts = append(m.Tables.Parts, table+extension)
			}
		}
	}
	slices.Sort(m.Tables.Crashed)
	m.Tables.Oldest = oldestUnderGalera(dated, slices.Concat(r.Tables, r.Shared))
	return engines, errors.Join(errs...)
}

// statedLengths returns the minimum lengths, by extension, that the header of a table's file states.
func (m *Directory) statedLengths(head []byte, extension string, clean bool) map[string]uint64 {
	switch extension {
	case ".frm": // MySQL rounds the length up
		if strings.HasPrefix(string(head), FrmMagic) && strings.HasPrefix(string(head[min(len(head), frmVersionTag):]), mariaDBVersionTag) {
			return map[string]uint64{extension: uint64(binary.LittleEndian.Uint32(head[frmLength:]))}
		}
	case ".par": // a count of words (MariaDB/server sql/ha_partition.cc, read_par_file)
		const word = 4
		if len(head) >= word {
			return map[string]uint64{extension: word * uint64(binary.LittleEndian.Uint32(head))}
		}
	default:
		if state, ok := isam.ReadState(head); ok && !m.KilledInDDL() {
			return flushedLengths(state, extension, clean)
		}
	}
	return nil
}

// flushedLengths returns the lengths of a table's files that no crash can have undone.
func flushedLengths(state isam.State, indexExtension string, clean bool) map[string]uint64 {
	dataExtension := strings.TrimSuffix(indexExtension, "I") + "D"
	if state.Closed && (clean || !state.Transactional) {
		return map[string]uint64{indexExtension: state.IndexLength, dataExtension: state.DataLength}
	}
	// The lengths of an open table lag, but its data file is not empty. Aria's recovery does not restore the
	// first page, and Aria records the length 0 before it empties the file (storage/maria/ma_delete_all.c).
	// A MyISAM table looks like this for an instant while all its rows are deleted.
	return map[string]uint64{dataExtension: min(state.DataLength, 1)}
}

// KilledInDDL reports whether the server died in a schema change. TRUNCATE rewrites the
// files of MyISAM and Aria in place, without an entry in ddl_recovery.log.
func (m *Directory) KilledInDDL() bool {
	return m.View != nil && m.State != nil && m.State.UUID.IsZero()
}
