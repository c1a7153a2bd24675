package choice

import (
	"context"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// Directories are the dumps with files for each table that one script loads into a running server.
type Directories struct {
	Points   []*backups.Point // only a single one can have logs
	Obstacle analyze.Obstacle
	Warnings []string // clauses
	Command  string   // writes the script
	Paths    []string // of all good ones, also the older and those of system databases
}

func isDirectory(b *backups.Backup) bool { return b.Kind == backups.Dump && b.IsDir }

// ApplicationDatabases returns those of a dump that was read.
func ApplicationDatabases(b *backups.Backup) []string {
	return lists.Where(b.Summary.DatabaseNames, func(name string) bool { return !sqldump.IsSystemDatabase(name) })
}

// chooseDirectories takes the point of each job, because --dir writes a directory for each database, and each counts as a job.
func (c *chooser) chooseDirectories(ctx context.Context) error {
	var points []*backups.Point
	for _, s := range c.folder.Series {
		if p := s.Point; p != nil && isDirectory(p.Backup) && len(ApplicationDatabases(p.Backup)) > 0 {
			points = append(points, p)
		}
	}

	c.findUnapplied(ctx, points)
	for _, p := range slices.SortedFunc(slices.Values(points), (*backups.Point).CompareTime) { // a skip has made one the oldest
		if refusal := c.folder.RefuseLogs(ctx, p); refusal != nil {
			c.restore = backups.Resolution{Point: p, Refusal: refusal}
			return nil
		}
		if err := c.refuseMistakeAtTarget(ctx, p); err != nil {
			return err
		}
		c.noteSkipped(p.Backup)
	}
	if len(points) == 0 {
		return nil
	}

	good := lists.Where(c.folder.Backups, func(b *backups.Backup) bool { return isDirectory(b) && b.IsGood() })
	c.Directories = &Directories{
		Points: points, Obstacle: c.obstacleOfDirectories(points), Warnings: c.warningsOfDirectories(points),
		Command: c.restoreLine(lists.First(c.folder.Backups, c.isChosen)) + " -o load.sh",
		Paths:   lists.Map(good, func(b *backups.Backup) string { return b.Path }),
	}
	return nil
}

// warningsOfDirectories names what is inexact, the unused logs, and the other jobs:
// if a database of --dir has only views, each of their files counts as one.
func (c *chooser) warningsOfDirectories(points []*backups.Point) []string {
	var others []string
	for _, s := range c.folder.Series {
		b := s.Backups[0]
		isOfSystem := isDirectory(b) && b.IsGood() && len(ApplicationDatabases(b)) == 0
		if !slices.Contains(points, s.Point) && !isOfSystem {
			others = append(others, b.Name)
		}
	}

	var inexact, printed []string
	for _, p := range points {
		for _, name := range p.Backup.PrintedFiles {
			printed = append(printed, path.Join(p.Backup.Name, name))
		}
		inexact = append(inexact, p.Backup.Inexactness("", new(analyze.Names))...)
	}

	omission := prose.If(len(others) > 0, "the script does not load %s", prose.JoinFirst(others, prose.MostNamed))
	programs := prose.If(len(printed) > 0, "the script does not load the routines and events in %s, except the functions that views call",
		prose.JoinFirst(printed, prose.MostNamed))
	unusedLogs := lists.Map(c.folder.Unused, func(u backups.UnusedLogs) string { return u.Text })
	warnings := slices.Concat([]string{omission, programs, points[0].Caveat(), points[0].Junction()}, unusedLogs, inexact)
	return lists.Where(warnings, func(text string) bool { return text != "" })
}

func (c *chooser) obstacleOfDirectories(points []*backups.Point) analyze.Obstacle {
	dumps := lists.Map(points, func(p *backups.Point) *backups.Backup { return p.Backup })
	names := prose.JoinFirst(lists.Map(dumps, func(b *backups.Backup) string { return b.Name }), prose.MostNamed)
	onlyDumps := "pass only " + recovery.Words(lists.Map(dumps, func(b *backups.Backup) string { return b.Path }))

	databases := slices.Sorted(slices.Values(analyze.Gather(dumps, ApplicationDatabases)))
	overlaps := len(slices.Compact(slices.Clone(databases))) < len(databases)
	if overlaps || len(dumps) > 1 && slices.ContainsFunc(dumps, (*backups.Backup).IsOfMydumper) {
		return analyze.Obstacle{Reason: names + " may be of different servers", Accept: "name one with --choose, or pass only the directories of one server"}
	}

	// Its database would be missing without a word.
	for _, s := range c.folder.Series {
		b := s.Backups[0]
		if s.Point == nil && isDirectory(b) && !b.IsGood() && !slices.ContainsFunc(dumps, c.isChosen) {
			return analyze.Obstacle{Reason: b.Name + " cannot be restored; lastwrite verify says why", Accept: "to load the rest, " + onlyDumps}
		}
	}

	for _, p := range points {
		obstacle := c.restoreShortfall(p)
		if obstacle.Reason == "" {
			continue
		}
		if len(points) > 1 { // --choose takes one name
			obstacle.Accept = "to accept that point, " + onlyDumps + prose.If(c.Target.IsSet(), ", without --until")
		}
		return obstacle
	}
	return analyze.Obstacle{}
}
