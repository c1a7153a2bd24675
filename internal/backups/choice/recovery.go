package choice

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// ForRecovery chooses the members, and the backups of the newest restorable point. It verifies each job only back to that point.
func ForRecovery(ctx context.Context, list *pathlist.List, r Request) (*Choice, error) {
	r.ForRows, r.ForRestore = true, true
	c := newComparingChooser(ctx, list, r)
	f := c.folder
	c.hasStandaloneServer = isOfStandaloneServer(ctx, f)
	f.Walk(ctx, c.isNamed, func(b *backups.Backup) bool {
		if c.hasStandaloneServer && b.IsPhysical() { // only the verdict shows whether it is of a cluster
			return c.verifier.Verify(ctx, b) && c.isUsable(ctx, b)
		}
		needsNoVerdict := c.isSelfExplanatory(b) || b.Kind == backups.Dump && len(c.membersOf(b.System())) > 0 && !c.isRequested(b)
		return needsNoVerdict || c.verifier.Verify(ctx, b) && c.isUsable(ctx, b)
	})
	f.Account(ctx)
	restorable := lists.Where(f.NewestFirst(), func(b *backups.Backup) bool { return !b.IsOfIncus }) // only --database takes such a dump
	c.Backups = lists.Map(restorable, func(b *backups.Backup) string { return b.Name })
	if len(f.Backups) > 0 && f.Backups[0].HasDataFiles() { // also the only one: the analysis does not read its pages
		c.verifier.Verify(ctx, f.Backups[0])
	}
	if len(f.Backups) > 0 && !c.isSelfExplanatory(f.Backups[0]) {
		isChosen := func(b *backups.Backup) bool { return slices.Contains(c.Names, b.Name) }
		hasChoice := slices.ContainsFunc(f.Backups, isChosen)
		f.FindPoints(ctx, func(b *backups.Backup) bool { return !hasChoice || isChosen(b) })
		f.FindStandstills(ctx)
		c.resolveRestore(ctx)
	}
	if c.isUndecided() && c.hasNodes() { // a report on them would pass for the answer
		return nil, c.restore.Refusal
	}

	chosen, err := c.chooseForRecovery(ctx)
	if err == nil && chosen.Verification != nil {
		chosen.Verification.LimitToEvidence()
	}
	return chosen, err
}

// ForBundle is ForRecovery with a verdict on every backup, so that the bundle also answers verify.
func ForBundle(ctx context.Context, list *pathlist.List, r Request) (*Choice, error) {
	c := newComparingChooser(ctx, list, r)
	c.verifyAll(ctx)
	return c.chooseForRecovery(ctx)
}

// resolveRestore chooses the backup of a whole server, and completes the verification with it.
func (c *chooser) resolveRestore(ctx context.Context) {
	f := c.folder
	hasRows := func(b *backups.Backup) bool { return b.IsGood() && !b.IsHalf() }
	c.restore = f.Resolve(ctx, backups.Need{Accepts: func(b *backups.Backup) bool { return hasRows(b) && c.isSource(b) }})

	// If only databases were dumped, verify names the source that dump would take for all their tables.
	shown := c.restore
	if shown.Point == nil && f.Point != nil && !f.Point.Backup.IsOfWholeServer() {
		databases := f.Point.Backup.Summary.DatabaseNames
		if lack := f.Point.Backup.Lack(); lack != nil && lack.Earlier != nil && lack.Earlier.Summary != nil { // it may have lost a whole one
			databases = slices.Concat(databases, lack.Earlier.Summary.DatabaseNames)
		}
		shown = f.Resolve(ctx, backups.Need{Accepts: hasRows, Tables: func(database, _ string) bool { return slices.Contains(databases, database) }})
	}

	// Only the user knows which server is meant, and whether the later writes or the lost data matter more.
	isChoice := shown.HasCompletePoint || shown.Refusal != nil && len(shown.Refusal.Options) > 1
	if isChoice && !c.hasNodes() {
		c.restore = shown
	}
	isDecided := shown.Point != nil && !shown.HasCompletePoint
	if isDecided && f.Point != nil && f.Point.Backup.System() == "galera" && !c.hasNodes() {
		f.Point = shown.Point
	}
	c.Verification = c.verifier.Result(ctx, shown)
}

