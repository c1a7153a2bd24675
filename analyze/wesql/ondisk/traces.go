package ondisk

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// Traces implements analyze.TracedReading. A clean shutdown clears the in-use flag of the consensus log.
func (r *Reading) Traces() analyze.Traces {
	m := r.M
	if m.Layout != LayoutServer {
		return analyze.Traces{}
	}
	options, _ := optionfile.Read(m.FS, m.ConfFile, optionfile.Below(m.FS, ".")) // there may be none
	files := lists.Map(options.Files, func(f optionfile.File) string { return f.Name })
	return analyze.Traces{OptionFiles: files, Distinctive: lists.Where([]string{m.In("auto.cnf"), m.In("ibdata1")}, m.Has), LooksRunning: m.Log.InUse}
}

// LogPlaces says where the error logs are: what the options name, and anywhere in the node's directory.
func (r *Reading) LogPlaces() loghistory.Places {
	m := r.M
	if m.Layout != LayoutServer {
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
func (r *Reading) ReadLogs(history *loghistory.History) {
	r.hasReadLogs = true
	for _, log := range serverlog.ReadHistory(history) {
		r.M.Told = append(r.M.Told, r.M.moments(log)...)
	}
}
