package optionfile

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestWsrepOnOfServerAndScripts has the answers of mariadbd --help --verbose, and of galera_recovery, in MariaDB 10.11.
func TestWsrepOnOfServerAndScripts(t *testing.T) {
	type readers struct{ server, scripts bool }
	for lines, want := range map[string]readers{
		"wsrep_on=ON":                       {true, true},
		"wsrep-on = on":                     {true, true},
		`wsrep_on="ON"`:                     {true, true},
		"wsrep_on=1":                        {true, true},
		"wsrep_on":                          {true, true},
		"wsrep_on=ON\nloose-wsrep-on=ON":    {true, true},
		"wsrep_on=True\nwsrep_on=ON":        {true, true},
		"wsrep_on=True":                     {server: true},
		"loose-wsrep-on=ON":                 {server: true},
		"enable-wsrep-on":                   {server: true},
		"WSREP_ON=ON":                       {server: true},
		"wsrep_on=ON\nwsrep_on=true":        {server: true},
		"skip-wsrep-on\nloose_wsrep_on = 1": {server: true},
		"wsrep_on=OFF":                      {},
		"wsrep_on=ON\nskip-wsrep-on":        {},
		"":                                  {},
	} {
		settings := Parse("my.cnf", []byte("[mysqld]\n"+lines+"\n")).Settings
		server, _ := NewServer(settings)
		assert.Equal(t, want, readers{server.WsrepOn.V, settings.IsWsrepOnForScripts()}, lines)
	}
}
