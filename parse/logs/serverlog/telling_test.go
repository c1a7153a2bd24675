package serverlog

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestTelling: what only looks at lines that can match a rule lets the lines of every
// rule through.
func TestTelling(t *testing.T) {
	const uuid = "63162fcd-e604-11f1-b617-1e0bf65a9bc5"
	sample := strings.NewReplacer("%p", uuid+":7", "%u", uuid, "%d", "7", "%s", "x")
	of := func(program string, rules ...rule) (out []string) {
		for _, r := range rules {
			out = append(out, program+sample.Replace(r.pattern))
		}
		return out
	}
	samples := slices.Concat(of("", serverRules...), of("WSREP: ", wsrepRules...), of("InnoDB: ", innodbRules...), of("InnoDB: ", innodbErrors...))
	for _, a := range anywhere {
		samples = append(samples, "mariadbd"+sample.Replace(a.pattern))
	}
	for _, text := range full {
		samples = append(samples, "Disk is full: "+text)
	}
	for _, line := range samples {
		assert.False(t, lines.Look([]byte("2026-11-21 23:51:00 0 [ERROR] "+line)).None(), line)
	}
	assert.Greater(t, len(samples), 150)
	assert.True(t, lines.Look([]byte("2026-11-21 23:51:00 9 [Warning] Aborted connection 9 to db: 'shop'")).None())
}
