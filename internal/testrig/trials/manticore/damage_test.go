//go:build trials

package manticore

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/rank"
)

// TestDamagedTableFiles compares verify --deep with indextool --check.
func TestDamagedTableFiles(t *testing.T) {
	runTrials(t, (*trial).damageTableFiles, func(tr *trial) { tr.createHosts(1, false, false) })
}

var damages = map[string]string{
	"halved":      "truncate --size=$((size / 2)) $file",
	"zeroed":      "truncate --size=0 $file && truncate --size=$size $file",
	"half zeroed": "truncate --size=$((size / 2)) $file && truncate --size=$size $file",
	"deleted":     "rm $file",
}

func (tr *trial) damageTableFiles() {
	h := tr.hosts[0]
	require.NoError(tr, tr.cluster.Reinstall(tr.Context()))
	for _, table := range churnedTables {
		tr.query(h, "CREATE TABLE "+table+" (title TEXT, qty INT, tag STRING) "+pick(tr.random, "", "min_infix_len='2'"))
	}
	tr.churn(tr.hosts, 100, saveChunk, saveChunk, merge)
	tr.query(h, strings.ReplaceAll(merge, "$table", "items"))
	tr.churn(tr.hosts, 20)
	tr.end(cleanStop, h)
	check := func() (byIndextool, byVerify bool) {
		_, err := h.Output(tr.Context(), "ulimit -v 4000000; timeout 20 indextool --config "+configuration+" --check items >/dev/null")
		out, status := tr.verifyCopy(h)
		require.Contains(tr, []int{0, 1}, status, out)
		return err != nil, status != 0
	}
	byIndextool, byVerify := check()
	require.False(tr, byIndextool, "indextool rejects the intact table")
	require.False(tr, byVerify, "verify rejects the intact table")
	var known, found int
	for file := range strings.FieldsSeq(tr.run(h, "find /var/lib/manticore/items -type f -size +0 | sort")) {
		for _, name := range slices.Sorted(maps.Keys(damages)) {
			tr.run(h, "file="+file+"; size=$(stat -c %s $file); cp -p $file /run/intact && "+damages[name])
			byIndextool, byVerify := check()
			tr.run(h, "cp -p /run/intact "+file)
			tr.totals[fmt.Sprintf("damage found by indextool: %t, by verify: %t", byIndextool, byVerify)]++
			known += rank.Int(byIndextool)
			found += rank.Int(byIndextool && byVerify)
			if byIndextool != byVerify {
				tr.notef("%s %s: indextool %t, verify %t", name, filepath.Base(file), byIndextool, byVerify)
			}
		}
	}
	require.GreaterOrEqual(tr, 10*found, 9*known)
}
