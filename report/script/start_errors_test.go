//go:build unix

package script

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func TestTheCauseOfAFailedStartIsQuoted(t *testing.T) {
	const (
		unit         = "Starting mariadb.service - MariaDB 11.8.9 database server...\n"
		server       = "0 [Note] Starting MariaDB 11.8.9-MariaDB source revision 1 as process 7\n"
		option       = "0 [ERROR] mariadbd: unknown variable 'max_conections=500'"
		consequences = "\n0 [ERROR] Aborting\n2 [ERROR] WSREP: State wait was interrupted\n2 [ERROR] WSREP: View callback failed\n"
		old          = "0 [ERROR] an earlier cause\n0 [ERROR] Aborting\n"
	)
	for log, want := range map[string]string{
		unit + server + "0 [Warning] an error of no account\n" + option + consequences:      option,
		unit + old + unit + server + option + consequences:                                  option,
		server + old + server + option + consequences:                                       option,
		unit + option + consequences + "Scheduled restart job\n" + unit + server + old:      option,
		unit + "0 [ERROR] first\n0 [ERROR] second\n" + option + consequences:                "0 [ERROR] first\n" + option,
		unit + "0 [ERROR] first\n0 [ERROR] second\n0 [ERROR] mariadbd got signal 11\n":      "0 [ERROR] first\n0 [ERROR] mariadbd got signal 11",
		unit + "level=error msg=first\nlevel=error msg=second\nError: Failed to start\nend": "level=error msg=first\nError: Failed to start",
		unit + old + unit + server + "Main process exited, status=9/KILL\n":                 "",
	} {
		_, out := runEngine(t, onSystemd("galera"), recovery.Line("say %s | select_start_errors", log))
		assert.Equal(t, want, out, log)
	}
}
