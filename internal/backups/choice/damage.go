package choice

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// describeVerdict tells the analysis what verify has found in the backup of a restore.
func (c *chooser) describeVerdict(b *backups.Backup, set *analyze.BackupSet) {
	set.IsDeep = c.Check.Deep
	set.IsRejected = b.Outcome() == report.BackupBad && !b.IsGood() // no page shows what it lacks
	set.Damage = b.Damage()
	if skipped := c.damagedAfter(b); len(skipped) > 0 && !c.isChosen(b) {
		set.Skipped = "the newer backup " + skipped[0].Name + ", because " + skipped[0].Damage()
	}

	// The resolver takes it only if no backup is complete.
	if lack := b.Lack(); lack != nil && !c.isChosen(b) {
		set.SetObstacle(analyze.Obstacle{Reason: lack.Text, Accept: "to restore it nevertheless, use " + recovery.Line("--choose %s", b.Name)})
	}

	// The server starts on damaged pages, so nothing else would keep them out of the whole cluster.
	if set.Damage != "" && !c.isChosen(b) {
		set.SetObstacle(analyze.Obstacle{
			Reason: b.Name + " cannot be restored with all its data: " + set.Damage + ". No intact backup was found",
			Accept: "to restore it with that damage, use " + recovery.Line("--choose %s", b.Name),
		})
	}
}

// checkNeededPages lets the verdicts cover the pages of the needed tables, if that can lead to another backup.
func (t *Tables) checkNeededPages(c *chooser) {
	isNamed := slices.ContainsFunc(c.Names, func(name string) bool { return name != "" })
	if t.SkipsFile != nil && !isNamed {
		c.verifier.Options.Deep, c.verifier.Options.SkipsTable = true, t.SkipsFile
	}
}

// acceptDamageAsLastResort verifies the damaged backups again without their pages, if no intact one has the needed tables.
// The reader then gives the rows that are left, and names those that are lost.
func (t *Tables) acceptDamageAsLastResort(ctx context.Context, c *chooser) {
	isDamaged := func(b *backups.Backup) bool { return b.Damage() != "" }
	isAlternative := func(b *backups.Backup) bool {
		hasRows := b.IsGood() && !b.IsSchemaOnly() && b.HasTable(t.Matches)
		return hasRows && c.isUsable(ctx, b) && c.isReadable(ctx, b)
	}
	if !slices.ContainsFunc(c.folder.Backups, isDamaged) || slices.ContainsFunc(c.folder.Backups, isAlternative) {
		return
	}

	var damaged []*backups.Backup
	for _, b := range c.folder.Backups {
		if isDamaged(b) {
			damaged, b.Verdict = append(damaged, b), nil
		}
	}
	c.verifier.Options.Deep = false
	for _, b := range damaged {
		c.verifier.Verify(ctx, b)
	}
}

// damagedAfter returns the later backups of a job that have damaged pages, the newest first.
func (c *chooser) damagedAfter(used *backups.Backup) []*backups.Backup {
	return lists.Where(c.folder.NewestFirst(), func(b *backups.Backup) bool {
		return b.Damage() != "" && backups.Compare(b, used) > 0 && b.Series == used.Series
	})
}

// noteDamage names the backups that the choice of tables has skipped.
func (t *Tables) noteDamage(c *chooser, used *backups.Backup) {
	t.Damaged = c.damagedAfter(used)
	for _, b := range t.Damaged {
		c.note(analyze.Warning, b.Path, "the rows are from the older backup %s, because this one cannot be used: %s. To read it nevertheless, add %s",
			used.Name, b.Damage(), recovery.Line("--choose %s", b.Name))
	}
}
