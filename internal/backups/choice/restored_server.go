package choice

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// isOfStandaloneServer reports whether the only member is a MariaDB or MySQL without Galera's cache.
func isOfStandaloneServer(ctx context.Context, f *backups.Folder) bool {
	return len(f.Members) == 1 && len(f.Servers()) == 1 && !backups.HasWriteSetCache(ctx, f.Members[0])
}

// isAlternativeToServer reports whether a physical backup and the only member are both of a standalone server.
// They are no two nodes of a cluster: the report is on the server, unless the user asks for the restore.
func (c *chooser) isAlternativeToServer(b *backups.Backup) bool {
	isGoodBackup := b.IsPhysical() && b.System() == "galera" && b.IsGood()
	return c.hasStandaloneServer && isGoodBackup && b.Verdict.History == ""
}

// takeRestoredServer removes the only member from the analysis if the user has asked for a restore, and returns it.
// Its directory then only supplies binary logs and the names of its databases, so its server may be running.
func (c *chooser) takeRestoredServer(ctx context.Context, points []*backups.Point) *pathlist.Entry {
	f := c.folder
	if len(points) != 1 || len(f.Members) != 1 || len(f.Servers()) != 1 {
		return nil
	}

	b, server := points[0].Backup, f.Members[0]
	if !c.isRequested(b) || !b.IsGood() || b.System() != "galera" {
		return nil
	}

	// Without a point, the cache of a Galera node may roll the backup forward.
	isOfCluster := !isOfStandaloneServer(ctx, f) || b.Verdict.History != "" || b.Summary != nil && b.Summary.IsGalera
	if isOfCluster && !c.Target.IsSet() {
		return nil
	}
	f.Members = nil
	return server
}

// describeDestructions names what a replay would destroy again. A mistake is the usual reason for a restore, and the logs have it too.
func describeDestructions(ctx context.Context, p *backups.Point, set *analyze.BackupSet) {
	found, err := pointintime.FindDestructions(ctx, &p.Replay, nil)

	var names analyze.Names
	set.Destructive = pointintime.DescribeDestructions(found, &names)
	set.Names = append(set.Names, names.List...)
	if err != nil {
		set.Destructive = append(set.Destructive, "statements that were not searched for mistakes: "+err.Error())
	}
}

// describeContent adds what the page of a restore says about the data at its point. server may be nil.
func describeContent(ctx context.Context, p *backups.Point, server *pathlist.Entry, set *analyze.BackupSet) {
	if p.Backup.System() != "galera" {
		return
	}
	p.DescribeBoundary(ctx, set)
	describeDestructions(ctx, p, set)

	if set.Databases, set.ListsDatabases = p.Databases(ctx); !set.ListsDatabases || server == nil {
		return
	}
	present, _ := backups.DatabasesOfServer(ctx, server, false) // the first step asks the host again
	set.Removes = lists.Where(present, func(name string) bool { return !slices.Contains(set.Databases, name) })
}
