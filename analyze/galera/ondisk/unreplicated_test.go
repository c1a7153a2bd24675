package ondisk

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRunsWithoutGalera(t *testing.T) {
	line := func(format string, args ...any) string {
		return "2026-01-05 10:00:00 0 [Note] " + fmt.Sprintf(format, args...) + "\n"
	}
	start := func(version string) string {
		return line("Starting MariaDB %s-MariaDB source revision 0 as process 7", version)
	}
	member := func(version string) string {
		return start(version) + line("WSREP: Server n1 connected to cluster at position %s:70 with ID %s", historyA, historyB)
	}
	alone := func(version string, ids int) string {
		return start(version) + line("InnoDB: log sequence number 800; transaction id 100") + line("mariadbd: ready for connections.") +
			line("Shutdown completed; log sequence number 900; transaction id %d", 100+ids)
	}
	transfer := func(received int) string {
		return line("WSREP: State transfer required: \n\tGroup state: %s:70\n\tLocal state: %s:64", historyA, historyA) +
			line("WSREP: SST received: %s:%d", historyA, received)
	}
	for name, tt := range map[string]struct {
		log, upgradeInfo      string
		unreplicated, upgrade bool
	}{
		"then an IST":              {log: member("10.11.9") + alone("10.11.9", 30) + member("10.11.9") + transfer(64), unreplicated: true},
		"then an SST":              {log: member("10.11.9") + alone("10.11.9", 30) + member("10.11.9") + transfer(70)},
		"upgrade":                  {log: member("10.11.9") + alone("11.8.2", 6), upgradeInfo: "11.8.2-MariaDB", upgrade: true},
		"upgrade, then an IST":     {log: member("10.11.9") + alone("11.8.2", 6) + member("11.8.2") + transfer(64), upgradeInfo: "11.8.2-MariaDB", upgrade: true},
		"upgrade with more writes": {log: member("10.11.9") + alone("11.8.2", 40), upgradeInfo: "11.8.2-MariaDB", unreplicated: true},
		"new release, no upgrade":  {log: member("10.11.9") + alone("11.8.2", 6), upgradeInfo: "10.11.9-MariaDB", unreplicated: true},
		"few writes, same release": {log: member("11.8.2") + alone("11.8.2", 6), upgradeInfo: "11.8.2-MariaDB", unreplicated: true},
		"then an IST that overtakes a line": {
			log:          alone("10.11.9", 30) + member("10.11.9") + transfer(64) + line("WSREP: SST succeeded for position %s:65", historyA),
			unreplicated: true,
		},
		"writes, then an upgrade": {
			log: member("10.11.9") + alone("10.11.9", 4) + member("10.11.9") + alone("11.8.2", 6), upgradeInfo: "11.8.2-MariaDB", unreplicated: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := stoppedMember()
			m.UpgradedTo = tt.upgradeInfo
			m.Log = readLog(t, strings.NewReader(tt.log))
			m.recognizeUpgrade()
			assert.Equal(t, tt.unreplicated, m.Log.Unreplicated != nil)
			assert.Equal(t, tt.upgrade, m.Log.Upgraded != nil)
		})
	}
}
