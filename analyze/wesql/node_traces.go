package wesql

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/format/loghistory"
	"github.com/lastwrite/lastwrite/parse/optionfile"
	"github.com/lastwrite/lastwrite/parse/serverlog"
)

// Traces implements analyze.TracedReading. A clean shutdown clears the in-use flag of the consensus log.
func (r *reading) Traces() analyze.Traces {
	m := r.m
	if m.Layout != layoutServer {
		return analyze.Traces{}
	}
	options, _ := optionfile.Read(m.FS, m.ConfFile, optionfile.Below(m.FS, ".")) // there may be none
	files := lists.Map(options.Files, func(f optionfile.File) string { return f.Name })
	return analyze.Traces{OptionFiles: files, Distinctive: lists.Where([]string{m.in("auto.cnf"), m.in("ibdata1")}, m.Has), LooksRunning: m.log.InUse}
}

// LogPlaces says where the error logs are: what the options name, and anywhere in the node's directory.
func (r *reading) LogPlaces() loghistory.Places {
	m := r.m
	if m.Layout != layoutServer {
		return loghistory.Places{}
	}

	places := loghistory.Places{Dirs: analyze.AllDirectories(m.FS), IsLog: serverlog.Named}
	options, _ := optionfile.Read(m.FS, m.ConfFile, optionfile.Below(m.FS, ".")) // there may be none
	if file, ok := options.Settings.Last("log_error"); ok && file.Value != "" {
		places.Files = []string{file.Value}
	}
	return places
}

// ReadLogs takes the starts and stops of the server from its log history.
func (r *reading) ReadLogs(history *loghistory.History) {
	r.hasReadLogs = true
	for _, log := range serverlog.ReadHistory(history) {
		r.m.Told = append(r.m.Told, r.m.moments(log)...)
	}
}