// isUndecided reports whether a refusal prevents the restore. Beside members, a backup that the user has not asked for is only compared with them.
func (c *chooser) isUndecided() bool {
	return c.restore.Refusal != nil && (!c.hasNodes() || c.isRequested(c.restore.Point.Backup))
}

// isSelfExplanatory reports whether there is nothing to choose, so that the findings on a backup say all.
func (c *chooser) isSelfExplanatory(b *backups.Backup) bool {
	isRestoreOfServer := c.hasStandaloneServer && slices.Contains(c.Names, b.Name) || c.isAlternativeToServer(b)
	return c.folder.IsOnly(b) && !c.Target.IsSet() && !isRestoreOfServer
}

func (c *chooser) isRequested(b *backups.Backup) bool {
	return slices.Contains(c.Names, b.Name) || c.Target.IsSet()
}

func (c *chooser) chooseForRecovery(ctx context.Context) (*Choice, error) {
	f := c.folder
	c.LoneArchive = c.loneArchive()
	isBackup := map[*pathlist.Entry]bool{}
	for _, b := range f.Backups {
		isBackup[b.Entry] = b.Size > 0 && !c.hasNodes() || b.Kind == backups.Dump || len(f.Backups) > 1
	}
	if err := c.rejectedPath(func(e *pathlist.Entry) bool {
		return isBackup[e] || e.Kind == pathlist.BinaryLog && len(f.Backups) > 0
	}); err != nil {
		return nil, err
	}
	c.omitUnusedServers(ctx)
	points := c.pointsToRestore()
	chosen := lists.Map(points, func(p *backups.Point) *backups.Backup { return p.Backup })
	c.findUnapplied(ctx, points) // while the server is still a member, because its logs count too
	f.Release(chosen)
	server := c.takeRestoredServer(ctx, points)
	isOutsideBackups := c.outsideBackupFolders()
	searchesTexts := func(in *pathlist.Input) bool {
		return isOutsideBackups(in) && (server == nil || !holders([]*pathlist.Entry{server})[in])
	}
	if err := cmp.Or(c.addMembers(ctx, searchesTexts), c.requireBackups()); err != nil {
		return nil, err
	}
	for _, p := range points {
		if err := c.refuseMistakeAtTarget(ctx, p); err != nil {
			return nil, err
		}
		in, err := c.addBackup(ctx, p, prose.If(!c.isSelfExplanatory(p.Backup), "%s", p.Backup.Name))
		if err != nil {
			return nil, err
		}
		describeContent(ctx, p, server, in.BackupSet)
		c.describeVerdict(p.Backup, in.BackupSet)
		c.noteSkipped(p.Backup)
		c.notePoint(ctx, p)
		if s := p.Backup.Summary; s != nil && len(s.Omissions) > 0 {
			c.note(analyze.Warning, p.Backup.Path, "this dump lacks some or all rows of %s, and so will the restored server", prose.Count(len(s.Omissions), "table"))
		}
	}
	if len(points) == 0 && !c.hasNodes() && !c.isUndecided() {
		if err := c.chooseDirectories(ctx); err != nil {
			return nil, err
		}
	}
	if c.isUndecided() {
		c.Undecided = c.restore.Refusal
		c.note(analyze.Error, f.List.Paths[0].Path, "no restore is planned: %s", c.Undecided.Reason)
	} else {
		c.noteOmitted(chosen)
	}
	if c.Loadable != nil && len(points) == 0 {
		if err := c.refuseMistakeAtTarget(ctx, c.Loadable); err != nil {
			return nil, err
		}
		c.noteSkipped(c.Loadable.Backup)
	}
	if err := c.recallBundles(); err != nil {
		return nil, err
	}
	c.LoneArchive = cmp.Or(c.LoneArchive, c.bundledLoneArchive())
	return c.finish(ctx)
}

