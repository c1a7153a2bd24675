package galera

import (
	"encoding/binary"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/internal/isam"
)

// privilegeTables are the system tables without which no client can connect.
var privilegeTables = []string{"mysql/global_priv", "mysql/db"}

// findTruncatedParts looks for definitions, partition lists and files of MyISAM and Aria
// that are shorter than a header states. clean is set after a complete shutdown.
func (m *model) findTruncatedParts(clean bool) error {
	var errs []error
	for file, size := range m.sizes() {
		table := strings.TrimSuffix(file, path.Ext(file))
		isNeeded := holdsRows(table) || slices.Contains(privilegeTables, table)
		if strings.Count(file, "/") != 1 || size == 0 || !isNeeded || m.isChanging(file) {
			continue
		}
		lengths, err := m.statedLengths(table, path.Ext(file), clean)
		errs = append(errs, err)
		for extension, length := range lengths {
			if name := m.Layout.data(table + extension); m.Has(name) && uint64(m.Sizes[name]) < length {
				m.Tables.Parts = append(m.Tables.Parts, table+extension)
			}
		}
	}
	return errors.Join(errs...)
}

// statedLengths returns the minimum lengths, by extension, that one file of a table states.
func (m *model) statedLengths(table, extension string, clean bool) (map[string]uint64, error) {
	if !slices.Contains([]string{".frm", ".par", ".MYI", ".MAI"}, extension) {
		return nil, nil
	}
	head, err := readHead(m.FS, m.Layout.data(table+extension), isam.HeadSize)
	if err != nil {
		return nil, err
	}
	switch extension {
	case ".frm": // MySQL rounds the length up
		if strings.HasPrefix(string(head), frmMagic) && strings.HasPrefix(string(head[min(len(head), frmVersionTag):]), mariaDBVersionTag) {
			return map[string]uint64{extension: uint64(binary.LittleEndian.Uint32(head[frmLength:]))}, nil
		}
	case ".par": // a count of words (MariaDB/server sql/ha_partition.cc, read_par_file)
		const word = 4
		if len(head) >= word {
			return map[string]uint64{extension: word * uint64(binary.LittleEndian.Uint32(head))}, nil
		}
	default:
		if state, ok := isam.ReadState(head); ok && !m.killedInDDL() {
			return flushedLengths(state, extension, clean), nil
		}
	}
	return nil, nil
}

// flushedLengths returns the lengths of a table's files that no crash can have undone.
func flushedLengths(state isam.State, indexExtension string, clean bool) map[string]uint64 {
	dataExtension := strings.TrimSuffix(indexExtension, "I") + "D"
	switch {
	case state.Closed && (clean || !state.Transactional):
		return map[string]uint64{indexExtension: state.IndexLength, dataExtension: state.DataLength}
	case state.Transactional:
		// Recovery restores the pages of the Aria log, but not the first one. The server records
		// the length 0 before it empties the file (storage/maria/ma_delete_all.c).
		return map[string]uint64{dataExtension: min(state.DataLength, 1)}
	}
	return nil
}

// killedInDDL reports whether the server died in a schema change. TRUNCATE rewrites the
// files of MyISAM and Aria in place, without an entry in ddl_recovery.log.
func (m *model) killedInDDL() bool { return m.View != nil && m.State != nil && m.State.UUID.IsZero() }

// hasTruncatedPrivileges reports whether a privilege table is damaged. The server then
// aborts, or repairs the table and may drop accounts.
func (m *model) hasTruncatedPrivileges() bool {
	return slices.ContainsFunc(m.Tables.Parts, func(file string) bool { return !holdsRows(file) })
}
