//go:build unix

package recovery_test

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// TestScalingReadsRetentionPolicy: no line resizes a set whose policy is Delete, or cannot be read.
func TestScalingReadsRetentionPolicy(t *testing.T) {
	resizes := regexp.MustCompile(`replicas|"pause":true`)
	for _, claim := range []string{"data-db-0", "data-db-1", "storage-db-1", "datadir-db-pxc-1", "mysql-db-a-galera-1", "mysql-data-mariadb-server-1"} {
		h := recovery.NewHost("n", "mariadb", claim, "", "")
		commands := recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: h}, {Op: recovery.Bootstrap, Host: h}, {Op: recovery.Start, Host: h}})
		assert.Regexp(t, resizes, commands[0].Run)
		for _, c := range commands {
			if !resizes.MatchString(c.Run) {
				continue
			}
			for policy, isSafe := range map[string]bool{"echo Retain": true, "echo ' StatefulSet'": true, "true": false, "echo Delete": false, "false": false} {
				mock := `kubectl() { case $* in *whenScaled*) ` + policy + ";; *reason*) echo Suspended;; get*) ;; *) echo changed;; esac; }\n"
				out, err := exec.CommandContext(t.Context(), "sh", "-c", mock+c.Run).CombinedOutput()
				assert.Equal(t, isSafe, err == nil, "%s: %s", policy, c.Run)
				assert.Equal(t, isSafe, strings.Contains(string(out), "changed"), "%s: %s", policy, c.Run)
			}
		}
	}
}
