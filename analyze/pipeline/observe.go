package pipeline

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/secret"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// observe collects what is known of the server of a node that has been read.
func (r *run) observe(f *found) (o analyze.Observation) {
	var traces analyze.Traces
	if reading, ok := f.reading.(analyze.TracedReading); ok {
		traces = reading.Traces()
	}
	if f.stored != nil {
		o = f.stored.Observed
	} else {
		o = observeSource(r.sources[f.source], f.system.Name(), f.candidate, traces, f.logs)
	}
	if answersWithoutOpenFiles(&o) && !f.hasNoData() {
		o.Running, o.Opened, o.Stopped = true, true, false
	}
	o.AnalyzeLog(f.system.Name())
	if f.stored != nil && o.Log != nil {
		o.Log.InferCorruptions(o.History)
	}
	if o.Log != nil {
		o.Log.DropCuredCorruptions(o.History)
	}
	if slices.Contains(r.options.Running, f.name) {
		assumeRunning(&o)
	}
	o.LooksRunning = traces.LooksRunning
	return o
}

// raftDirectory matches the directories that the daemons open which can be queried, and no renamed copy of them.
var raftDirectory = regexp.MustCompile(`/(?:database/global|kubernetes/backend|k8s-dqlite)$`)

// answersWithoutOpenFiles reports whether a Raft daemon took a query although no process held its directory. It keeps only
// its open segments open, and has none if it could not allocate one.
func answersWithoutOpenFiles(o *analyze.Observation) bool {
	if !o.Stopped || o.Facts == nil || o.Facts.Reply == nil || o.Facts.Storage == nil {
		return false
	}

	// The reply is that of the unit's process, which may run on another directory.
	disk := o.Facts.Storage
	return raftDirectory.MatchString(disk.Path) && disk.ServerPath == "" && o.Unused == nil
}

// assumeRunning applies the operator's word that the server runs. It outranks evidence that is older than the server's start.
func assumeRunning(o *analyze.Observation) {
	if o.IsUp() {
		return
	}
	o.Running, o.Opened, o.Stopped, o.Preparing, o.Facts = true, true, false, false, nil
	if state := o.NodeState(); !state.IsUp() && state != nodestate.Disconnected && !isInTransfer(o) {
		o.OverruledHistory = o.History
		o.Last, o.Log, o.History = nil, nil, nil
	}
}

func isInTransfer(o *analyze.Observation) bool {
	last := o.History.Last()
	return last.State == startlog.Starting && last.Reached >= startlog.Transferring
}

func observeSource(src analyze.Source, family string, c analyze.Candidate, traces analyze.Traces, logs *loghistory.History) (o analyze.Observation) {
	secrets := &secret.Set{}
	addSecrets(secrets, src.FS(), c.Dir, traces.OptionFiles...)
	named := func(files ...string) *loghistory.History {
		return loghistory.Find(loghistory.Node{FS: src.FS(), Dir: c.Dir}, loghistory.Places{Files: files})
	}

	var backupReports []startlog.Corruption
	for _, name := range traces.BackupLogs {
		history := startlog.NewHistory(family, startlog.ReadLatest(named(name), secrets))
		o.Backup = analyze.LaterRun(o.Backup, analyze.FailedBackup(history))
		backupReports = append(backupReports, history.BackupCorruptions()...)
	}

	if s, ok := src.(analyze.ObservingSource); ok {
		host := s.Observe(path.Join(c.Dir, c.Data), c.Product)
		o.Running, o.Opened, o.Stopped, o.Preparing, o.Facts = host.Running, host.Opened && !host.Starting, host.Stopped, host.Starting, host.Facts
		o.HostPath = host.Path
		o.Start = host.Start
		o.Leftovers = host.Leftovers
		for _, name := range slices.Sorted(maps.Keys(host.Logs)) { // as of the same moment as the facts
			logs.Set(loghistory.InMemory(name, host.Logs[name]), name == analyze.JournalLog)
		}
	}

	o.Unused = c.Unused
	o.Log = analyze.ExcerptOfLogs(family, logs, secrets)
	if o.Log != nil {
		o.Log.Corruptions = uncured(src.FS(), path.Join(c.Dir, c.Data), o.Log.Corruptions)
	}
	if remaining := uncured(src.FS(), path.Join(c.Dir, c.Data), backupReports); len(remaining) > 0 {
		o.Log = cmp.Or(o.Log, &startlog.Excerpt{})
		o.Log.Corruptions = append(o.Log.Corruptions, remaining...)
	}
	o.FingerprintFile, o.Fingerprint = analyze.Fingerprint(src.FS(), c.Dir, traces.Distinctive)
	if len(traces.Options) > 0 {
		o.Settings = &nodestate.Settings{Options: secrets.RemoveFromOptions(traces.Options), Files: secrets.RemoveFromOptions(traces.SetIn)}
		o.Settings.Loose = lists.Where(traces.Loose, func(name string) bool { return secrets.Remove(name) == name })
	}
	return o
}

// adoptLog takes a log that was provided apart from the data directory, unless the node has a later one.
func adoptLog(o *analyze.Observation, family, name string, text []byte) {
	other := analyze.Observation{Log: analyze.ExcerptOfText(family, name, text)}
	if other.AnalyzeLog(family); analyze.LaterRun(o.Last, other.Last) != o.Last {
		o.Log, o.Last, o.History = other.Log, other.Last, other.History
	}
}

// unmountedInCopy finds a mount point in the /etc/fstab of a copied host that is empty, and that a failed start tried to use.
func unmountedInCopy(fsys fs.FS, root string, failure *startlog.Attempt) *nodestate.Facts {
	const maxFstab = 1 << 20
	name := path.Join(root, "etc/fstab")
	if info, err := fs.Stat(fsys, name); err != nil || info.Size() > maxFstab || failure == nil {
		return nil
	}
	fstab, _ := fs.ReadFile(fsys, name) // the source reports an error
	for _, point := range nodestate.MountPoints(string(fstab)) {
		if entries, err := fs.ReadDir(fsys, path.Join(root, point)); err == nil && len(entries) == 0 && failure.Mentions(point+"/") {
			return &nodestate.Facts{Storage: &nodestate.Storage{Path: point, MissingMount: point}}
		}
	}
	return nil
}