// pointsToRestore returns one point for Galera, whose other nodes receive its data, and one for each series of another family.
func (c *chooser) pointsToRestore() (points []*backups.Point) {
	f := c.folder
	if len(f.Backups) > 0 && c.isSelfExplanatory(f.Backups[0]) {
		return []*backups.Point{{Backup: f.Backups[0]}}
	}
	if c.isUndecided() {
		return nil
	}
	if p := c.restore.Point; p != nil {
		points = append(points, p)
	}
	for _, s := range f.Series {
		if p := s.Point; p != nil && p.Backup.System() != "galera" && c.isSource(p.Backup) {
			points = append(points, p)
		}
	}
	for _, b := range f.NewestFirst() {
		isUsed := func(p *backups.Point) bool { return slices.Contains(p.Backup.Chain(), b) }
		if !b.HasDataFiles() || b.Chain() == nil || slices.ContainsFunc(points, isUsed) {
			continue
		}
		isNamedPath := b.Name == f.List.Paths[b.Argument].Name && b.Name != filepath.Base(f.List.Paths[b.Argument].Path)
		isLastResort := len(points) == 0 && b.Parent == nil && !c.Target.IsSet() && !c.hasNodes() // its findings say what can be saved
		if isNamedPath || isLastResort || slices.Contains(c.Names, b.Name) {
			points = append(points, &backups.Point{Backup: b})
		}
	}
	return points
}

// isSource reports whether a good backup becomes a node. Beside several members, a copy would be taken for one more of them.
func (c *chooser) isSource(b *backups.Backup) bool {
	members := len(c.membersOf(b.System()))
	switch b.Kind {
	case backups.Dump:
		return b.IsOfWholeServer() && !b.IsSplitInArchive() && (members == 0 || c.isRequested(b))
	case backups.Copy:
		isOfOnlyServer := members == 1 && isComparedWithServer(b) && len(c.folder.Series) == 1
		return members == 0 || c.isRequested(b) || isOfOnlyServer || c.folder.IsOfServer(b)
	}
	return !c.isAlternativeToServer(b) || c.isRequested(b)
}

// isComparedWithServer reports whether a backup's family weighs a copy against the current data of its server.
func isComparedWithServer(b *backups.Backup) bool {
	return b.System() == "galera" || b.System() == "cowsql"
}

func (c *chooser) notePoint(ctx context.Context, p *backups.Point) {
	b := p.Backup
	where := c.folder.List.Paths[b.Argument].Path
	if b.Kind == backups.Copy && c.Copies == backups.ByName {
		c.note(analyze.Warning, b.Path, "taken for a backup%s. If the copies are different servers, add --backup=false",
			prose.Either(c.folder.IsOfServer(b), " of the server", ", by the names beside it"))
	}
	for _, clause := range b.Inexactness("", nil) {
		c.note(analyze.Warning, b.Path, "%s. For the names, run lastwrite verify", clause)
	}
	if c.isSelfExplanatory(b) || c.folder.IsOfServer(b) || b.Series.Point != p && c.restore.Point != p {
		return
	}
	if c.restore.Point == p {
		c.noteResolution(c.restore)
	}
	if c.hasNodes() || b.System() != "galera" {
		isOneOfSeveral := c.hasNodes() || len(c.pointsToRestore()) > 1 // the analysis decides between them
		c.note(analyze.Warning, where, "%s %s, from %s. For all backups, run lastwrite verify; for an earlier point, add --until",
			prose.Either(isOneOfSeveral, "the backups reach", "the steps restore"), p, p.Needs())
	} else { // the page of the restore has the point
		severity := analyze.Warning
		if c.Target.IsSet() {
			severity = analyze.Info
		}
		c.note(severity, where, "for all backups, run lastwrite verify; for an earlier point, use --until")
	}
	c.noteShortfall(p, where)
	if since := p.DataTime(); since.Estimate().Before(p.Time().Estimate()) {
		c.note(analyze.Warning, where, "its data is that of %s: the position has not advanced since, as on a stopped replica", backups.DescribeTime(since))
	}
	c.noteOpenEnd(ctx, p.LastLog())
	for _, caveat := range []string{p.Caveat(), p.Junction()} {
		if caveat != "" {
			c.note(analyze.Warning, where, "%s", caveat)
		}
	}
	for _, u := range c.folder.Unused {
		severity := analyze.Info
		if u.Exceed == p {
			severity = analyze.Warning
		}
		c.note(severity, u.Directory, "%s", u.Text)
	}
}

