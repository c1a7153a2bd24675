//go:build unix

package tableread

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOnlyChecksumsPass(t *testing.T) {
	for output, passes := range map[string]bool{
		"mysql.db\t0\nshop.a b\t4022\n":  true,
		"mysql.db\t0\nshop.t2\tNULL\n":   false,
		"shop.t\tNULL\nmysql.db\t7\n":    false,
		"wsrep_last_committed\t681\n":    false,
		"ERROR 2013 (HY000) at line 1\n": false,
		"\n":                             false,
		"":                               false,
	} {
		verdict := exec.CommandContext(t.Context(), "sh", "-c", Verdict)
		verdict.Stdin = strings.NewReader(output)
		assert.Equal(t, passes, verdict.Run() == nil, output)
	}
}
