package script

import (
	"bytes"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// features is the set of what one script uses. It selects the engine's code: see assemble.
type features map[string]bool

func (f features) add(name string, isUsed bool) { f[name] = f[name] || isUsed }

// satisfy evaluates a condition. "a !b c|d" means a, and not b, and c or d.
func (f features) satisfy(condition string) bool {
	holds := func(term string) bool {
		name, isNegated := strings.CutPrefix(term, "!")
		return f[name] != isNegated
	}
	return !slices.ContainsFunc(strings.Fields(condition), func(terms string) bool { return !slices.ContainsFunc(strings.Split(terms, "|"), holds) })
}

// environmentFeatures returns where a script runs, what runs the servers, and how they are queried.
func environmentFeatures(members []analyze.Site) features {
	onHosts := !inPods(members)
	f := features{"pods": !onHosts, "hosts": onHosts, "local": onHosts, "remote": onHosts}
	for _, s := range members {
		f.add("login", s.RunsAsLogin)
		f.add("pacemaker", recovery.Kind(s.Kind).HasAgent())
		f.add("listed_users", s.Users != "" || s.Volume != nil)
		f.add("unobserved", s.Probe == nil || s.Probe.Units == "") // the state of the server can be unknown
		if p := s.Probe; p != nil {
			f.add("systemd", p.Units != "")
			f.add("snap", p.Running != "")
			f.add("containers", p.Engine != "")
			f.add("protocol", source(string(p.Protocol)) != "")
			f.add(string(p.Protocol), true)
			f.add(string(p.Protocol)+"_hosts", onHosts)
			f.add("galera_rows", p.Protocol == analyze.GaleraProtocol)
		}
	}
	return f
}

// addStepFeatures adds the kinds of commands that the plan has.
func (r *Recovery) addStepFeatures(f features) {
	f.add("repaired", len(r.Repaired) > 0)
	f.add("own_backup", r.backupRequest(Sites(r.Plan)).before > 0)
	f.add("replay", r.Plan.Replay != nil)
	f.add("loses", r.losesData())
	f.add("placeholders", r.Cluster.System == "wesql") // the operator replaces them in an installed option file
	f.add("raft_log", f["hosts"] && r.Cluster.System == "cowsql")
	for _, o := range r.roles() {
		f.add("kills", f["systemd"] && o.isStopped && o.mayHang())
	}
	for _, s := range phrase.Sequence(r.Plan.Commands) {
		if s.Commands[0].Work.Confirms != nil {
			continue
		}
		f.add(strings.TrimSpace(order(&s, r.Plan)), true)
		f.add("checks", s.Check)
		for _, c := range s.Commands {
			w := c.Work
			f.add("stops", isStop(c))
			f.add("forming_stop", isStop(c) && w.Promotes)
			f.add("ordered_stops", isStop(c) && w.InTurn && !w.StopsServing && r.Plan.Restore == nil)
			f.add("disables", w.Back != "")
			f.add("forms", w.Server == analyze.Forms)
			f.add("edits", len(w.Files) > 0)
			f.add("directories", len(w.Files) > 0 && !w.EditsText) // or renames
			f.add("compared", w.IsCompared)
			f.add("manual", c.Task() != "" || s.Check && w.Until == "" && !w.IsTest)
		}
	}
}

// loginKeep is the directory for the notes of a script that does not run as root, below the home directory of each host.
const loginKeep = ".local/state/lastwrite"

// listChanges writes the part of the header that names every kind of change besides the steps.
func listChanges(b *bytes.Buffer, uses features) {
	b.WriteString("#\n# Besides the commands of its steps, this script can make these changes:\n")
	for _, change := range []struct{ condition, text string }{
		{"login", "write its log, a record of the decision, backups and a copy of itself to ~/" + loginKeep + " (--keep)"},
		{"login", "start servers as its own user, with the environment of that user, which must have any credentials of the object store"},
		{"hosts !login", "write its log, a record of the decision, backups and a copy of itself to /var/lib/lastwrite (--keep)"},
		{"pods", "write its log to ~/.local/state/lastwrite (--keep), and backups to .before-recovery in the volumes"},
		{"pods", "create and delete helper pods that mount the volumes"},
		{"systemd stops", "hold each unit that it stops: with the drop-in zz-lastwrite-hold.conf, nothing else starts it, not even a boot"},
		{"systemd kills", "send SIGKILL to a server that hangs in startup and ignores SIGTERM; it asks first, unless you add --yes"},
		{"systemd", "remove the holds and masks of this and earlier scripts on all members, and reload systemd"},
		{"containers stops", `hold each container that it stops with the restart policy "no"; the engine kills one that does not stop in time`},
		{"containers stops", "if the Docker daemon is off: set that policy in the containers' hostconfig.json, and start the daemon"},
		{"containers", "restore the restart policies that this and earlier scripts changed"},
		{"pacemaker forms", "start Pacemaker where it is off, at the bootstrap step"},
		{"galera_rows", "read tables to compare the nodes, and end its own query with KILL QUERY if a client waits for a table"},
		{"edits", "restore the files of a step that failed or was interrupted; with undo, those of all steps"},
		{"restore", "delete a restored copy whose replay did not end; with cleanup, delete the work directory"},
		{"edits", "with cleanup, delete the backups and the renamed originals"},
	} {
		if uses.satisfy(change.condition) {
			b.WriteString("#   - " + change.text + "\n")
		}
	}
}
