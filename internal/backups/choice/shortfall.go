package choice

import (
	"context"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// restoreShortfall says why a restore of p misses its target, and how to ask for p itself. It is empty if the
// target is reached. Without --until, the target is the end of the logs.
func (c *chooser) restoreShortfall(p *backups.Point) analyze.Obstacle {
	var reason string
	switch {
	case p.Reached:
		return analyze.Obstacle{}
	case p.Gap != nil:
		reason = "because " + p.Gap.Text
	case c.Target.IsSet():
		reason = "not at " + c.Target.Text
	case c.unapplied[p] != "":
		reason = "but " + c.unapplied[p]
	default:
		return analyze.Obstacle{}
	}

	// No log is matched with a bad backup, so no --until can select its point.
	if b := p.Backup; b.Outcome() == report.BackupBad && b.Chain() != nil {
		paths := lists.Distinct(b.Chain(), func(link *backups.Backup) string { return link.Path })
		return analyze.Obstacle{
			Reason: fmt.Sprintf("the restore would end at %s, because no binary log is replayed on a bad backup", p),
			Accept: "to accept that point, pass only " + recovery.Words(paths) + prose.If(c.Target.IsSet(), ", without --until"), IsEarlyEnd: true,
		}
	}

	end := p.Backup.Position
	if p.Replay.Transactions > 0 {
		end = p.Replay.End
	}
	selection := recovery.Line("--until %s", fmt.Sprintf("%s:%d", end.File, end.Offset))
	if end.File == "" {
		selection = recovery.Line("--choose %s", p.Backup.Name) + prose.If(c.Target.IsSet(), " instead of --until")
	}
	return analyze.Obstacle{
		Reason: fmt.Sprintf("the restore would end at %s, %s", p, reason), Accept: "to accept that point, use " + selection,
		IsEarlyEnd: true, IsGap: p.Gap != nil, IsUnsupported: p.Gap != nil && p.Gap.IsUnsupported,
	}
}

// findUnapplied notes the later logs that the restores of some points leave out, unless the user has accepted that.
func (c *chooser) findUnapplied(ctx context.Context, points []*backups.Point) {
	c.unapplied = map[*backups.Point]string{}
	for _, p := range points {
		isAccepted := c.Target.IsSet() || p.End().Log == "" && c.isChosen(p.Backup) // no --until can name the point of that backup
		if !isAccepted && p.Gap == nil && p.Backup.Series != nil {
			c.unapplied[p] = c.folder.Unapplied(ctx, p)
		}
	}
}

// noteShortfall names the logs that are left out.
func (c *chooser) noteShortfall(p *backups.Point, where string) {
	if p.Gap != nil {
		c.note(analyze.Warning, where, "the binary logs cannot be followed further: %s", p.Gap.Text)
	} else if text := c.unapplied[p]; text != "" {
		c.note(analyze.Warning, where, "%s", text)
	}
}
