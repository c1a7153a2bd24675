package wesql

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/optionfile"
	"github.com/lastwrite/lastwrite/parse/serverlog"
)

// Traces implements analyze.TracedReading. A clean shutdown clears the in-use flag of the consensus log.
func (r *reading) Traces() analyze.Traces {
	m := r.m
	if m.Layout != layoutServer {
		return analyze.Traces{}
	}
	logs := lists.Where(m.Below("."), func(name string) bool { return serverlog.Named(path.Base(name)) })
	options, _ := optionfile.Read(m.FS, m.ConfFile, optionfile.Below(m.FS, ".")) // there may be none
	files := lists.Map(options.Files, func(f optionfile.File) string { return f.Name })
	return analyze.Traces{Logs: logs, OptionFiles: files, Distinctive: lists.Where([]string{m.in("auto.cnf"), m.in("ibdata1")}, m.Has), LooksRunning: m.log.InUse}
}
