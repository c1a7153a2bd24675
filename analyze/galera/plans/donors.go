package plans

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// With a damaged page on the donor, an SST by mariabackup fails, and the joiner's old directory remains. One by rsync copies the damage,
// and two nodes with the same damage then outvote the intact one (measured with MariaDB 11.8). So a donor that collect has not checked
// is read before such an SST, while the base serves.

func hasKnownDamage(m *state.Model) bool {
	return m.Node.HasLoggedCorruption() || m.HasDamagedTables()
}

// isProvenIntact reports whether all pages of a node were checked, and were sound.
func isProvenIntact(m *state.Model) bool {
	return m.HasCheckedTables() && !m.IsUp() && !hasKnownDamage(m)
}

// canAwaitDonors reports whether a step can run while the base serves, and before the server of a node starts.
// Pacemaker, and most operators, start the joiners themselves once the base is up.
func (a nodeAction) canAwaitDonors(base *state.Model) bool {
	return !a.IsInQuorum && !base.Host().StartsAllAtOnce() && !base.Host().Kind.HasAgent()
}

// donorChecks adds the steps that test the donors of one plan.
type donorChecks struct {
	*state.Group
	base  *state.Model
	nodes []plan.Node

	replaced, reloaded []*state.Model // the damaged members whose repair a step asks for, by its kind
}

// checkDonors adds the reads of unchecked donors, and the repair of damaged ones.
func checkDonors(g *state.Group, d plan.Draft) plan.Draft {
	c := &donorChecks{Group: g, base: g.Node(d.Base), nodes: d.Nodes}
	if c.base == nil || d.Restore != nil { // a restore reads its own tables
		return d
	}

	d.Actions, d.Placement = c.addTo(d.Actions), c.addTo(d.Placement)
	c.announceRepairs(&d)
	return d
}

// announceRepairs says in the title that the steps do not run through.
func (c *donorChecks) announceRepairs(d *plan.Draft) {
	damaged := lists.Distinct(slices.Concat(c.replaced, c.reloaded), (*state.Model).Name)
	if len(damaged) == 0 {
		return
	}

	d.Nodes = lists.Map(d.Nodes, func(n plan.Node) plan.Node {
		if slices.Contains(damaged, n.Name) {
			n.Repairs |= state.DamagedTables
		}
		return n
	})

	// If an intact member serves already, the repair needs none of the other steps.
	if len(c.reloaded) == 0 && c.base.IsPrimary() && d.Title.Condition == "" {
		d.Title.Lead = prose.Then(d.Title.Lead, "Shut down the damaged "+prose.Join(damaged)+", and collect again")
		d.Title.Condition = "If you reload the tables instead"
		return
	}
	d.Title.Suffix += ". The steps pause until you have repaired the tables of " + prose.Join(damaged) + ", so that no SST copies the damage. The cluster serves meanwhile"
}

// indispensable returns the running nodes without those that the repair of their tables stops.
func indispensable(g *state.Group) []*state.Model {
	intact := lists.Where(g.Up, func(m *state.Model) bool { return !hasKnownDamage(m) })
	if slices.ContainsFunc(intact, (*state.Model).IsPrimary) {
		return intact
	}
	return g.Up
}

func (c *donorChecks) planned(name string) plan.Node {
	return lists.First(c.nodes, func(n plan.Node) bool { return n.Name == name })
}

