package powercut

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
)

const scriptTimeout = 8 * time.Minute

var recoveredPosition = regexp.MustCompile(`Recovered position: [0-9a-f-]+:(\d+)`)

// A report is the part of the JSON report that the trials judge, with the arguments that gave it.
type report struct {
	Answer   analyze.Answer
	Plans    []analyze.Plan
	Findings []finding

	arguments string
}

type finding struct{ ID, Severity, Node, Detail string }

func (r report) plan() analyze.Plan { return r.Plans[0] }

// installSSH gives the operator an ssh that reaches the running test hosts, and nothing else.
func (tr *trial) installSSH() {
	script := "#!/bin/sh\nwhile [ \"$1\" != -- ]; do shift || exit 255; done\ncase $2 in\n"
	for _, h := range lists.Where(tr.allHosts(), (*host).IsOn) {
		args := h.Command(tr.ctx, `eval "$0"`).Args
		script += fmt.Sprintf("%s) exec env -i %s HOME=/root '%s' \"$3\" ;;\n", h.Name, testhost.SearchPath, strings.Join(args, "' '"))
	}
	require.NoError(tr, os.WriteFile(filepath.Join(tr.binDir, "ssh"), []byte(script+"esac\nexit 255\n"), 0o755))
}

// shell runs a command line in the operator's directory, and returns its output and exit status.
func (tr *trial) shell(line string) (string, int) {
	ctx, cancel := context.WithTimeout(tr.ctx, scriptTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", line)
	cmd.Dir = tr.dir
	cmd.Env = append(os.Environ(), "PATH="+tr.binDir+":"+os.Getenv("PATH"))
	cmd.WaitDelay = 5 * time.Second
	out, _ := cmd.CombinedOutput()
	tr.story = append(tr.story, time.Now().Format(time.TimeOnly)+" $ "+line, string(out))
	return string(out), cmd.ProcessState.ExitCode()
}

// collect makes a new collection, or new copies, and returns the arguments that name them.
func (tr *trial) collect(hosts []*host) string {
	tr.installSSH()
	tr.collections++
	name := fmt.Sprintf("incident-%d", tr.collections)
	hosts = slices.Concat(hosts, tr.auxiliary)
	if tr.useCopies {
		return tr.copyWithTar(hosts, name)
	}
	out, _ := tr.shell("lastwrite collect --data --ssh " + strings.Join(names(hosts), ",") + " --out " + name)
	require.DirExists(tr, filepath.Join(tr.dir, name), out)
	return name
}

// copyWithTar copies the files of hosts, whatever their servers are doing, and names those that are up.
func (tr *trial) copyWithTar(hosts []*host, dir string) (arguments string) {
	require.NoError(tr, os.Mkdir(filepath.Join(tr.dir, dir), 0o700))
	for _, h := range hosts {
		file := dir + "/" + h.Name + ".tar"
		out, status := tr.shell("ssh -- " + h.Name + " 'tar --create --sparse " + strings.Join(tr.family.files(), " ") + "' >" + file)
		require.Contains(tr, []int{0, 1}, status, out) // 1: a file has changed
		arguments += " " + file
		if h.Run(tr.ctx, "systemctl --quiet is-active "+tr.family.unit()) == nil {
			arguments += " --running " + h.Name
		}
	}
	return strings.TrimSpace(arguments)
}

func (tr *trial) analyze(arguments string) report {
	out, _ := tr.shell("lastwrite analyze " + arguments + " -o json >report.json")
	text, err := os.ReadFile(filepath.Join(tr.dir, "report.json"))
	require.NoError(tr, err)
	var document struct{ Clusters []report }
	require.NoError(tr, json.Unmarshal(text, &document), out)
	require.Len(tr, document.Clusters, 1)
	r := document.Clusters[0]
	r.arguments = arguments
	tr.notef("analyze %s: %s: %s (known: %t; %s)", arguments, r.Answer.Kind, r.Answer.Headline, r.Answer.Loses.Known, r.Answer.Loses.Text)
	return r
}

// decide does what the answers ask for until one has a plan to execute. It returns that report, and whether the
// operator was given a choice on the way. The operator then keeps the side of these hosts.
func (tr *trial) decide(t truth, preferred []*host) (r report, hadChoice bool) {
	lost := ""
	for _, h := range t.lost {
		lost += " --lost " + tr.family.memberName(h)
	}
	var newest []string // as the servers have printed it
	deadline := time.Now().Add(serviceTimeout)
	for rounds := 0; rounds < 4; rounds++ {
		collection := tr.collect(t.present)
		if len(t.lost) > 0 {
			if waits := tr.analyze(collection).Answer.WaitsFor; len(waits) == len(t.lost) { // after a cut, the files may know them only by a UUID
				lost = " --lost " + strings.Join(waits, " --lost ")
			}
		}
		r = tr.analyze(collection + lost)
		if r.Answer.Kind == analyze.Choose {
			hadChoice = true
			r = tr.analyze(collection + lost + " --plan " + tr.choose(r, preferred))
		} else if i := slices.IndexFunc(r.Plans, func(p analyze.Plan) bool { return slices.Contains(newest, p.Base) }); i > 0 {
			r = tr.analyze(collection + lost + " --plan " + r.Plans[i].ID)
		}
		if *hasMistakes && r.Answer.Kind == analyze.Wait && len(r.Answer.Now) == 0 && time.Now().Before(deadline) { // an abandoned start goes on
			pause(tr.ctx, 10*time.Second)
			rounds--
			continue
		}
		require.NotEmpty(tr, r.Plans, "there is no plan")
		require.NotEqual(tr, analyze.Restore, r.Answer.Kind, "the answer is to restore a backup")
		if r.plan().Base != "" {
			return r, hadChoice
		}
		if tr.useCopies && strings.Contains(r.Answer.Headline, "Run lastwrite collect") {
			tr.useCopies = false
			tr.count("recoveries in which copies did not suffice, and the answer asked for collect")
			continue
		}
		require.NotEmpty(tr, r.Answer.Now, "the answer names no way on")
		if printed := mostAdvanced(tr.typeSteps(r.Answer, t.present)); len(printed) > 0 {
			newest = printed
			tr.count("recoveries in which the servers had to read their positions")
		}
	}
	require.FailNow(tr, "the answers lead in a circle")
	return r, hadChoice
}

// choose returns the first offered plan that continues from one of these hosts.
func (tr *trial) choose(r report, preferred []*host) string {
	for _, choice := range r.Answer.Choices {
		if slices.ContainsFunc(r.Plans, func(p analyze.Plan) bool { return p.ID == choice.Plan && slices.Contains(names(preferred), p.Base) }) {
			return choice.Plan
		}
	}
	require.FailNow(tr, "no choice keeps the wanted side", "%v", names(preferred))
	return ""
}

// mostAdvanced returns the nodes whose servers have printed the highest position.
func mostAdvanced(outputs map[string]string) []string {
	positions := map[string]int64{}
	for node, out := range outputs {
		if m := recoveredPosition.FindStringSubmatch(out); m != nil {
			positions[node], _ = strconv.ParseInt(m[1], 10, 64)
		}
	}
	return lists.Where(slices.Sorted(maps.Keys(positions)), func(node string) bool { return len(nodesAhead(positions, node)) == 0 })
}

// execute carries out the first plan of a report. Files that have to reach a host are left to the script.
func (tr *trial) execute(r report, present []*host) {
	p := r.plan()
	present = slices.Concat(present, tr.auxiliary)
	if len(p.Commands) == 0 {
		tr.count("recoveries that needed no step")
		tr.useScript = false
		return
	}
	for _, line := range r.Answer.Save {
		out, status := tr.shell(line)
		require.Contains(tr, []int{0, 1}, status, out)
	}
	carriesFiles := p.Replay != nil || slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, "OUT/") })
	tr.useScript = (tr.useScript || tr.useCopies || carriesFiles) && p.Script != ""
	if !tr.useScript {
		tr.typeSteps(r.Answer, present)
		tr.count("recoveries by typed steps")
		return
	}
	name := fmt.Sprintf("recover-%d.sh", tr.collections)
	targets := ""
	if tr.useCopies {
		targets = sshTargets(present)
	}
	out, _ := tr.shell("lastwrite plan " + r.arguments + targets + " -o " + name)
	require.FileExists(tr, filepath.Join(tr.dir, name), out)
	out, status := tr.shell("exec sh " + name + " --yes")
	require.Zero(tr, status, "recover.sh has stopped:\n%s", out)
	tr.hasAcceptedLoss = tr.hasAcceptedLoss || oracle.FormOf(r.Answer.Loses) != oracle.NothingLost
	tr.count("recoveries by recover.sh")
}

