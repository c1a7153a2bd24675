package backups

import (
	"context"
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Servers returns the members that MariaDB or MySQL has written. WeSQL's family reads the directories of plain MySQL too.
func (f *Folder) Servers() []*pathlist.Entry {
	return lists.Where(f.Members, func(e *pathlist.Entry) bool {
		return e.System() == "galera" || e.System() == "wesql" && e.Directories[0].Product == "mysql"
	})
}

// IsGaleraNode reports whether a data directory has the state file or the cache of Galera.
func IsGaleraNode(ctx context.Context, e *pathlist.Entry) bool {
	files, err := e.In.Files(ctx)
	if err != nil {
		return false
	}
	_, err = fs.Stat(files, path.Join(e.DataDir(), "grastate.dat"))
	return err == nil || HasWriteSetCache(ctx, e)
}

// HasWriteSetCache reports whether a server is a Galera node. It also looks beside the data directory, where gcache.dir may have put the cache.
func HasWriteSetCache(ctx context.Context, e *pathlist.Entry) bool {
	files, err := e.In.Files(ctx)
	if err != nil {
		return false
	}
	return slices.ContainsFunc([]string{e.DataDir(), path.Join(e.Member, "*"), path.Join(path.Dir(e.DataDir()), "*")}, func(dir string) bool {
		caches, _ := fs.Glob(files, path.Join(dir, "galera.cache")) // a name that is no pattern has no match
		return len(caches) > 0
	})
}

// logsOfServers returns the logs of each server that may continue a backup. Without a target, the nodes of a cluster have
// a plan of their own that rolls a backup forward.
func (f *Folder) logsOfServers(ctx context.Context) (all [][]*logs.Log) {
	servers := f.Servers()
	if !f.Target.IsSet() && (len(servers) != 1 || HasWriteSetCache(ctx, servers[0])) {
		return nil
	}
	for _, e := range servers {
		if _, isRead := f.serverLogs[e]; !isRead {
			f.serverLogs[e] = LogsOfServer(ctx, e)
		}
		all = append(all, f.serverLogs[e])
	}
	return all
}

func (f *Folder) allLogs(ctx context.Context) []*logs.Log {
	return slices.Concat(f.Logs, slices.Concat(f.logsOfServers(ctx)...))
}

// findPoint returns the newest point of some backups, nil if they have none. It counts the logs in a data directory only if they
// continue one of the backups: the server may have purged its logs, or be another one, and neither is a fault of the backups.
func (f *Folder) findPoint(ctx context.Context, newestFirst []*Backup, archived []*logs.Log) *Point {
	base := f.newestOf(ctx, newestFirst, archived)
	if base == nil {
		return nil
	}

	var further []*Point
	for _, own := range f.logsOfServers(ctx) {
		p := f.newestOf(ctx, newestFirst, slices.Concat(archived, own))
		switch {
		case p.Reached, p.Backup != base.Backup, p.Replay.Transactions > base.Replay.Transactions:
			further = append(further, p)
		case f.Target.IsSet() && base.Gap == nil && !base.Reached: // it explains why the target is not reached
			base.Gap = p.Gap
		}
	}
	if reaching := lists.Where(further, func(p *Point) bool { return p.Reached }); len(reaching) > 0 {
		further = reaching
	}

	switch {
	case len(further) == 0:
		return base
	case slices.ContainsFunc(further, func(p *Point) bool { return p.Replay.End != further[0].Replay.End }):
		base.Gap = &logs.Gap{Text: "the logs of several data directories continue " + base.Backup.Name + "; pass only that of its server"}
		return base
	}
	return further[0]
}

// sequences returns those of all logs that may continue a backup.
func (f *Folder) sequences(ctx context.Context) []*logs.Sequence {
	if binlogs := f.allLogs(ctx); len(binlogs) != f.sequencedLogs {
		f.sequenced, f.sequencedLogs = logs.Sequences(ctx, binlogs), len(binlogs)
	}
	return f.sequenced
}

// locate returns the sequence of a log and the index of its run. The sequence is nil if the log is.
func (f *Folder) locate(ctx context.Context, l *logs.Log) (*logs.Sequence, int) {
	for _, s := range f.sequences(ctx) {
		if at := s.IndexOfRun(l); at >= 0 {
			return s, at
		}
	}
	return nil, 0
}
