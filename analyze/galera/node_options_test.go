package galera

import (
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
)

func TestARemovedOptionNeedsNoStep(t *testing.T) {
	for options, hasStep := range map[string]bool{"[mysqld]\nmax_conections=5\n": true, "[mysqld]\nmax_connections=5\n": false} {
		nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
		root := fstest.MapFS{"etc/my.cnf": {Data: []byte(options)}}
		require.NoError(t, fs.WalkDir(nodes["node1"], ".", func(name string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() {
				root["var/lib/mysql/"+name] = &fstest.MapFile{}
				root["var/lib/mysql/"+name].Data, err = fs.ReadFile(nodes["node1"], name)
			}
			return err
		}))
		log := root["var/lib/mysql/error.log"]
		log.Data = append(log.Data, "\n2026-12-24  3:23:37 0 [ERROR] /usr/sbin/mariadbd: unknown variable 'max_conections=5'\n"...)

		c := judgedAs(t, analyzetest.Nodes{"node1": root}, analyze.Options{})
		namesOption := func(command analyze.Command) bool { return strings.Contains(command.Run, "max[-_]conections") }
		assert.Equal(t, hasStep, slices.ContainsFunc(c.Plans[0].Commands, namesOption), options)
	}
}

// TestUnfitOptions: a node whose option file ends every start is whole. The plan
// changes the option first; where its file was not given, a person looks for it.
func TestUnfitOptions(t *testing.T) {
	const (
		unknown = "\n2026-12-24  3:23:37 0 [ERROR] /usr/sbin/mariadbd: unknown variable 'query-cach-typo=1'\n2026-12-24  3:23:37 0 [ERROR] Aborting\n"
		later   = "2026-12-24  3:25:37 0 [Note] InnoDB: log sequence number 124178; transaction id 437\n"
	)
	for name, x := range map[string]struct{ options, log, refusal, command string }{
		"unknown":        {"", unknown, "unknown variable 'query-cach-typo'", "grep -rnE 'query[-_]cach[-_]typo' /etc/my.cnf"},
		"corrected":      {"", unknown + later, "", ""},
		"another size":   {"[mysqld]\ninnodb_data_file_path=ibdata1:900M:autoextend\n", "", "specified by innodb_data_file_path", "grep -rnE 'innodb[-_]data[-_]file[-_]path' /etc/my.cnf"},
		"the right size": {"[mysqld]\ninnodb_data_file_path=ibdata1:1M:autoextend\n", "", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
			text, _ := fs.ReadFile(nodes["node1"], "error.log")
			over := fstest.MapFS{"error.log": {Data: append(text, x.log...)}}
			if x.options != "" {
				over["my.cnf"] = &fstest.MapFile{Data: []byte(x.options)}
			}
			c := judgedAs(t, analyzetest.Nodes{"node1": overlay{FS: nodes["node1"], over: over}}, analyze.Options{})
			n := c.Nodes[0]
			assert.Equal(t, analyze.Exact, n.Position.Bound)
			said := n.Start.Error
			for _, o := range n.Start.Others {
				said += o.Error
			}
			assert.Contains(t, said, x.refusal)
			require.NotEmpty(t, c.Plans)
			assert.Equal(t, "continue-from-node1", c.Plans[0].ID)
			var lines []string
			for _, command := range c.Plans[0].Commands {
				lines = append(lines, command.Run)
			}
			if x.command == "" {
				assert.NotContains(t, strings.Join(lines, "\n"), "grep -rnE")
			} else {
				assert.Contains(t, strings.Join(lines, "\n"), x.command)
			}
		})
	}
}
