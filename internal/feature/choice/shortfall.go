package choice

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
)

// restoreShortfall says why a restore of p misses its target, and how to ask for p itself. It returns "" if the
// target is reached. Without --until, the target is the end of the logs.
func restoreShortfall(p *backups.Point, target *backups.Target) string {
	var reason string
	switch {
	case p.Reached:
		return ""
	case p.Gap != nil:
		reason = "because " + p.Gap.Text
	case target.IsSet():
		reason = "not at " + target.Text
	default:
		return ""
	}

	end := p.Backup.Position
	if p.Replay.Transactions > 0 {
		end = p.Replay.End
	}
	selection := recovery.Line("--until %s", fmt.Sprintf("%s:%d", end.File, end.Offset))
	if end.File == "" {
		selection = recovery.Line("--choose %s instead of --until", p.Backup.Name)
	}
	return fmt.Sprintf("the restore would end at %s, %s\nto accept that point, use %s", p, reason, selection)
}
