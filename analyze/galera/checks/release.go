package checks

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/parse"
)

// checkRelease reports a server that does not apply the redo log of the release that crashed.
func checkRelease(g *state.Comparison, m *state.Model) (found check.Problems) {
	why := m.Outdated()
	if why == "" {
		return found
	}
	maker, was := m.Engine.Writer()
	from, _, _ := m.Eras()
	alike := "Only " + was.Short() + " is certain to work."
	if e := state.Eras[from]; e.Last != "" && e.First.Short() != e.Last {
		alike = "Only releases " + e.First.Short() + " to " + e.Last + " can do this."
	}
	found = append(found, check.New("LWG055", m.Name(), m.At(parse.Span{File: m.RedoFile(), Field: "creator"}, m.Engine.Version),
		"The server was killed while running %s, and %s was started afterwards, which fails with %q. "+
			"Start %s %s once more on this directory and stop it cleanly; then the newer release can start. %s Never delete the redo log: "+
			"it has the only copy of the latest transactions. The data is intact up to %s.",
		m.Engine.Version, m.Server(), why, maker, was.Short(), alike, m.Reach()).
		Refuses(why).FixedBy(CarriedOut(m, m.Host())...).
		Warns("Only %s %s can apply the redo log of %s. Switch its image back to that release, start and stop it once, and only then return to the "+
			"newer image.", maker, was.Short(), m.Name()))
	found[0].NeedsServer = true
	if slices.ContainsFunc(g.Nodes, func(o *state.Model) bool { return o.IsPrimary() && o.UUID == m.UUID }) { // an SST needs no second release
		found[0] = found[0].With(check.NeedsResync)
	}
	return found
}

// CarriedOut has the release that wrote the redo log carry it out, where the
// server that was started last refuses to. The container gets every part of
// the node, under the paths that the server has for them, and every part is
// copied first: a server that does not find the redo log makes an empty one.
func CarriedOut(m *state.Model, h *recovery.Host) []recovery.Action {
	if m.Outdated() == "" || h.Remote() {
		return nil
	}
	maker, was := m.Engine.Writer()
	image, server := "mariadb:"+was.Short(), "mariadbd"
	switch {
	case maker == "MySQL":
		image, server = "percona/percona-xtradb-cluster:"+was.Short(), "mysqld"
	case was.Short() == "10.2" || was.Short() == "10.3" || was.Short() == "10.4":
		server = "mysqld" // mariadbd came with 10.5
	}
	var commands []shell.Code
	recoverLog := shell.Cmd("docker run --rm -u 0 --entrypoint ''") // the entry point would change to a user who may not read the rest
	chown := shell.Cmd(recovery.Line("chown -R %s", h.Service.Owner))
	for _, x := range m.Homes(h) {
		commands = append(commands, shell.Cmd(recovery.Line("cp -aT %s", x.Live), recovery.Quote(x.Live+recovery.Aside)+"-$(date +%s)"))
		inside := x.Live
		if x.Live == h.Data {
			inside = m.Layout.HostData()
		}
		recoverLog = recoverLog.With(recovery.Line("-v %s", x.Live+":"+inside))
		chown = chown.With(recovery.Quote(x.Live))
	}
	recoverLog = recoverLog.With(recovery.Line("%s %s --user=root --wsrep-recover", image, server), recovery.Line("--datadir=%s", m.Layout.HostData()))
	commands = append(commands, recoverLog.With(formats(m)...))
	if !h.Bare() { // a container has the users of its image
		commands = append(commands, chown)
	}
	return []recovery.Action{do.Run{Code: shell.And(commands...), Title: "apply the redo log with " + maker + " " + was.Short(),
		Why: "back up the data and apply the redo log with " + maker + " " + was.Short() +
			". The newer release cannot read this redo log, and can start only after this step"}.With(step.Saves | step.Edits).On(h)}
}

// formats are the options without which a server does not find or open the files.
// Without the binary log it refuses prepared transactions.
func formats(m *state.Model) (out []string) {
	s := m.Layout.Server
	for _, o := range []struct{ name, dir string }{
		{"innodb-data-home-dir", s.InnoDBDataHomeDir.V}, {"innodb-log-group-home-dir", s.LogGroupHomeDir.V}, {"innodb-undo-directory", s.UndoDirectory.V}, {"aria-log-dir-path", s.AriaLogDir.V},
	} {
		if o.dir != "" && path.Clean(o.dir) != m.Layout.HostData() {
			out = append(out, recovery.Line("--%s=%s", o.name, o.dir))
		}
	}
	if s.PageSize.Set {
		out = append(out, recovery.Line("--innodb-page-size=%s", strconv.FormatInt(s.PageSize.V, 10)))
	}
	if files := m.Layout.DataFiles(); files != "" {
		out = append(out, recovery.Line("--innodb-data-file-path=%s", files))
	}
	switch index := m.BinlogIndex(); {
	case s.LogBin.V != "":
		out = append(out, recovery.Line("--log-bin=%s", s.LogBin.V))
	case index != "":
		out = append(out, recovery.Line("--log-bin=%s", strings.TrimSuffix(path.Base(index), ".index")))
	}
	if s.LogBinIndex.V != "" {
		out = append(out, recovery.Line("--log-bin-index=%s", s.LogBinIndex.V))
	}
	return out
}
