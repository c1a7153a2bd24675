//go:build unix

package script

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func TestTheCauseOfAFailedStartIsQuoted(t *testing.T) {
	const (
		unit         = "Starting mariadb.service - MariaDB 11.8.9 database server...\n"
		server       = "0 [Note] Starting MariaDB 11.8.9-MariaDB source revision 1 as process 7\n"
		option       = "0 [ERROR] mariadbd: unknown variable 'max_conections=500'"
		consequences = "\n0 [ERROR] Aborting\n2 [ERROR] WSREP: State wait was interrupted\n2 [ERROR] WSREP: View callback failed\n"
		entrypoint   = "[Note] [Entrypoint]: Entrypoint script for MariaDB Server 1:11.8.9 started.\n"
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
		unit + server + "0 [ERROR] harmless\npost: ERROR 1047 (08S01)\nFailed to start":     "0 [ERROR] harmless\npost: ERROR 1047 (08S01)",
		old + entrypoint + "[ERROR] [Entrypoint]: failed\n" + option + consequences:         "[ERROR] [Entrypoint]: failed\n" + option,
		unit + old + unit + server + "Main process exited, status=9/KILL\n":                 "",
	} {
		_, out := runEngine(t, onSystemd("galera"), recovery.Line("say %s | select_start_errors", log))
		assert.Equal(t, want, out, log)
	}
}

func TestAContainerShowsAnErrorBeforeItsLastLines(t *testing.T) {
	uses := engineFeatures("galera", []analyze.Site{{Users: "docker ps", Probe: &analyze.Probe{Engine: "docker", Protocol: analyze.GaleraProtocol}}})
	_, out := runEngine(t, uses, `engine_is_off() { false; }; ask_log='echo "[ERROR] the cause"; seq 100'; container_excerpt`)

	assert.Regexp(t, `\n    100\n\nThe errors of its start:\n    \[ERROR] the cause$`, out)
	assert.NotContains(t, out, "50")
}
