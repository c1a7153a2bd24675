package choice

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Logs chooses the binary logs for a list of transactions. A Galera node's cache comes before its own logs.
type Logs struct {
	Found      []*logs.Log    // nil if Newest has chosen nodes instead
	Sequence   *logs.Sequence // for an undo: those of its server
	HasBackups bool
	Backup     string // the one that the request names, "" if none; Found then has only the logs of its server
	// ForUndo also chooses the data directory of the only server, which has the definitions of its tables.
	ForUndo    bool
	HasSeqnos  bool            // the selection is in seqnos, which only the files of a Galera node have
	MayBeGTIDs bool            // each of these seqnos has a UUID, as MySQL's GTIDs do
	HasPlaces  bool            // it is in positions, which only logs have
	From       logs.Offset     // the start of the selection, if that is a position
	Server     *pathlist.Entry // that directory, nil if there is none
	AreOfCopy  bool            // they are in a copy of a data directory that counts as a backup, whose logs no restore uses
	AreOfNode  bool            // a Galera node is among the servers
}

// Choose is a Func. It chooses no input if it finds logs.
func (l *Logs) Choose(ctx context.Context, list *pathlist.List, r Request) (*Choice, error) {
	c := newComparingChooser(ctx, list, r)
	f := c.folder
	isStream := func(e *pathlist.Entry) bool { return e.Signature == source.StreamContent }
	f.FindLogs(ctx)
	*l = Logs{
		ForUndo: l.ForUndo, HasSeqnos: l.HasSeqnos, MayBeGTIDs: l.MayBeGTIDs, HasPlaces: l.HasPlaces, From: l.From,
		HasBackups: len(f.Backups) > 0 || slices.ContainsFunc(list.Entries, isStream),
	}
	servers := f.Servers()
	if copies := lists.Where(f.NewestFirst(), func(b *backups.Backup) bool { return b.Kind == backups.Copy }); len(copies) > 0 && len(f.Logs)+len(servers) == 0 {
		chosen, err := c.resolveCopy(ctx, copies)
		if err != nil {
			return nil, err
		}
		servers = append(servers, chosen.Entry)
		l.AreOfCopy = true
	}
	hasCache := slices.ContainsFunc(servers, func(e *pathlist.Entry) bool { return backups.HasWriteSetCache(ctx, e) })
	l.AreOfNode = hasCache
	if l.MayBeGTIDs && !slices.ContainsFunc(servers, func(e *pathlist.Entry) bool { return backups.IsGaleraNode(ctx, e) }) {
		l.HasSeqnos = false
	}

	// Beside backups the list is for --until, which needs places in the logs: they have no seqno for a schema change.
	isForRestore := l.HasBackups && !l.ForUndo && !l.HasSeqnos && len(r.Names) == 0
	if (isForRestore || l.HasPlaces) && len(servers) == 1 {
		hasCache = false
	}

	if !hasCache || slices.ContainsFunc(f.Logs, func(log *logs.Log) bool { return log.IsArgument() }) {
		l.Found = f.Logs
	}
	for i := 0; i < len(servers) && !hasCache; i++ {
		l.Found = slices.Concat(l.Found, backups.LogsOfServer(ctx, servers[i]))
	}
	isCluster := len(servers) > 1 && len(f.Logs) == 0 // --node selects one of its nodes
	if l.ForUndo && (isCluster || l.HasSeqnos && len(servers) > 0) {
		l.Found = nil
	}
	if named := lists.First(f.Backups, c.isChosen); named != nil && len(l.Found) > 0 {
		c.verifier.Verify(ctx, named)
		l.Backup, l.Found = named.Name, f.LogsOf(ctx, named, l.Found)
	} else if named != nil && named.Kind != backups.Copy { // a copy may be the node whose cache is meant
		l.Backup = named.Name
	}
	if len(l.Found) > 0 && l.ForUndo {
		var err error
		if l.Sequence, err = f.ForUndo(ctx, l.Found, l.From); err != nil {
			return nil, err
		}
		l.Found = l.Sequence.Files()
	}
	if len(l.Found) > 0 {
		c.noteOpenEnd(ctx, l.Found[len(l.Found)-1])
		if l.ForUndo && len(servers) == 1 {
			return l.chooseServer(ctx, c, servers[0])
		}
		return c.finish(ctx)
	}

	// The search for logs has opened backups without their bases, and the next walk does not visit them again.
	f.UnlistSkipped()
	for _, b := range f.NewestFirst() {
		c.link(ctx, b)
	}
	return c.chooseNewest(ctx, func(chain []*backups.Backup) int { return chain[0].Argument })
}

// resolveCopy returns the copy of a data directory whose own logs are read. The runs of one job need no verification for that.
func (c *chooser) resolveCopy(ctx context.Context, newestFirst []*backups.Backup) (*backups.Backup, error) {
	if named := lists.First(newestFirst, c.isChosen); named != nil {
		return named, nil
	}

	// Copies of Galera nodes are analyzed together, and --node selects among them.
	ends := lists.Map(lists.Distinct(newestFirst, (*backups.Backup).RunPattern), func(job string) *backups.Backup {
		return lists.First(newestFirst, func(b *backups.Backup) bool { return b.RunPattern() == job })
	})
	if len(ends) == 1 || len(backups.LogsOfServer(ctx, ends[0].Entry)) == 0 || backups.HasWriteSetCache(ctx, ends[0].Entry) {
		return ends[0], nil
	}

	for _, b := range ends {
		c.verifier.Verify(ctx, b)
	}
	c.folder.Group()
	resolved := c.folder.Resolve(ctx, backups.Need{IgnoresLogs: true, Accepts: func(b *backups.Backup) bool { return slices.Contains(ends, b) }})
	switch {
	case resolved.Refusal != nil:
		return nil, resolved.Refusal
	case resolved.Point == nil:
		return nil, fmt.Errorf("the paths have several copies of a data directory; pass one of %s", namesOf(ends))
	}
	return resolved.Point.Backup, nil
}

// chooseServer lets the analysis read a directory of MariaDB, whose foreign keys are in InnoDB's dictionary.
func (l *Logs) chooseServer(ctx context.Context, c *chooser, server *pathlist.Entry) (*Choice, error) {
	l.Server = server
	if _, err := server.In.Files(ctx); err != nil {
		return nil, err
	}
	if server.System() == "galera" {
		server.In.Choose(server, "")
		c.Inputs = append(c.Inputs, server.In)
	}
	return c.finish(ctx)
}

// noteOpenEnd warns if the last log may lack committed transactions. last may be nil.
func (c *chooser) noteOpenEnd(ctx context.Context, last *logs.Log) {
	if last == nil {
		return
	}
	if doubt := last.OpenEnd(ctx); doubt != "" {
		c.note(analyze.Warning, last.Directory(), "%s", doubt)
	}
}
