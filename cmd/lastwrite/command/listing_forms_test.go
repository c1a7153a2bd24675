package command_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// named are the files of a node, as ls sorts them; a slash ends a directory.
type named struct {
	node, path string
	files      []string
}

// forms are how people list a directory and paste that.
var forms = map[string]func(named) string{
	"ls":     func(n named) string { return strings.Join(n.files, "  ") + "\n" },
	"ls -1":  func(n named) string { return strings.Join(n.files, "\n") + "\n" },
	"ls -l":  func(n named) string { return "total 88\n" + long(n, "-rw-rw---- 1 root root 113 Mar  1 04:05 %s\n") },
	"French": func(n named) string { return "total 88\n" + long(n, "-rw-rw---- 1 root root 113 1 févr. 04:05 %s\n") },
	"ls -lh": func(n named) string { return "total 8,0M\n" + long(n, "-rw-rw---- 1 root root 8,0M Mar  1 04:05 %s\n") },
	"find":   func(n named) string { return long(n, n.path+"/%s\n") },
	"find -type f": func(n named) string {
		return strings.ReplaceAll(long(n, n.path+"/%s\n"), "/mysql\n", "/mysql/user.frm\n")
	},
	"tar tv": func(n named) string { return long(n, "-rw------- root/root 113 2026-03-01 04:05 ."+n.path+"/%s\n") },
	"quoted": func(n named) string { return long(n, "> -rw-rw---- 1 root root 113 Mar  1 04:05 %s\r\n") },
}

func long(n named, format string) string {
	var b strings.Builder
	for _, f := range n.files {
		fmt.Fprintf(&b, format, f)
	}
	return b.String()
}

// TestListingForms: the same names prove the same, however they were listed. A
// file that is missing on one node isn't covered up by those of the others.
func TestListingForms(t *testing.T) {
	fixtures.FullTier(t)
	raft := []string{"0000000000000001-0000000000000041", "0000000000000042-0000000000000077", "0000000000000078-0000000000000113", "metadata1", "metadata2", "open-1"}
	galera := []string{"aria_log_control", "galera.cache", "grastate.dat", "ib_logfile0", "ibdata1", "mysql", "tc.log"}
	without := func(list []string, i int) []string { return slices.Delete(slices.Clone(list), i, i+1) }
	tests := []struct {
		path  string
		files []string
		gone  int // of the second node
		want  string
	}{
		{"/var/lib/incus/database/global", raft, 1, "LWC010 db2"},
		{"/var/lib/mysql", galera, 3, "LWG025 db2"},
	}
	for _, tt := range tests {
		nodes := []named{{"db1", tt.path, tt.files}, {"db2", tt.path, without(tt.files, tt.gone)}, {"db3", tt.path, tt.files}}
		for form, list := range forms {
			for head, format := range map[string]string{"a prompt": "root@%s:~# x\n", "ssh": "$ ssh %s ls -l /\n", "a title": "\n**%s**\n\n", "ansible": "%s | CHANGED | rc=0 >>\n"} {
				var b strings.Builder
				for _, n := range nodes {
					fmt.Fprintf(&b, format, n.node)
					b.WriteString(list(n))
				}
				assert.Equal(t, tt.want, strings.Join(provenBy(t, b.String()), ", "), "%s after %s:\n%s", form, head, b.String())
			}
		}
		three := forms["ls -l"](nodes[0]) + forms["ls -l"](nodes[1]) + forms["ls -l"](nodes[2])
		assert.Equal(t, strings.Replace(tt.want, "db2", "unnamed-2", 1), strings.Join(provenBy(t, three), ", "), "nothing names the nodes")
		assert.Empty(t, provenBy(t, strings.Join(tt.files[:tt.gone], "\n")+"\n...\n"+strings.Join(tt.files[tt.gone+1:], "\n")), "lines were left out")
	}
}

// provenBy returns what a text says beyond its summary of each node.
func provenBy(t *testing.T, text string) (out []string) {
	t.Helper()
	stdout, stderr, _ := pipe(t, text, "analyze", "--no-progress", "-o", "json", "-")
	var report struct {
		Clusters []struct{ Findings []struct{ ID, Node string } }
	}
	require.NoError(t, json.Unmarshal([]byte(stdout), &report), stderr)
	if !assert.Len(t, report.Clusters, 1, text) {
		return nil
	}
	for _, f := range report.Clusters[0].Findings {
		if f.ID != "LWC077" && f.ID != "LWG060" {
			out = append(out, f.ID+" "+f.Node)
		}
	}
	return out
}
