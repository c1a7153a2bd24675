package startlog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func diagnosisOfLines(t *testing.T, lines ...string) *Diagnosis {
	log, err := ReadLog(strings.NewReader(strings.Join(lines, "\n") + "\n"))
	require.NoError(t, err)

	d := log.Diagnose()
	require.NotNil(t, d.Quote)
	return d
}

func TestTheServersErrorOutranksItsEntrypoint(t *testing.T) {
	const (
		started = "2026-03-01 08:00:00+00:00 [Note] [Entrypoint]: Entrypoint script for MariaDB Server 11.8 started."
		failed  = "2026-03-01 08:00:01+00:00 [ERROR] [Entrypoint]: mariadbd failed while attempting to check config"
		gaveUp  = "2026-03-01 08:00:01+00:00 [ERROR] [Entrypoint]: Unable to start server."
		unknown = "2026-03-01 08:00:01 0 [ERROR] The flux capacitor is empty"
		known   = "2026-03-01 08:00:01 0 [ERROR] mariadbd: unknown variable 'flux=1'"
		aborted = "2026-03-01 08:00:01 0 [ERROR] Aborting"
	)
	for _, lines := range [][]string{
		{started, failed, unknown}, {started, failed, known}, {started, failed, unknown, aborted}, {started, unknown, aborted, gaveUp},
	} {
		assert.Contains(t, diagnosisOfLines(t, lines...).Quote.Text, "flux", lines)
	}
	assert.Contains(t, diagnosisOfLines(t, started, failed).Quote.Text, "check config")
}

func TestTheErrorOfAFailedCommandIsNamed(t *testing.T) {
	d := diagnosisOfLines(t,
		"Mar 01 08:00:00 db systemd[1]: Starting mariadb.service - MariaDB 11.8.9 database server...",
		"Mar 01 08:00:01 db mariadbd[7]: 2026-03-01  8:00:01 0 [Note] Starting MariaDB 11.8.9-MariaDB source revision 1 as process 7",
		"Mar 01 08:00:02 db mariadbd[7]: 2026-03-01  8:00:02 0 [Note] /usr/sbin/mariadbd: ready for connections.",
		"Mar 01 08:00:03 db register[9]: curl: (7) Failed to connect to proxy port 80",
		"Mar 01 08:00:03 db systemd[1]: mariadb.service: Control process exited, code=exited, status=7/NOTRUNNING")
	require.NotNil(t, d.Cause)
	assert.Contains(t, d.Cause.Clause, `register printed "curl: (7) Failed to connect`)
}