// dropUnsharedTables follows the page of LWG185 for tables that the servers' own recovery left on only some nodes.
func (tr *trial) dropUnsharedTables(r report, members []*host) {
	findings := lists.Where(r.Findings, func(f finding) bool { return f.ID == "LWG185" })
	if len(findings) == 0 {
		return
	}
	listed := map[string][]string{}
	for _, h := range members {
		out, err := h.Output(tr.ctx, "mariadb -NBe 'SHOW TABLES FROM real_load'")
		require.NoError(tr, err)
		listed[h.Name] = strings.Fields(out)
	}
	for _, f := range findings {
		tables, err := confirmUnsharedTables(f, listed)
		if err != nil {
			tr.violatef("a false LWG185", "%s: %v", f.Detail, err)
			continue
		}
		for _, table := range tables {
			tr.dropTable(table, members)
		}
		tr.count("nodes that the servers left with other tables, and that were reported")
	}
}

func (tr *trial) dropTable(table string, members []*host) {
	drop := "DROP TABLE IF EXISTS real_load." + table
	err := members[0].Run(tr.ctx, "mariadb -e '"+drop+"'")
	if err == nil {
		return
	}
	require.ErrorContains(tr, err, "ERROR 1932")
	for _, h := range members {
		tr.run(h, "mariadb -e 'SET SESSION wsrep_on=OFF; "+drop+"' && rm -f /var/lib/mysql/real_load/"+table+".ibd")
	}
}

