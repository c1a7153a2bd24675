package choice

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// describeVerdict tells the analysis what verify has found in the backup of a restore.
func (c *chooser) describeVerdict(b *backups.Backup, set *analyze.BackupSet) {
	set.IsDeep = c.Check.Deep
	set.IsRejected = b.Outcome() == report.BackupBad
	set.Damage = whyIncomplete(b)
	if skip := c.skipBefore(b); skip != nil {
		set.Skipped = skip.Text
	}

	// A server starts on damaged pages and without a table's file, so nothing else would keep them out of the whole cluster.
	if set.Damage != "" && !c.isChosen(b) {
		hasGood := slices.ContainsFunc(c.folder.Backups, func(other *backups.Backup) bool { return other.IsGood() && other.Lack() == nil })
		set.SetObstacle(analyze.Obstacle{
			Reason: b.Name + " cannot be restored with all its data: " + set.Damage + prose.If(!hasGood, ". No intact backup was found"),
			Accept: "to restore it nevertheless, use " + recovery.Line("--choose %s", b.Name),
		})
	}
}

// whyIncomplete returns a clause about the fault of a backup, or else about what it lacks of earlier ones. It is "" if there is neither.
func whyIncomplete(b *backups.Backup) string {
	if lack := b.Lack(); lack != nil && b.Loads() {
		return lack.Text
	}
	return b.WhyBad()
}

// A Skip says that a restore takes an older backup, because a newer one cannot be used.
type Skip struct {
	Text string // names the newer backup, and the reason
	Used string // the name of the older one
}

// skipBefore returns the newest backup that a restore has to skip to get to the used one, nil if there is none or the user has named that.
func (c *chooser) skipBefore(used *backups.Backup) *Skip {
	if c.isChosen(used) {
		return nil
	}

	b := lists.First(c.folder.NewestFirst(), func(b *backups.Backup) bool {
		// A damaged file may not show its job. An unchecked one of another job, such as a dump of another product, is no fault.
		isUnusable := whyIncomplete(b) != "" || b.Outcome() == report.BackupUnchecked && b.Verdict != nil && b.Series == used.Series
		isInReach := !c.Target.IsSet() || c.Target.IsEnd() || !b.Time.IsAfter(c.Target.Second())
		return isUnusable && isInReach && backups.Compare(b, used) > 0
	})
	if b == nil {
		return nil
	}
	reason := cmp.Or(whyIncomplete(b), "it was not checked: "+b.Verdict.Reason)
	return &Skip{Text: "the newer backup " + b.Name + ", because " + reason, Used: used.Name}
}

func (c *chooser) noteSkipped(used *backups.Backup) {
	c.Skipped = cmp.Or(c.Skipped, c.skipBefore(used))
}

// describePassed names the newest run of a job if the rows are from an older one, and no log makes up for that.
func (c *chooser) describePassed(r backups.Resolution, matches func(database, table string) bool) string {
	p := r.Point
	if p.Backup.Series == nil || c.Target.IsSet() && !c.Target.IsEnd() || c.isChosen(p.Backup) {
		return ""
	}

	newest := p.Backup.Series.Backups[0]
	reason := whyIncomplete(newest)
	if reason == "" && newest.IsGood() && matches != nil && !newest.HasTable(matches) {
		reason = "it has no such table"
	}
	isNamed := newest.Damage() != "" || slices.ContainsFunc(r.Warnings, func(text string) bool { return strings.Contains(text, reason) })
	if reason == "" || isNamed || !newest.Time.Estimate().After(p.Time().Estimate()) {
		return ""
	}
	return "the rows are from " + p.Backup.Name + ", not from the newer " + newest.Name + ": " + reason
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
		hasRows := b.IsGood() && !b.IsHalf() && b.HasTable(t.Matches)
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