func (c *donorChecks) addTo(actions []recovery.Action) (out []recovery.Action) {
	isStart := func(a recovery.Action) bool { return a.Op == recovery.Start || a.Op == recovery.Bootstrap }
	if !slices.ContainsFunc(actions, isStart) {
		return actions
	}

	isTested := map[*state.Model]bool{}
	untested := func(members []*state.Model) []*state.Model {
		return lists.Where(members, func(m *state.Model) bool { return !isTested[m] && !isProvenIntact(m) })
	}

	hasUntestedDonor := false
	for rest := actions; len(rest) > 0; {
		batch := rest[:batchLength(rest)]
		before := c.keptMembers(actions[:len(actions)-len(rest)])
		rest = rest[len(batch):]

		receiver := c.receiverIn(batch)
		needsRead := receiver.NeedsSST && c.needsIntactDonor(receiver)
		if receiver.CanAwaitDonors {
			donors := lists.Where(untested(before), func(m *state.Model) bool { return needsRead || hasKnownDamage(m) })
			out = append(out, c.test(donors, before, receiver.Name, batch[0].Later)...)
			for _, m := range donors {
				isTested[m] = true
			}
		}

		// A member that starts together with the receiver can become its donor too.
		if needsRead && len(untested(c.keptMembers(actions[:len(actions)-len(rest)]))) > 0 {
			hasUntestedDonor = true
		}
		out = append(out, batch...)
	}

	// An IST copies no pages, so without such an SST only a backup and the damage that collect has found need a step.
	members, later := c.keptMembers(actions), actions[len(actions)-1].Later
	remaining := lists.Where(untested(members), func(m *state.Model) bool {
		return hasUntestedDonor || m.Backup != nil || m.HasDamagedTables() && !m.IsUp()
	})
	out = append(out, c.test(remaining, members, "", later)...)

	// A server that kept running may answer from its buffer pool, and hide the damage on its disk that rsync copies.
	receiver := lists.First(c.nodes, func(n plan.Node) bool { return n.NeedsSST && startOf(actions, n.Name) >= 0 })
	keptRunning := c.base.IsUp() && !slices.ContainsFunc(actions, func(a recovery.Action) bool { return a.Op == recovery.Bootstrap })
	if keptRunning && receiver.NeedsSST && !checksPages(sstMethod(c.Group, c.Node(receiver.Name))) {
		why := "do this once the node is Synced. Keep all old data until this succeeds: its SST copies damaged pages too"
		out = append(out, c.read(c.Node(receiver.Name), why, "Keep all old data", later))
	}
	return out
}

// checksPages reports whether an SST method fails at a damaged InnoDB page
// (MariaDB/server extra/mariabackup/fil_cur.cc xb_fil_cur_read; percona/percona-xtrabackup has the same function).
func checksPages(method string) bool {
	return slices.Contains([]string{"mariabackup", "mariadb-backup", "xtrabackup", "xtrabackup-v2"}, method)
}

// needsIntactDonor reports whether an SST from damaged tables could do more harm than to fail.
func (c *donorChecks) needsIntactDonor(receiver plan.Node) bool {
	m := c.Node(receiver.Name)
	losesOldFiles := receiver.IsOverwritten || lacksSpace(m, receiver.NeededBytes) // the operator may delete them to make room
	return losesOldFiles || !checksPages(sstMethod(c.Group, m))
}

// hasKnownDonor reports whether the plan has one SST, and the Synced member with the lowest wsrep_local_index sends it.
// Galera chooses that one unless an option says otherwise (codership/galera gcs/src/gcs_group.cpp group_find_node_by_state).
func (c *donorChecks) hasKnownDonor() bool {
	mayChooseOtherwise := func(m *state.Model) bool {
		seen := &m.Node.Observed
		if seen.Settings == nil {
			return true
		}
		option := func(name string) string { return seen.Start.Option(name).Value + seen.Settings.Options[name] }
		return option("wsrep_sst_donor") != "" || strings.Contains(option("wsrep_provider_options"), "gmcast.segment")
	}

	receivers := lists.Where(c.nodes, func(n plan.Node) bool { return n.NeedsSST })
	return len(receivers) == 1 && !slices.ContainsFunc(c.Group.Nodes, mayChooseOtherwise)
}

// batchLength counts the first actions that no step may separate: one, or the starts that a manager or the operator does at once.
func batchLength(actions []recovery.Action) int {
	isJointStart := func(a recovery.Action) bool {
		return a.Op == recovery.Start && (a.Order == analyze.AllTogether || a.Host.Together())
	}

	length := 1
	for isJointStart(actions[0]) && length < len(actions) && isJointStart(actions[length]) {
		length++
	}
	return length
}

// receiverIn returns a node that actions start, and that then gets an SST. Without one, it returns the zero value.
func (c *donorChecks) receiverIn(actions []recovery.Action) plan.Node {
	return lists.First(c.nodes, func(n plan.Node) bool { return n.NeedsSST && startOf(actions, n.Name) >= 0 })
}

