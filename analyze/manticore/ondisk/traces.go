package ondisk

import (
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// Traces implements analyze.TracedReading. Galera removes gvwstate.dat at a clean shutdown.
func (r *Reading) Traces() analyze.Traces {
	var t analyze.Traces
	for _, name := range slices.Sorted(maps.Keys(r.Files)) {
		if r.Files.At(name).Conf != nil {
			t.OptionFiles = append(t.OptionFiles, name)
		}
		if r.Files.At(name).Cache != nil {
			t.Distinctive = append(t.Distinctive, name)
		}
		t.LooksRunning = t.LooksRunning || r.Files.At(name).View != nil
	}
	return t
}

// LogPlaces says where searchd logs: where its configuration and its packages say, and anywhere in the node's directory.
func (r *Reading) LogPlaces() loghistory.Places {
	places := loghistory.Places{
		Dirs:  append(analyze.AllDirectories(r.Dir), path.Dir("/"+PackagedLog)),
		IsLog: func(name string) bool { return manticore.KindOf(name) == manticore.ServerLogFile },
	}
	for _, conf := range Each(r.Files, func(f *File) *manticore.ServerConf { return f.Conf }) {
		if path.IsAbs(conf.Log.Value) {
			places.Files = append(places.Files, conf.Log.Value)
		}
	}
	return places
}

// ReadLogs takes the starts, and the messages about tables and clusters, from the server's log history.
func (r *Reading) ReadLogs(history *loghistory.History) {
	r.hasReadLogs = true
	if log := manticore.ReadServerHistory(history); log != nil {
		r.Files[log.File] = &File{Journal: log}
	}
}