// noteResolution says what the resolver has skipped, or could not decide.
func (c *chooser) noteResolution(r backups.Resolution) {
	where := c.folder.List.Paths[r.Point.Backup.Argument].Path
	for _, text := range r.Warnings {
		c.note(analyze.Warning, where, "%s", text)
	}
	if r.Refusal != nil {
		c.note(analyze.Warning, where, "%s", r.Refusal.Reason)
	}
}

// noteOmitted accounts for each series from its newest backup back to the first one that is chosen or may be good.
func (c *chooser) noteOmitted(chosen []*backups.Backup) {
	const maxNotes = 8
	f := c.folder
	var omitted []*backups.Backup
	for _, s := range f.Series {
		for _, b := range s.Backups {
			if slices.Contains(chosen, b) {
				break
			}
			isPassedOver := b.IsGood() && slices.ContainsFunc(chosen, func(other *backups.Backup) bool { return other.Series == s })
			if !isPassedOver {
				omitted = append(omitted, b)
			}
			if b.IsGood() || b.Verdict == nil {
				break
			}
		}
	}
	loadable := lists.Where(omitted, isLoadable)
	if named := lists.Where(f.Backups, c.isChosen); len(named) > 0 {
		loadable = lists.Where(named, isLoadable)
	}
	if len(loadable) == 1 {
		c.Loadable = pointOf(loadable[0])
	}

	for i, b := range omitted {
		if b.Kind != backups.Missing {
			c.Omitted = append(c.Omitted, omit(b))
		}
		severity := analyze.Warning
		isUnchecked := b.Verdict != nil && b.Outcome() == report.BackupUnchecked
		if !c.hasNodes() && (len(chosen) == 0 || isUnchecked) {
			severity = analyze.Error
		}
		if i < maxNotes {
			c.noteOmission(severity, b)
		} else if i == maxNotes {
			c.note(severity, b.Path, "not used, like %s; lastwrite verify lists them", prose.Count(len(omitted)-1, "other backup"))
		}
	}
	if text := f.UnmetTarget(); text != "" {
		c.note(analyze.Error, f.List.Paths[0].Path, "%s", text)
	}
}

// pointOf returns the point of a backup with the logs that are known to continue it.
func pointOf(b *backups.Backup) *backups.Point {
	if isContinuedByLogs(b) {
		return b.Series.Point
	}
	return &backups.Point{Backup: b}
}

func isContinuedByLogs(b *backups.Backup) bool {
	return b.Series != nil && b.Series.Point != nil && b.Series.Point.Backup == b && b.Series.Point.Replay.Transactions > 0
}

func omit(b *backups.Backup) analyze.OmittedBackup {
	omitted := analyze.OmittedBackup{Name: b.Name, System: b.System(), Time: b.Time.Estimate(), IsTimeStated: b.HasTime}
	if !b.Time.IsZero() && !b.Time.Zone.IsKnown() {
		omitted.Time, omitted.IsLocalTime = b.Time.Reading, true
	}
	if b.Verdict != nil {
		omitted.Position = b.Verdict.Position
	}
	return omitted
}
