package state

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// mayFailOnShortTablespace reports whether crash recovery meets an empty or truncated tablespace.
// MariaDB 10.11 rebuilds or skips some, and aborts on others.
func (m *Model) mayFailOnShortTablespace() bool {
	isEmpty := func(file string) bool { return m.Has(m.Layout.DataFile(file)) }
	hasEmpty := slices.ContainsFunc(slices.Concat(m.Engine.Gone, m.Tables.FullText), isEmpty) || m.hasUnlistedEmptyTablespace()

	// Recovery opens every tablespace that the redo log names, also those of full-text indexes and of the server itself.
	isAuxiliary := func(file string) bool { return !ondisk.HoldsRows(file) }
	return !m.Engine.Clean && (hasEmpty || len(m.CutTables()) > 0 || slices.ContainsFunc(m.Engine.Cut, isAuxiliary))
}

// hasUnlistedEmptyTablespace reports whether the dictionary is unreadable, as under encryption, and a
// tablespace is empty that the server was not just creating.
func (m *Model) hasUnlistedEmptyTablespace() bool {
	for file, size := range m.DataFiles() {
		if !m.Engine.Listed && size == 0 && path.Ext(file) == ".ibd" && !slices.Contains(m.Engine.Begun, file) {
			return true
		}
	}
	return false
}

// rsyncPart matches the file that rsync writes before it gives it its name.
var rsyncPart = regexp.MustCompile(`^\..+\.[A-Za-z0-9]{6}$`)

// HalfCopy says what shows that the files are a part of those of another node,
// "" if nothing does. While a state transfer runs, grastate.dat names no history;
// the script that receives it removes its marker whenever it ends, also when it
// fails or is stopped (MariaDB/server scripts/wsrep_sst_common.sh), and some
// people remove it at each start.
func (m *Model) HalfCopy() string {
	if m.State == nil || !m.State.UUID.IsZero() || m.Log.Inconsistent != nil || m.Backup != nil {
		return ""
	}
	var signs []string
	if s := m.Log.Unfinished; s != nil && !m.hasAppliedAfter(s) {
		signs = append(signs, "the error log shows that an SST to this node started but never finished")
	}
	uncopied := lists.Where(m.Engine.Gone, func(file string) bool { return !slices.Contains(m.Engine.Unwritten, file) })
	if n := len(uncopied); n > 0 {
		signs = append(signs, fmt.Sprintf("%s in InnoDB's dictionary %s "+
			"missing (%s)", prose.Count(n, "table"), prose.Verb(n, "is", "are"), ondisk.FileList(uncopied)))
	}
	if n := len(m.Engine.Cut); n > 0 {
		signs = append(signs, fmt.Sprintf("%s %s truncated (%s)", prose.Count(n, "tablespace"), prose.Verb(n, "is", "are"), ondisk.FileList(m.Engine.Cut)))
	}
	if parts := m.leftByRsync(); len(parts) > 0 {
		signs = append(signs, fmt.Sprintf("rsync left %s partially written", ondisk.FileList(parts)))
	}
	return prose.Join(signs)
}

// hasAppliedAfter reports whether the node failed on a write set that followed a logged SST, and still has the data of
// that moment. The SST has finished then, and the rest of the log is missing.
func (m *Model) hasAppliedAfter(sst *ondisk.LogLine) bool {
	if !m.Engine.Exact || sst.Seqno < 0 || sst.UUID != m.Engine.UUID {
		return false
	}

	for _, f := range m.Failed {
		failed := int64(f.Seqno)
		if failed > sst.Seqno && max(m.Engine.Seqno-failed, failed-m.Engine.Seqno) <= 1 {
			return true
		}
	}
	return false
}

// CrashedInFirstBootstrap reports whether the node founded its history alone, and died before InnoDB
// stored the first view. It had no donor, so its tables are its own, as those of a converted standalone server.
func (m *Model) CrashedInFirstBootstrap() bool {
	if m.State == nil || m.View == nil || m.Cache == nil {
		return false
	}
	hasFirstViewOnly := m.Cache.UUID == m.State.UUID && m.Cache.Last == 1 && len(m.View.Members) == 1
	return hasFirstViewOnly && m.Engine.Exact && m.Engine.UUID.IsZero() && !m.State.UUID.IsZero()
}

// leftByRsync returns files that rsync had begun. The part of a tablespace without a definition proves no SST:
// if the dictionary lists that table, engine.Gone has it.
func (m *Model) leftByRsync() []string {
	hasDefinitions := m.HasSystemFile(".frm") && m.Engine.Listed
	return slices.DeleteFunc(m.Below(m.Data), func(name string) bool {
		base := path.Base(name)
		if table, _, isTablespace := strings.Cut(base[1:], ".ibd."); isTablespace && hasDefinitions && !m.Has(path.Join(path.Dir(name), ondisk.DefinitionOf(table))) {
			return true
		}
		return !rsyncPart.MatchString(base) || !strings.Contains(base, ".ibd.") && !strings.Contains(base, "ibdata") && !strings.Contains(base, ".frm.")
	})
}

// Gaps reports whether files are missing that belong to the database.
func (m *Model) Gaps() bool {
	files := len(m.Lost) + len(m.Tables.FullText) + len(m.Tables.WsrepSchema)
	isAbsent := func(o ondisk.Obstacle) bool { return o.Absent || o.Unrenamed }
	return files+len(m.Tables.Stale) > 0 || m.LacksLog() || len(m.Wanting()) > 0 || slices.ContainsFunc(m.Obstacles, isAbsent)
}

// Torn reports whether files and redo log are not of one moment, or not of one server.
// No start repairs that.
func (m *Model) Torn() bool {
	return ondisk.HasMixedFiles(m.Engine) || slices.ContainsFunc(m.Engine.Doubts, func(d ondisk.Doubt) bool { return d.Cause() == innodb.PageAhead })
}
