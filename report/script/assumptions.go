package script

import (
	"bytes"
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// A role is what a plan does with a member, and what the analysis saw of its server.
type role struct {
	isStopped, isStarted, isEdited bool
	isLost, startsTogether         bool
	isLive                         bool
	isRecovered                    bool
	observed                       analyze.Observation
}

func (o role) isBystander() bool { return !o.isStopped && !o.isStarted && !o.isEdited }

// mayHang reports whether the analysis leaves open that the server is stuck in its start.
func (o role) mayHang() bool {
	sawUnit := o.observed.Facts != nil && o.observed.Facts.Manager != nil
	return !sawUnit || !o.observed.Stopped || o.observed.NeedsStop()
}

func isStop(c analyze.Command) bool { return c.Work.Server == analyze.Stops }

// roles returns the role of each node by its name.
func (r *Recovery) roles() map[string]role {
	roles := map[string]role{}
	for _, n := range r.Cluster.Nodes {
		roles[n.Name] = role{observed: n.Observed}
	}
	for _, step := range phrase.Sequence(r.Plan.Commands) {
		isLost := isForLostMembers(&step, r.Plan)
		for _, c := range step.Commands {
			for _, s := range c.Work.Sites {
				o := roles[s.Node]
				o.isStopped = o.isStopped || isStop(c)
				o.isStarted = o.isStarted || c.Work.Server >= analyze.Starts
				o.isEdited = o.isEdited || len(c.Work.Files) > 0
				o.isRecovered = o.isRecovered || c.Work.Recovers
				o.isLive = o.isLive || c.Work.StopsServing
				o.isLost = o.isLost || isLost
				o.startsTogether = o.startsTogether || step.Together
				roles[s.Node] = o
			}
		}
	}
	return roles
}

// assumptions writes what the script checks of the members, and what it prints if a check fails.
// An optional setting is written only if it has a value, and its name is then added to uses.
func (r *Recovery) assumptions(b *bytes.Buffer, members []analyze.Site, uses features) {
	roles, isGalera := r.roles(), r.Cluster.System == "galera"
	list := func(name, comment string, has func(role) bool) {
		var numbers []string
		for i, s := range members {
			if has(roles[s.Node]) {
				numbers = append(numbers, strconv.Itoa(i+1))
			}
		}
		if uses[name] = len(numbers) > 0; uses[name] || name == "bystanders" { // every script reads that one
			fmt.Fprintf(b, "%s='%s'%s\n", name, strings.Join(numbers, " "), comment)
		}
	}
	b.WriteString("\n# The plan assumes that each node keeps its analyzed files and does not serve until a step\n" +
		"# starts it, and that it stays up from then on. The exceptions follow all_nodes.\n")
	list("all_nodes", "", func(role) bool { return true })
	list("bystanders", " # no step changes them", role.isBystander)
	list("donors", " # they must keep serving", func(o role) bool {
		return isGalera && o.isBystander() && o.observed.IsUp() && o.observed.State() == analyze.StateServing
	})
	list("start_only", " # they may run already", func(o role) bool { // Raft makes the order of their starts irrelevant
		mayRun := r.Cluster.System == "cowsql" || isGalera && o.observed.AwaitsCluster()
		return mayRun && o.isStarted && !o.isStopped && !o.isEdited
	})
	list("rewritten_by_stop", " # their shutdown may write files", func(o role) bool { // a joint start needs gvwstate.dat as it was
		if isGalera || r.Cluster.System == "manticore" {
			return o.isStopped && o.observed.Running && !o.startsTogether
		}
		return o.isStopped && o.observed.IsUp()
	})
	list("rewritten_by_edit", " # a step runs the crash recovery of their server", func(o role) bool { return o.isRecovered })
	list("live_nodes", " # they may serve under the zero UUID, and write, until a step stops them", func(o role) bool { return o.isLive })
	list("lost_nodes", " # they may never return", func(o role) bool { return o.isLost })
	r.spaceNeeds(b, members, uses)
	if r.LostWarning != "" && uses["forms"] {
		uses["most_members"] = true
		fmt.Fprintf(b, "most_members=%d # one more would be a lost host\n", len(members))
	}
	b.WriteString("\n# What the script prints when it ends.\n")
	for _, v := range [][2]string{
		{"recollect", cmp.Or(r.Replan.Collect, "lastwrite collect --ssh HOST,...")}, {"collection", cmp.Or(r.Replan.Directory, "incident")},
		{"decisions", r.Replan.Decisions}, {"lost_warning", r.text(r.LostWarning)},
	} {
		if uses[v[0]] = v[1] != ""; uses[v[0]] {
			fmt.Fprintf(b, "%s=%s\n", v[0], recovery.Quote(v[1]))
		}
	}
}

// spaceNeeds writes the free space that each member needs before the first change.
func (r *Recovery) spaceNeeds(b *bytes.Buffer, members []analyze.Site, uses features) {
	var needs []string
	for i, s := range members {
		if fate := lists.First(r.Plan.Fates, func(f analyze.NodeFate) bool { return f.Node == s.Node }); fate.NeededBytes > 0 {
			needs = append(needs, fmt.Sprintf("%d:%d", i+1, fate.NeededBytes>>20))
		}
	}
	if uses["needed_space"] = len(needs) > 0 && uses["hosts"]; uses["needed_space"] {
		fmt.Fprintf(b, "needed_space='%s' # NODE:MIB, for its state transfer\n", strings.Join(needs, " "))
	}
}
