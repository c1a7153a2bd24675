package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
)

// isUnflushedCopy reports whether the node crashed with files that were copied to it and had not reached
// the disk. The server flushes each definition that it writes itself (sync_frm), and rsync does not.
func (m *model) isUnflushedCopy() bool {
	const least = 3
	return !m.Engine.Clean && m.Backup == nil && len(m.Tables.Zeroed) >= least
}

// unflushedRefusal returns the error of an unflushed copy that no edit starts, "" for any other directory.
func (m *model) unflushedRefusal() string {
	obstacles := m.obstacles(ondisk.StartupFile)
	if !m.isUnflushedCopy() || !slices.ContainsFunc(obstacles, func(o ondisk.Obstacle) bool { return o.Without == nil }) {
		return ""
	}
	return obstacles[0].Error
}

// maxOvertaking is how many write sets may commit while the thread of a schema change waits for a processor.
const maxOvertaking = 32

// endsInFileOperation reports whether the redo log of a crashed member creates, renames or deletes a
// file at its position or shortly before it. Unlike the gcache, that log survives a power failure.
func (m *model) endsInFileOperation() bool {
	at := m.Engine.LastFileOperation
	return m.View != nil && at != nil && m.Engine.Seqno >= 0 && m.Engine.Seqno-*at <= maxOvertaking
}
