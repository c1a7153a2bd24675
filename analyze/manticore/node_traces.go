package manticore

import (
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// Traces implements analyze.TracedReading. Galera removes gvwstate.dat at a clean shutdown.
func (r *reading) Traces() analyze.Traces {
	t := analyze.Traces{HostLogs: []string{"/var/log/manticore/searchd.log"}}
	for _, name := range slices.Sorted(maps.Keys(r.files)) {
		if r.files.at(name).Journal != nil && path.Ext(name) == ".log" {
			t.Logs = append(t.Logs, name)
		}
		if r.files.at(name).Conf != nil {
			t.OptionFiles = append(t.OptionFiles, name)
		}
		if r.files.at(name).Cache != nil {
			t.Distinctive = append(t.Distinctive, name)
		}
		t.LooksRunning = t.LooksRunning || r.files.at(name).View != nil
	}
	return t
}