// keptMembers returns the nodes that serve with their own tables after some actions, the base first.
func (c *donorChecks) keptMembers(done []recovery.Action) []*state.Model {
	others := lists.Where(c.Group.Nodes, func(m *state.Model) bool {
		isStarted := startOf(done, m.Name()) >= 0
		serves := isStarted || slices.Contains(c.Up, m) && m.IsPrimary() == c.base.IsPrimary()
		n := c.planned(m.Name())
		return m != c.base && serves && n.Fate == analyze.FateKept && !n.NeedsSST
	})

	if c.planned(c.base.Name()).HandsOver { // it has left before any SST
		return others
	}
	return append([]*state.Model{c.base}, others...)
}

// test returns the steps for donors that are not proven intact. joiner is the node that waits for them, "" at the end of the plan.
func (c *donorChecks) test(donors, members []*state.Model, joiner string, later bool) (steps []recovery.Action) {
	// Reading a page that is known to be damaged could only stop the server.
	for _, m := range lists.Where(donors, func(m *state.Model) bool { return !hasKnownDamage(m) }) {
		read := c.readDonor(m, joiner, later)
		if joiner != "" && len(members) > 1 && c.hasKnownDonor() {
			read.Why += ". Only the Synced node with the lowest wsrep_local_index needs this step"
			read = read.WithTraits(step.IsForDonor)
		}
		steps = append(steps, read)
	}
	return append(steps, c.repair(lists.Where(donors, hasKnownDamage), members, joiner, later)...)
}

func (c *donorChecks) readDonor(m *state.Model, joiner string, later bool) recovery.Action {
	if joiner == "" {
		return c.read(m, "do this once the node is Synced. Its tables are not known to be intact", "Keep all old data", later)
	}

	why := "this node may send the SST to " + joiner + ", which would copy a damaged page or fail on it"
	return c.read(m, why, "Do not start "+joiner+", and keep its data", later)
}

// read states the size of the base for every node, so that they can share a step.
func (c *donorChecks) read(m *state.Model, why, otherwise string, later bool) recovery.Action {
	read := m.Host().ReadAllTables(why, otherwise)
	read.Does += c.Volume(c.base)
	read.Later = later
	return read
}

// repair asks for the repair of damaged members, and tests it. The cluster serves meanwhile.
func (c *donorChecks) repair(damaged, members []*state.Model, joiner string, later bool) (steps []recovery.Action) {
	intact := state.Names(lists.Where(members, func(m *state.Model) bool { return !hasKnownDamage(m) }))
	hasOldTables := func(n plan.Node) bool {
		m := c.Node(n.Name)
		hasData := m != nil && m.Condition.Usable() && !m.Node.Empty
		return n.NeedsSST && m != c.base && hasData && m.UUID == c.base.UUID
	}
	others := lists.Map(lists.Where(c.nodes, hasOldTables), func(n plan.Node) string { return n.Name })
	source := prose.Either(len(others) == 0, "a backup", "the old files of "+strings.Join(others, " or "))

	for _, m := range damaged {
		task := do.Run{
			Does: "wait for the repair of " + m.Name(), Later: later,
			Why:  prose.Either(joiner == "", "it cannot read all its rows", "an SST from damaged tables fails, or copies the damage"),
			Text: analyze.Task("Reload the damaged tables on " + m.Name() + " from " + source + ". For the commands, run: lastwrite explain LWX023"),
		}

		// A member that has joined by IST has applied all writes to its own pages, so nothing has to be merged by hand.
		if len(intact) > 0 {
			c.replaced = append(c.replaced, m)
			task.Text = analyze.Task("Stop here, and shut down the server on " + m.Name() + " only. Then collect and plan again: that plan gives " +
				m.Name() + " a full copy of an intact member")
		} else {
			c.reloaded = append(c.reloaded, m)
		}
		steps = append(steps, task.With(step.Prepares).On(m.Host()), c.readDonor(m, joiner, later))
	}
	return steps
}
