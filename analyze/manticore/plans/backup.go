package plans

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// installBackup returns the task that puts a kept copy of a data directory in place, and nothing for a host's own files.
func installBackup(h *ondisk.Host, on *recovery.Host) []recovery.Action {
	if h.Node.BackupSet == nil {
		return nil
	}
	task := "Move the data directory and the binlog aside. Put those of the backup in their place, owned by the user of searchd."
	if len(h.Parts) > 0 {
		task += " Stop all other members; let them join later with empty data directories."
	}
	return []recovery.Action{do.Run{Text: analyze.Task(task), Why: "install the backup"}.With(step.Saves | step.MayReplace).On(on)}
}
