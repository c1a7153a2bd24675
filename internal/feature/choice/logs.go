package choice

import (
	"context"
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/input/inventory"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// Logs chooses the binary logs for a list of transactions. A Galera node's cache comes before its own logs.
type Logs struct {
	Found       []*backups.Log // nil if Newest has chosen nodes instead
	AreOfServer bool           // they are in a data directory
	HasBackups  bool
}

// Choose is a Func. It chooses no input if it finds logs.
func (l *Logs) Choose(ctx context.Context, list *inventory.List, r Request) (*Choice, error) {
	c := newComparingChooser(ctx, list, r)
	f := c.folder
	isStream := func(e *inventory.Entry) bool { return e.Signature == source.StreamContent }
	f.FindLogs(ctx)
	*l = Logs{HasBackups: len(f.Backups) > 0 || slices.ContainsFunc(list.Entries, isStream)}
	servers := slices.Concat(c.membersOf("galera"), lists.Where(c.membersOf("wesql"), isPlainMySQL))
	if newest := lists.First(f.NewestFirst(), func(b *backups.Backup) bool { return b.Kind == backups.Copy }); newest != nil && len(f.Logs)+len(servers) == 0 {
		servers = append(servers, newest.Entry)
	}
	hasCache := slices.ContainsFunc(servers, func(e *inventory.Entry) bool { return hasWriteSetCache(ctx, e) })
	if !hasCache || slices.ContainsFunc(f.Logs, func(log *backups.Log) bool { return log.IsArgument() }) {
		l.Found = f.Logs
	}
	for i := 0; i < len(servers) && !hasCache; i++ {
		own := backups.LogsOfServer(ctx, servers[i])
		l.Found = slices.Concat(l.Found, own)
		l.AreOfServer = l.AreOfServer || len(own) > 0
	}
	if len(l.Found) > 0 {
		return c.finish(ctx)
	}
	return c.chooseNewest(ctx, func(chain []*backups.Backup) int { return chain[0].Argument })
}

// isPlainMySQL reports whether a directory that WeSQL's family reads has ordinary binary logs, and no Raft log.
func isPlainMySQL(e *inventory.Entry) bool { return e.Directories[0].Product == "mysql" }

// hasWriteSetCache also looks beside the data directory, where gcache.dir may have put it.
func hasWriteSetCache(ctx context.Context, e *inventory.Entry) bool {
	files, err := e.In.Files(ctx)
	if err != nil {
		return false
	}
	return slices.ContainsFunc([]string{e.DataDir(), path.Join(e.Member, "*"), path.Join(path.Dir(e.DataDir()), "*")}, func(dir string) bool {
		caches, _ := fs.Glob(files, path.Join(dir, "galera.cache")) // a name that is no pattern has no match
		return len(caches) > 0
	})
}
