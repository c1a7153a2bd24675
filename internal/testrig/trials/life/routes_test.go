//go:build trials

package life

import (
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A route is one way in which evidence reaches lastwrite.
type route struct {
	name string
	// gather puts the evidence into a new directory of the desk, and returns the arguments of analyze.
	gather func(l *life, dir string) string
}

const bareCopies = "bare copies"

var routes = []route{
	{bareCopies, (*life).copyBare},
	{"copies with logs", (*life).copyWithLogs},
	{"collect", (*life).collect},
}

// copyBare keeps neither times nor owners, as scp does not. A running server may delete a file meanwhile.
func (l *life) copyBare(dir string) string {
	var paths []string
	for _, h := range l.members {
		target := dir + "/" + h.Name
		argument := target
		if volume := l.family.dataDir(); path.Base(volume) == "_data" { // only its path names a volume
			target += volume
			argument = h.Name + "=" + target
		}
		paths = append(paths, argument)

		require.NoError(l, os.MkdirAll(filepath.Join(l.desk.Dir, path.Dir(target)), 0o700))
		require.NoError(l, l.desk.Run(l.ctx, "cp --recursive --sparse=always "+h.Path(l.family.dataDir())+" "+target))
	}
	return strings.Join(paths, " ") + l.runningFlags()
}

func (l *life) copyWithLogs(dir string) string {
	require.NoError(l, os.Mkdir(filepath.Join(l.desk.Dir, dir), 0o700))
	tar := "tar --create --sparse --ignore-failed-read " + strings.Join(l.family.filesWithLogs(), " ")
	var paths []string
	for _, h := range l.members {
		file := dir + "/" + h.Name + ".tar"
		paths = append(paths, file)
		require.NoError(l, l.desk.Run(l.ctx, "ssh -- "+h.Name+" '"+tar+"' >"+file))
	}
	return strings.Join(paths, " ") + l.runningFlags()
}

func (l *life) collect(dir string) string {
	out, _ := l.desk.Shell(l.ctx, "lastwrite collect --ssh "+strings.Join(names(l.allHosts()), ",")+" --out "+dir)
	require.DirExists(l, filepath.Join(l.desk.Dir, dir), out)
	return dir
}

// runningFlags answers the question that no copy can: which servers are still up.
func (l *life) runningFlags() string {
	return strings.Join(lists.Map(l.runningMembers(), func(h *host) string { return " --running " + h.Name }), "")
}

func (l *life) runningMembers() []*host {
	return lists.Where(l.members, l.family.isUp)
}

func (l *life) analyze(arguments string) operator.Report {
	r, err := l.desk.Analyze(l.ctx, arguments)
	require.NoError(l, err)
	l.record(string(r.Answer.Kind) + ": " + r.Answer.Headline + " (" + r.Answer.Loses.Text + ")")
	return r
}
