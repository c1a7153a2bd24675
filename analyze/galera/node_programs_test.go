package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

// withPrograms gives a node the facts of a host with MariaDB's server, and without some programs.
func withPrograms(options map[string]string, missing ...string) func(*state.Model) {
	return func(m *state.Model) {
		programs := []nodestate.Program{{Name: "mariadbd", Missing: slices.Contains(missing, "mariadbd")}}
		for _, name := range missing {
			programs = append(programs, nodestate.Program{Name: name, Missing: true})
		}
		m.Node.Observed.Facts, m.Node.Observed.Settings = &nodestate.Facts{Programs: programs}, &nodestate.Settings{Options: options}
	}
}

func TestMissingPrograms(t *testing.T) {
	tls := map[string]string{"ssl_ca": ""}
	for name, c := range map[string]struct {
		host       func(*state.Model)
		isReported bool
	}{
		"the SST script":                {withPrograms(nil, "wsrep_sst_rsync"), true},
		"the script of another method":  {withPrograms(nil, "wsrep_sst_mariabackup"), false},
		"the server is elsewhere":       {withPrograms(nil, "mariadbd", "galera_recovery"), false},
		"basedir is elsewhere":          {withPrograms(map[string]string{"basedir": "/opt/db"}, "galera_recovery"), false},
		"stunnel with TLS":              {withPrograms(tls, "stunnel"), true},
		"stunnel without TLS":           {withPrograms(nil, "stunnel"), false},
		"stunnel with a backup program": {withPrograms(map[string]string{"ssl_ca": "", "wsrep_sst_method": "mariabackup"}, "stunnel"), false},
	} {
		found := judged(t, comparing, node(t, "n1", 1, members("n1")).with(c.host))[0].Findings
		assert.Equal(t, c.isReported, slices.ContainsFunc(found, func(f analyze.Finding) bool { return f.ID == "LWG211" }), name)
	}
}
