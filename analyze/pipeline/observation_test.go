package pipeline

import (
	"io/fs"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

type observedHost struct {
	analyze.Source
	host analyze.Host
}

func (observedHost) FS() fs.FS { return fstest.MapFS{} }

func (s observedHost) Observe(string, string) analyze.Host { return s.host }

// TestOldLogBesideAStartingProcess: a killed server's log ends as if it were serving.
func TestOldLogBesideAStartingProcess(t *testing.T) {
	const synced = "2026-12-26 19:53:27 2 [Note] WSREP: Synchronized with group, ready for connections\n" +
		"2026-12-26 19:53:27 0 [Note] /usr/sbin/mariadbd: ready for connections.\n"
	for name, logs := range map[string]map[string][]byte{"with a log": {"journal": []byte(synced)}, "without a log": nil} {
		for _, starting := range []bool{false, true} {
			o := observeSource(observedHost{host: analyze.Host{Running: true, Opened: true, Logs: logs, Starting: starting}}, "galera", analyze.Candidate{}, analyze.Traces{}, &loghistory.History{})
			o.AnalyzeLog("galera")
			assert.True(t, o.Running, name)
			assert.Equal(t, !starting, o.IsUp(), name)
			assert.Equal(t, !starting && logs != nil, o.State() == analyze.StateServing, name)
		}
	}
}
