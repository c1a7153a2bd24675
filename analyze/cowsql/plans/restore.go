package plans

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A restoredHost is a server that gets the data of a backup. Nothing is known of its present files.
type restoredHost struct {
	*state.Member
	at           *recovery.Host
	hasOwnBackup bool // its settings are not derived from those of another member
}

// restoredName is the name of a server in a restore. A backup's own name is a date, and no host.
func restoredName(g *state.Group, s cowsql.Server) string {
	switch {
	case g.Destination != nil:
		return g.Destination.Name()
	case g.Reference == nil || len(g.Reference.Servers) == 1:
		return "server"
	}
	return directoryName.Replace(cmp.Or(g.NameInLists(s), s.Address))
}

// wordRestore gives a plan from backups its title and actions. All members get the same log, and all are stopped before the first starts.
func wordRestore(g *state.Group, p *draft, targets []target) {
	var holds []analyze.ObjectCount
	objects := keptObjects(g, p.base, &p.Draft)
	if objects != nil && !objects.HasEphemeral {
		holds = p.base.CountObjects(objects)
	}
	keepsMembers := len(g.Options.Addresses)+len(g.Options.Lost) == 0
	var prepare, stop, install, start, confirm []recovery.Action
	for _, t := range targets {
		r := restoredHost{Member: t.member, at: t.member.Host(), hasOwnBackup: t.member.Original.ID == t.server.ID}
		if g.Destination != nil {
			r.at = g.Destination.Host()
		}
		prepare = append(prepare, r.preparations(keepsMembers)...)
		// A daemon that has lost its quorum does not react to a stop.
		stop = append(stop, do.Stop{Force: len(targets) > 1, Why: "the next steps replace its database"}.On(r.at))
		install = append(install, r.installation()...)
		start = append(start, startTogether(r.at, len(targets)))
		confirm = append(confirm, r.confirmation(holds)...)
	}
	p.Actions = slices.Concat(prepare, stop, install, start, confirm)
	p.Guards = nil
	p.Restored = true
	p.Sought = len(targets) == 1 // there is no other member to look for
	p.Title = plan.Title{Before: []string{"install the backup " + prose.Name(p.base.SourceName())}, After: []string{"start the server"}}
	if len(targets) > 1 {
		p.Title.Before[0] += " on " + prose.Join(lists.Map(targets, target.name))
		p.Title.After = []string{startAll(len(targets))}
		p.Never = append(p.Never, []analyze.Command{{Why: "run a member on its old directory, or one that joined after the backup"}}...)
	}
}

// replacedDirectory returns what the restore replaces, in the output of repair and on the host. For Incus and LXD that
// includes local.db, and any patch or archive that the next start would apply.
func (r restoredHost) replacedDirectory() (from, onHost string) {
	from = outputPath(r.Member, r.Data)
	onHost = cmp.Or(r.at.Live, r.at.Data)
	if r.Layout.LocalDB != nil {
		return path.Dir(from), path.Dir(onHost)
	}
	return from, onHost
}

