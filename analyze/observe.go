package analyze

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/internal/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/internal/format/loghistory"
	"github.com/lastwrite/lastwrite/internal/kit/secret"
)

// JournalLog is the name of the systemd journal in Host.Logs.
const JournalLog = "journal"

// observe collects what is known of the server of a node that has been read.
func (r *run) observe(f *found) (o Observation) {
	var traces Traces
	if reading, ok := f.reading.(TracedReading); ok {
		traces = reading.Traces()
	}
	if f.stored != nil {
		o = f.stored.Observed
	} else {
		o = observeSource(r.sources[f.source], f.system.Name(), f.candidate, traces, f.logs)
	}
	if o.answersWithoutOpenFiles() && !f.hasNoData() {
		o.Running, o.Opened, o.Stopped = true, true, false
	}
	o.analyzeLog(f.system.Name())
	if f.stored != nil && o.Log != nil {
		o.Log.InferCorruptions(o.history)
	}
	if o.Log != nil {
		o.Log.DropCuredCorruptions(o.history)
	}
	if slices.Contains(r.options.Running, f.name) {
		o.assumeRunning()
	}
	o.LooksRunning = traces.LooksRunning
	return o
}

// raftDirectory matches the directories that the daemons open which can be queried, and no renamed copy of them.
var raftDirectory = regexp.MustCompile(`/(?:database/global|kubernetes/backend|k8s-dqlite)$`)

// answersWithoutOpenFiles reports whether a Raft daemon took a query although no process held its directory. It keeps only
// its open segments open, and has none if it could not allocate one.
func (o *Observation) answersWithoutOpenFiles() bool {
	if !o.Stopped || o.Facts == nil || o.Facts.Reply == nil || o.Facts.Storage == nil {
		return false
	}

	// The reply is that of the unit's process, which may run on another directory.
	disk := o.Facts.Storage
	return raftDirectory.MatchString(disk.Path) && disk.ServerPath == "" && o.Unused == nil
}

// assumeRunning applies the operator's word that the server runs. It outranks evidence that is older than the server's start.
func (o *Observation) assumeRunning() {
	if o.IsUp() {
		return
	}
	o.Running, o.Opened, o.Stopped, o.Preparing, o.Facts = true, true, false, false, nil
	if state := o.NodeState(); !state.IsUp() && state != nodestate.Disconnected && !o.isInTransfer() {
		o.Last, o.Log, o.history = nil, nil, nil
	}
}

func (o *Observation) isInTransfer() bool {
	last := o.history.Last()
	return last.State == startlog.Starting && last.Reached >= startlog.Transferring
}

func observeSource(src Source, family string, c Candidate, traces Traces, logs *loghistory.History) (o Observation) {
	secrets := &secret.Set{}
	addSecrets(secrets, src.FS(), c.Dir, traces.OptionFiles...)
	named := func(files ...string) *loghistory.History {
		return loghistory.Find(loghistory.Node{FS: src.FS(), Dir: c.Dir}, loghistory.Places{Files: files})
	}

	var backupReports []startlog.Corruption
	for _, name := range traces.BackupLogs {
		history := startlog.NewHistory(family, startlog.ReadLatest(named(name), secrets))
		o.Backup = laterRun(o.Backup, failedBackup(history))
		backupReports = append(backupReports, history.BackupCorruptions()...)
	}

	if s, ok := src.(ObservingSource); ok {
		host := s.Observe(path.Join(c.Dir, c.Data), c.Product)
		o.Running, o.Opened, o.Stopped, o.Preparing, o.Facts = host.Running, host.Opened && !host.Starting, host.Stopped, host.Starting, host.Facts
		o.HostPath = host.Path
		o.Start = host.Start
		o.Leftovers = host.Leftovers
		for _, name := range slices.Sorted(maps.Keys(host.Logs)) { // as of the same moment as the facts
			logs.Set(loghistory.InMemory(name, host.Logs[name]), name == JournalLog)
		}
	}

	o.Unused = c.Unused
	o.Log = excerptOfLogs(family, logs, secrets)
	if o.Log != nil {
		o.Log.Corruptions = uncured(src.FS(), path.Join(c.Dir, c.Data), o.Log.Corruptions)
	}
	if remaining := uncured(src.FS(), path.Join(c.Dir, c.Data), backupReports); len(remaining) > 0 {
		o.Log = cmp.Or(o.Log, &startlog.Excerpt{})
		o.Log.Corruptions = append(o.Log.Corruptions, remaining...)
	}
	o.FingerprintFile, o.Fingerprint = fingerprint(src.FS(), c.Dir, traces.Distinctive)
	if len(traces.Options) > 0 {
		o.Settings = &nodestate.Settings{Options: secrets.RemoveFromOptions(traces.Options)}
	}
	return o
}

// excerptOfLogs returns the evidence of the last starts in a history, nil if there are no lines.
func excerptOfLogs(family string, logs *loghistory.History, secrets *secret.Set) *startlog.Excerpt {
	lines := startlog.ReadLatest(logs, secrets)
	if len(lines) == 0 {
		return nil
	}
	return startlog.NewHistory(family, lines).Excerpt()
}

func excerptOfText(family, name string, text []byte) *startlog.Excerpt {
	var logs loghistory.History
	logs.Set(loghistory.InMemory(name, text), false)
	excerpt := excerptOfLogs(family, &logs, &secret.Set{})
	if excerpt != nil { // no file shows whether earlier damage was repaired
		excerpt.Corruptions = slices.DeleteFunc(excerpt.Corruptions, func(c startlog.Corruption) bool { return !c.IsCurrent })
	}
	return excerpt
}

// adoptLog takes a log that was provided apart from the data directory, unless the node has a later one.
func (o *Observation) adoptLog(family, name string, text []byte) {
	other := Observation{Log: excerptOfText(family, name, text)}
	if other.analyzeLog(family); laterRun(o.Last, other.Last) != o.Last {
		o.Log, o.Last, o.history = other.Log, other.Last, other.history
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
