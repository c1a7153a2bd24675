//go:build trials

package life

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// gather makes a new collection, or new copies, and returns the arguments that name them.
func (l *cutLife) gather(hosts []*host) string {
	require.NoError(l, l.desk.Connect(l.ctx, l.allHosts()))
	l.collections++
	name := fmt.Sprintf("incident-%d", l.collections)
	hosts = slices.Concat(hosts, l.auxiliary)
	if l.useCopies {
		return l.copyWithTar(hosts, name)
	}
	out, _ := l.desk.Shell(l.ctx, "lastwrite collect --data --ssh "+strings.Join(names(hosts), ",")+" --out "+name)
	require.DirExists(l, filepath.Join(l.desk.Dir, name), out)
	return name
}

// copyWithTar copies the files of hosts, whatever their servers are doing, and names those that are up.
func (l *cutLife) copyWithTar(hosts []*host, dir string) (arguments string) {
	require.NoError(l, os.Mkdir(filepath.Join(l.desk.Dir, dir), 0o700))
	for _, h := range hosts {
		file := dir + "/" + h.Name + ".tar"
		out, status := l.desk.Shell(l.ctx, "ssh -- "+h.Name+" 'tar --create --sparse "+strings.Join(l.database.files(), " ")+"' >"+file)
		require.Contains(l, []int{0, 1}, status, out) // 1: a file has changed
		arguments += " " + file
		if h.Run(l.ctx, "systemctl --quiet is-active "+l.database.unit()) == nil {
			arguments += " --running " + h.Name
		}
	}
	return strings.TrimSpace(arguments)
}

// decide does what the answers ask for until one has a plan to execute. It returns that report, and whether the
// operator was given a choice on the way. The operator then keeps the side of these hosts.
func (l *cutLife) decide(t truth, preferred []*host) (r operator.Report, hadChoice bool) {
	lost := ""
	for _, h := range t.lost {
		lost += " --lost " + l.database.memberName(h)
	}
	var newest []string // as the servers have printed it
	deadline := time.Now().Add(serviceTimeout)
	for rounds := 0; rounds < 4; rounds++ {
		collection := l.gather(t.present)
		if len(t.lost) > 0 {
			if waits := l.analyze(collection).Answer.WaitsFor; len(waits) == len(t.lost) { // after a cut, the files may know them only by a UUID
				lost = " --lost " + strings.Join(waits, " --lost ")
			}
		}
		r = l.analyze(collection + lost)
		if r.Answer.Kind == analyze.Choose {
			hadChoice = true
			r = l.analyze(collection + lost + " --plan " + l.choose(r, preferred))
		} else if i := slices.IndexFunc(r.Plans, func(p analyze.Plan) bool { return slices.Contains(newest, p.Base) }); i > 0 {
			r = l.analyze(collection + lost + " --plan " + r.Plans[i].ID)
		}
		if *hasMistakes && r.Answer.Kind == analyze.Wait && len(r.Answer.Now) == 0 && time.Now().Before(deadline) { // an abandoned start goes on
			pause(l.ctx, 10*time.Second)
			rounds--
			continue
		}
		require.NotEmpty(l, r.Plans, "there is no plan")
		require.NotEqual(l, analyze.Restore, r.Answer.Kind, "the answer is to restore a backup")
		if r.Plans[0].Base != "" {
			return r, hadChoice
		}
		if l.useCopies && strings.Contains(r.Answer.Headline, "Run lastwrite collect") {
			l.useCopies = false
			l.tally("recoveries in which copies did not suffice, and the answer asked for collect")
			continue
		}
		require.NotEmpty(l, r.Answer.Now, "the answer names no way on")
		if printed := mostAdvanced(l.typeOnPresent(r.Answer, t.present)); len(printed) > 0 {
			newest = printed
			l.tally("recoveries in which the servers had to read their positions")
		}
	}
	require.FailNow(l, "the answers lead in a circle")
	return r, hadChoice
}

// choose returns the first offered plan that continues from one of these hosts.
func (l *cutLife) choose(r operator.Report, preferred []*host) string {
	for _, choice := range r.Answer.Choices {
		if slices.ContainsFunc(r.Plans, func(p analyze.Plan) bool { return p.ID == choice.Plan && slices.Contains(names(preferred), p.Base) }) {
			return choice.Plan
		}
	}
	require.FailNow(l, "no choice keeps the wanted side", "%v", names(preferred))
	return ""
}

