//go:build unix

package restore

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/fixtures"
)

func TestAContainersOptionsStayWhole(t *testing.T) {
	for command, want := range map[string]string{
		`["mariadbd","--server-id","2","--innodb-buffer-pool-size","1G"]`: "[--loose-server-id=2][--loose-innodb-buffer-pool-size=1G]",
		`["--defaults-file=/my.cnf","--log-bin","--loose-keyring-x=/k"]`:  "[--defaults-file=/my.cnf][--loose-log-bin][--loose-keyring-x=/k]",
		`["--early-plugin-load=a.so;b.so","--log-bin","/my logs/bin"]`:    "[--loose-early-plugin-load=a.so;b.so][--loose-log-bin=/my logs/bin]",
		`["--wsrep-new-cluster","--wsrep-provider-options","a=1; b=2"]`:   "[]",
		`["--single-child","--","kolla_start"]`:                           "[]",
		`["-c","hostname --fqdn\nexec mysqld --server-id 2 --log-bin"]`:   "[--loose-server-id=2][--loose-log-bin]",
		`["--tmpdir=$(false)"]`: "[--loose-tmpdir=$(false)]",
		`null`:                  "[]",
	} {
		for _, sh := range fixtures.Shells() {
			words := append(strings.Fields(sh), "-c", "OPTIONS=$("+recovery.FindArguments().Block()+"); "+recovery.SplitOptions+"; printf '[%s]' $OPTIONS")
			cmd := exec.CommandContext(t.Context(), words[0], words[1:]...)
			cmd.Stdin = strings.NewReader(command + "\n")
			out, err := cmd.CombinedOutput()

			require.NoError(t, err, "%s", out)
			assert.Equal(t, want, string(out), command)
		}
	}
}

func TestARestoreKeepsTheValueOfAStorageOption(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "sh", "-c", findStorageOptions().Block())
	cmd.Stdin = strings.NewReader(`["--innodb-page-size","8k","--port","3307","--lower-case-table-names=1"]` + "\n")
	out, err := cmd.CombinedOutput()

	require.NoError(t, err, "%s", out)
	assert.Equal(t, "--innodb-page-size=8k --lower-case-table-names=1\n", string(out))
}

func TestTheDirectoryOfTheStepOverridesThatOfTheUnit(t *testing.T) {
	h := recovery.NewHost("n1", "mariadb", "", "", "")
	h.SetData("/srv/my data")
	h.SetServerArguments([]string{"--defaults-file=/etc/db.cnf", "--datadir=/old", "--log-bin=/logs/$x"})

	assert.Contains(t, h.RecoveryCommand().Line(), `) --defaults-file=/etc/db.cnf '--log-bin=/logs/$x' --datadir='/srv/my data' `)
}