// preparations complete the copy with what only the host has, and fail before any server is stopped.
func (r restoredHost) preparations(keepsMembers bool) []recovery.Action {
	from, onHost := r.replacedDirectory()
	out := path.Join("OUT", from)
	check := func(does, failure string, code shell.Code) recovery.Action {
		return do.Run{Needs: from, Decides: true, IsTest: true, Does: does, Failure: failure, Code: code}.With(step.Reads).On(r.at)
	}
	change := func(does string, code shell.Code) recovery.Action {
		return do.Run{Needs: from, Does: does, Failure: "the restore could not be prepared", Code: code}.With(step.Prepares).On(r.at)
	}
	exists := func(file string) shell.Code { return shell.Cmd(recovery.Line("test -s %s", file)) }
	take := func(file string) shell.Code {
		return shell.Cmd(recovery.Line("cp -p %s", path.Join(onHost, file)), recovery.Quote(out+"/"))
	}
	hasFiles := exists(path.Join("OUT", outputPath(r.Member, r.Path("metadata1"))))
	actions := []recovery.Action{check("check that the files to install are on this host", "copy OUT to this directory", hasFiles)}
	if r.Layout.Product == hostlayout.LXD && r.at.Kind.UsesSnaps() { // the steps would create the snap's directory on any host
		const remedy = "for the package of a distribution, analyze again with --host systemd"
		a := check("check that LXD is a snap", remedy, shell.Cmd(recovery.Line("test -d %s", path.Dir(r.at.Data))))
		a.Why = remedy
		actions = append(actions, a)
	}
	if r.IsIncusOrLXD() && r.HasPeers() || hostlayout.OnMicrocluster(r.Layout.Product) {
		actions = append(actions, check("check that the host has its keys", "restore the files cluster.* and server.* of this host",
			shell.And(exists(path.Join(r.at.Data, "cluster.key")), exists(path.Join(r.at.Data, "server.key")))))
	}
	changes := []recovery.Action{change("create the data directory if it is missing", shell.Cmd(recovery.Line("mkdir -p %s", onHost)))}
	if r.Layout.LocalDB != nil && !r.hasOwnBackup && keepsMembers {
		isMember := shell.Cmd(recovery.Line("grep -qs cluster.https_address %s", path.Join(onHost, "local.db")))
		changes = append(changes, change("keep the host's own settings, if it still has them", shell.If(isMember, take("local.db"), shell.Code{})))
	}
	for _, key := range lists.Map(keys(r.Member), path.Base) {
		certificate := strings.TrimSuffix(key, ".key") + ".crt"
		fits := shell.Cmd(recovery.Line("cmp -s %s", path.Join(onHost, certificate)), recovery.Quote(path.Join(out, certificate)))
		isAdded := exists(path.Join(out, key))
		isOnHost := shell.Group(shell.And(fits, exists(path.Join(onHost, key))))
		a := check("check that "+key+" is here", "copy "+key+" from the backup", shell.Or(isAdded, isOnHost))
		a.Why = "lastwrite copies no keys. If the host no longer has this one, copy it from the backup into " + out
		actions = append(actions, a)
		changes = append(changes, change("add "+key+" to the restored files", shell.Or(isAdded, take(key))))
	}
	return append(actions, changes...)
}

// installation replaces the host's directory.
func (r restoredHost) installation() []recovery.Action {
	from, onHost := r.replacedDirectory()
	return do.Replace(do.Directory{
		Host: r.at, Path: onHost, From: from, Does: "install the backup",
		AboutCopy: "OUT is the output of lastwrite repair", AboutOriginal: "its present data is kept",
	})
}

// confirmation checks that Incus or LXD serves the objects of the backup.
func (r restoredHost) confirmation(holds []analyze.ObjectCount) []recovery.Action {
	if !r.IsIncusOrLXD() || len(holds) == 0 {
		return nil
	}
	admin := prose.Either(r.Layout.Product == hostlayout.Incus, "incus admin", "lxd")
	has := func(table string, rows int) shell.Code {
		return shell.Pipe(shell.Cmd(admin+recovery.Line(" sql global %s", "SELECT count(*) FROM "+table)), shell.Cmd(recovery.Line("grep -w %d", rows)))
	}
	instances := state.CountOf(holds, appobjects.Instance)
	profiles := state.CountOf(holds, appobjects.Profile)
	return []recovery.Action{do.Run{
		Later: true, Decides: true, IsTest: true, Failure: "the daemon does not serve the backup",
		Does: "check that the database has " + prose.Count(instances, "instance") + " and " + prose.Count(profiles, "profile"),
		Code: shell.And(shell.Cmd(admin+" waitready --timeout=300"), has("instances", instances), has("profiles", profiles)),
	}.With(step.Reads).On(r.at)}
}
