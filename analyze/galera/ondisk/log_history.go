package ondisk

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// LogPlaces says where the error logs are: what the options name, and where servers and packages put them.
func (r *Reading) LogPlaces() loghistory.Places {
	l := &r.layout
	places := loghistory.Places{
		Dirs: []string{l.Data, ".", "log", "logs", "/var/log", "/var/log/mysql", "/var/log/mariadb", "/var/log/mysqld", "/var/log/garbd"},
	}
	if volumes, ok := strings.CutSuffix(l.Data, KollaVolume); ok { // openstack/kolla-ansible ansible/roles/mariadb/tasks/recover_cluster.yml
		places.Dirs = append(places.Dirs, volumes+"/kolla_logs/_data/mariadb")
	}
	if file := l.Server.LogError.V; file != "" {
		places.Files = l.errorLogPaths(r.dir, file)
	}

	queryLogs := r.queryLogs()
	isArbitrator := r.candidate.Layout == LayoutArbitrator
	places.IsLog = func(name string) bool {
		isOfArbitrator := strings.HasPrefix(name, "garb") && path.Ext(name) == ".log" // it can run on a server's host
		return serverlog.Named(name) && !slices.Contains(queryLogs, name) && (isArbitrator || !isOfArbitrator)
	}
	return places
}

// errorLogPaths returns what the value of log_error can mean. The file itself may have been rotated away.
func (l *Layout) errorLogPaths(fsys fs.FS, file string) []string {
	var paths []string
	if dir, ok := locate(fsys, path.Dir(file), l.Data, l.HostData(), l.Data, true); ok {
		paths = append(paths, path.Join(dir, path.Base(file)))
	}
	if path.IsAbs(file) {
		paths = append(paths, path.Base(file), file) // a copy may have it at its top
	}
	return paths
}

// queryLogs returns the names of the general and the slow log. They can have the name of an error log, and any size.
func (r *Reading) queryLogs() (names []string) {
	options := r.layout.resolveStart(r.dir)
	for _, option := range []string{"general_log_file", "slow_query_log_file", "log_slow_query_file"} {
		if s, ok := options.Settings.Last(option); ok {
			names = append(names, path.Base(s.Value))
		}
	}
	return names
}

// ReadLogs takes from the node's log history what the judgement asks for.
func (r *Reading) ReadLogs(history *loghistory.History) {
	r.layout.Logs = history.Names()
	r.log = new(ReadErrorLogs(history))
}

// ReadErrorLogs joins all logs of a server into one.
func ReadErrorLogs(history *loghistory.History) (joined ErrorLog) {
	logs := serverlog.ReadHistory(history)
	slices.SortStableFunc(logs, func(a, b *serverlog.Log) int { return lastRunTime(a).Compare(lastRunTime(b)) })

	for i, log := range logs {
		if i == 0 {
			joined = NewErrorLog(log)
		} else {
			joined = joined.join(NewErrorLog(log))
		}
	}
	return joined
}

// lastRunTime returns when a log last shows a server at work. It is zero for the journal of a server that logs to a
// file, which has only the recovered positions.
func lastRunTime(log *serverlog.Log) time.Time {
	e, _ := log.LastOf(serverlog.SavedState, serverlog.Connected, serverlog.Component, serverlog.ServedAlone)
	return e.Time
}

// join adds the next log of the same node. Where only one of both can count, it is the
// later one.
func (j ErrorLog) join(k ErrorLog) ErrorLog {
	k.Coverage = j.Coverage.join(k.Coverage)
	if silent := k.Name == "" && k.UUID.IsZero() && len(k.Histories) == 0; silent { // Galera wrote nothing into it
		j.Coverage = k.Coverage
		j.FullDisk = cmp.Or(k.FullDisk, j.FullDisk)
		j.Unreplicated = cmp.Or(k.Unreplicated, j.Unreplicated)
		return j
	}
	if k.Copied.IsZero() { // else a full state transfer has replaced the data since
		k.Copied = j.Copied
		if k.Unreplicated == nil && j.Unreplicated != nil {
			k.Unreplicated = j.Unreplicated
			k.Unreplicated.Rejoined = k.Unreplicated.Rejoined || !k.UUID.IsZero()
		}
	}
	k.LastSST = cmp.Or(k.LastSST, j.LastSST)
	k.AbortedAhead = cmp.Or(k.AbortedAhead, j.AbortedAhead)
	if !j.Since.IsZero() {
		k.Since = j.Since
	}
	k.Histories = lists.Distinct(slices.Concat(k.Histories, j.Histories), func(u galera.UUID) galera.UUID { return u })
	k.Bounds = append(slices.Clone(j.Bounds), k.Bounds...)
	k.Views = append(slices.Clone(j.Views), k.Views...)
	j.Failures = slices.Clone(j.Failures)
	j.endFailures(k.Transferred...)
	k.Failures, k.Transferred = append(j.Failures, k.Failures...), slices.Concat(j.Transferred, k.Transferred)
	k.Moments = append(slices.Clone(j.Moments), k.Moments...)
	return k
}

// CopiedAt returns the time of the node's last full state transfer, zero if its log shows none.
func (m *Directory) CopiedAt() wallclock.Time {
	file := m.Log.File
	if m.Log.LastSST != nil {
		file = m.Log.LastSST.File
	}
	return m.Node.Observed.EventTime(file, m.Log.Copied)
}

// TimeOf returns the time of one of Log.Moments, zero if it has none.
func (m *Directory) TimeOf(moment analyze.Moment) wallclock.Time {
	reading, err := time.Parse(time.RFC3339, moment.Time)
	if err != nil {
		return wallclock.Time{}
	}
	return m.Node.Observed.EventTime(m.FileOf(moment), reading)
}

// FileOf returns the log that has one of Log.Moments.
func (m *Directory) FileOf(moment analyze.Moment) string {
	if len(moment.Evidence) == 0 {
		return m.Log.File
	}
	return moment.Evidence[0].File
}
