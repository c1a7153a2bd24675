package cowsql_test

import (
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
)

// trusting returns three MicroCeph members, each with the records of the named members.
func trusting(t *testing.T, records ...[]int) map[string]fstest.MapFS {
	const state = "var/snap/microceph/common/state/"
	crt := certificate(t, 1, 10)
	dirs := map[string]fstest.MapFS{}
	for i, list := range records {
		d := below(state+"database", healthy(i+1))
		d[state+"daemon.yaml"] = file(fmt.Appendf(nil, "name: n%d\naddress: %s\n", i+1, address(i+1)))
		for _, n := range list {
			d[fmt.Sprintf("%struststore/n%d.yaml", state, n)] = file(fmt.Appendf(nil, "name: n%d\naddress: %s\ncertificate: %q\n", n, address(n), crt))
		}
		dirs[fmt.Sprint("n", i+1)] = d
	}
	return dirs
}

func TestTrustStore(t *testing.T) {
	const start = "Start all 3 nodes as they are"
	all := []int{1, 2, 3}
	for _, tt := range []struct {
		name, title string
		records     [][]int
	}{
		{"complete", start, [][]int{all, all, all}},
		{"stopped before the last member joined", start, [][]int{{1, 2}, all, all}},
		{"copied from no host", start, [][]int{nil, nil, nil}},
		{"empty on two", "Restore the trust store of n1 and n2, then start all 3 nodes", [][]int{nil, nil, all}},
		{"its own record only", "Restore the trust store of n2, then start all 3 nodes", [][]int{all, {2}, all}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p := judge(t, trusting(t, tt.records...)).Plans[0]
			assert.Equal(t, tt.title, p.Title)
			assert.Empty(t, p.Unproven)
		})
	}
}