func sshTargets(hosts []*host) string {
	return strings.Join(lists.Map(hosts, func(h *host) string { return " --ssh " + h.Name + "=" + h.Name }), "")
}

// typeSteps runs the printed commands verbatim on the hosts that are present, and returns what each host has printed.
func (tr *trial) typeSteps(a analyze.Answer, present []*host) map[string]string {
	outputs := map[string]string{}
	for i, c := range slices.Concat(a.Now, a.Then) {
		if c.Node == "" {
			out, status := tr.shell(c.Run)
			require.Contains(tr, []int{0, 1}, status, out)
			continue
		}
		hosts := lists.Where(present, func(h *host) bool { return c.On(h.Name) })
		together := max(len(hosts), 1)
		if i >= len(a.Now) && tr.family.startsInTurn() || strings.Contains(c.Why, "one node after another") {
			together = 1
		}
		for group := range slices.Chunk(hosts, together) {
			tr.story = append(tr.story, fmt.Sprintf("%s %v# %s", time.Now().Format(time.TimeOnly), names(group), c.Run))
			printed := make([]string, len(group))
			require.NoError(tr, testhost.Each(group, func(h *host) (err error) {
				printed[slices.Index(group, h)], err = tr.typeCommand(h, c)
				return err
			}), "a printed step has failed")
			for j, h := range group {
				outputs[h.Name] += printed[j] + "\n"
			}
			tr.story = append(tr.story, lists.Where(printed, func(out string) bool { return out != "" })...)
		}
	}
	return outputs
}

// typeCommand runs one command. An operator repeats a check that fails while the server is still starting.
func (tr *trial) typeCommand(h *host, c analyze.Command) (out string, err error) {
	ctx, cancel := context.WithTimeout(tr.ctx, serviceTimeout)
	defer cancel()
	if !c.Check {
		return h.Output(ctx, c.Run)
	}
	err = testhost.Retry(ctx, serviceTimeout, func(ctx context.Context) (err error) {
		out, err = h.Output(ctx, c.Run)
		return err
	})
	return out, err
}