// mostAdvanced returns the nodes whose servers have printed the highest position.
func mostAdvanced(outputs map[string]string) []string {
	positions := map[string]int64{}
	for node, out := range outputs {
		if m := recoveredSeqno.FindStringSubmatch(out); m != nil {
			positions[node], _ = strconv.ParseInt(m[1], 10, 64)
		}
	}
	return lists.Where(slices.Sorted(maps.Keys(positions)), func(node string) bool { return len(nodesAhead(positions, node)) == 0 })
}

// execute carries out the first plan of a report. Files that have to reach a host are left to the script.
func (l *cutLife) execute(r operator.Report, present []*host) {
	p := r.Plans[0]
	present = slices.Concat(present, l.auxiliary)
	if len(p.Commands) == 0 {
		l.tally("recoveries that needed no step")
		l.useScript = false
		return
	}
	for _, line := range r.Answer.Save {
		require.NoError(l, l.desk.Run(l.ctx, line))
	}

	l.useScript = (l.useScript || l.useCopies || r.CarriesFiles()) && p.Script != ""
	if !l.useScript {
		l.typeOnPresent(r.Answer, present)
		l.tally("recoveries by typed steps")
		return
	}
	name := fmt.Sprintf("recover-%d.sh", l.collections)
	targets := ""
	if l.useCopies {
		targets = sshTargets(present)
	}
	out, _ := l.desk.Shell(l.ctx, "lastwrite plan "+r.Arguments+targets+" -o "+name)
	require.FileExists(l, filepath.Join(l.desk.Dir, name), out)
	require.NoError(l, l.desk.RunScript(l.ctx, "exec sh "+name+" --yes"))
	l.hasAcceptedLoss = l.hasAcceptedLoss || oracle.FormOf(r.Answer.Loses) != oracle.NothingLost
	l.tally("recoveries by recover.sh")
}

// dropUnsharedTables follows the page of LWG185 for tables that the servers' own recovery left on only some nodes.
func (l *cutLife) dropUnsharedTables(r operator.Report, members []*host) {
	findings := lists.Where(r.Findings, func(f analyze.Finding) bool { return f.ID == "LWG185" })
	if len(findings) == 0 {
		return
	}
	listed := map[string][]string{}
	for _, h := range members {
		out, err := h.Output(l.ctx, "mariadb -NBe 'SHOW TABLES FROM shop'")
		require.NoError(l, err)
		listed[h.Name] = strings.Fields(out)
	}
	for _, f := range findings {
		tables, err := confirmUnsharedTables(f, listed)
		if err != nil {
			l.violatef("a false LWG185", "%s: %v", f.Detail, err)
			continue
		}
		for _, table := range tables {
			l.dropTable(table, members)
		}
		l.tally("nodes that the servers left with other tables, and that were reported")
	}
}

func (l *cutLife) dropTable(table string, members []*host) {
	drop := "DROP TABLE IF EXISTS shop." + table
	err := members[0].Run(l.ctx, "mariadb -e '"+drop+"'")
	if err == nil {
		return
	}
	require.ErrorContains(l, err, "ERROR 1932")
	for _, h := range members {
		l.on(h, "mariadb -e 'SET SESSION wsrep_on=OFF; "+drop+"' && rm -f /var/lib/mysql/shop/"+table+".ibd")
	}
}

func sshTargets(hosts []*host) string {
	return strings.Join(lists.Map(hosts, func(h *host) string { return " --ssh " + h.Name + "=" + h.Name }), "")
}

// typeOnPresent runs the printed commands verbatim on the hosts that are present, and returns what each host has printed.
func (l *cutLife) typeOnPresent(a analyze.Answer, present []*host) map[string]string {
	outputs := map[string]string{}
	for i, c := range slices.Concat(a.Now, a.Then) {
		hosts := lists.Where(present, func(h *host) bool { return c.On(h.Name) })
		printed, err := l.desk.TypeStep(l.ctx, c, hosts, i >= len(a.Now) && l.database.startsInTurn())
		require.NoError(l, err, "a printed step has failed")
		for j, out := range printed {
			outputs[hosts[j].Name] += out + "\n"
		}
	}
	return outputs
}
