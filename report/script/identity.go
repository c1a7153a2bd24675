package script

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/shell"
	"github.com/lastwrite/lastwrite/internal/statetable"
)

// id names the notes on the hosts. It is the digest of the plan in the notation of version 0.21.0, so that
// a script resumes an earlier one with the same steps. That makes the text in this file a stored format.
func (r *Recovery) id(sites, members []analyze.Site) string {
	var b bytes.Buffer
	r.nodes(&b, members)
	probes(&b, members)
	target(&b, r.Plan, members)
	r.comparedTables(&b, members)
	r.releasedRoles(&b, members)

	b.WriteString("\n# What the script prints when it ends.\n")
	for _, s := range r.closingSettings() {
		if s.value != "" {
			fmt.Fprintf(&b, "%s=%s\n", s.name, recovery.Quote(s.value))
		}
	}

	r.restore(&b, sites)
	r.steps(&b, sites, stepNotation{})
	return fmt.Sprintf("%.12x", sha256.Sum256([]byte(inReleasedWords(b.String())+r.Replan.Source)))
}

// releasedWords has the sentences of steps that were reworded, each with its text in that notation.
var releasedWords = strings.NewReplacer(
	"SC1003,SC2016,SC2209", "SC2016,SC2209",
	"SC1003,SC2016 # conditions and shown commands are quoted text", "SC2016 # conditions are for later",
	"this even after a crash", "this even after a crash, to prevent an automatic restart",
	"If a waiting server hangs, use systemctl kill -s KILL on its unit",
	"If it hangs because the server waits for the cluster, use systemctl kill -s KILL on that unit",
	"This writes to the data files", "This changes the data files as a start does, so back them up first if you have no copy",
	"recover the seqno into ", "let the server recover its seqno into ",
	"Recover the seqno into ", "Let the server recover its seqno into ",
)

var positionCheck = regexp.MustCompile(`Continue only if (wsrep_last_committed is \d+ or more)`)

// releasedGuards has the guards of Galera's hosts that now need a positive answer, each with its code in that notation.
var releasedGuards = []struct {
	statement *regexp.Regexp
	test      string
}{
	{guardStatement(`\{ \[ ! -e \S+ \] \|\|\s+grep -cE (.*) \| grep -qx 0; \}`), "! grep -qsE $1"},
	{guardStatement(`\{ \[ ! -s \S+ \] \|\|\s+(head -c \d+ \S+) \|\s+sha256sum \|\s+grep -vE (\S+) .*; \}`), "! $1 | sha256sum | grep -qE $2"},
	{guardStatement(`(systemctl show -p ActiveState \S+) -p LoadState \|\s+paste .*failed\)'`), "$1 | grep -qwE 'inactive|failed'"},
}

func guardStatement(test string) *regexp.Regexp {
	return regexp.MustCompile(test + ` \|\|\s+(?P<die>die .*)`)
}

// withReleasedGuards also restores the line break before die, which depends on the length of the test.
func withReleasedGuards(steps string) string {
	for _, g := range releasedGuards {
		steps = g.statement.ReplaceAllStringFunc(steps, func(statement string) string {
			part := func(template string) shell.Code { return shell.Cmd(g.statement.ReplaceAllString(statement, template)) }
			return shell.Hang(shell.OrFilled(part(g.test), part("$die")).Block())
		})
	}
	return steps
}

func inReleasedWords(steps string) string {
	return positionCheck.ReplaceAllString(releasedWords.Replace(withReleasedGuards(steps)), "Check that $1. If it is lower, do not continue")
}

func (r *Recovery) releasedRoles(b *bytes.Buffer, members []analyze.Site) {
	roles := r.roles()
	list := func(name, comment string, has func(recovery.Role) bool) {
		numbers := numbersWhere(members, func(s analyze.Site) bool { return has(roles[s.Node]) })
		if numbers != "" || name == "bystanders" {
			fmt.Fprintf(b, "%s='%s'%s\n", name, numbers, comment)
		}
	}
	isAt := func(stage statetable.Stage) func(recovery.Role) bool {
		return func(o recovery.Role) bool { return o.FirstStage() == stage }
	}

	b.WriteString("\n# The plan assumes that each node keeps its analyzed files and does not serve until a step\n" +
		"# starts it, and that it stays up from then on. The exceptions follow all_nodes.\n")
	list("all_nodes", "", func(recovery.Role) bool { return true })
	list("bystanders", " # no step changes them", recovery.Role.IsBystander)
	list("donors", " # they must keep serving", isAt(statetable.Serve))
	list("start_only", " # they may run already", isAt(statetable.Start))
	list("rewritten_by_stop", " # their shutdown may write files", recovery.Role.AllowsShutdown)
	list("rewritten_by_edit", " # a step runs the crash recovery of their server", func(o recovery.Role) bool { return o.IsRecovered })
	list("live_nodes", " # they may serve under the zero UUID, and write, until a step stops them", isAt(statetable.StopServing))
	list("lost_nodes", " # they may never return", isAt(statetable.Lost))

	var needs []string
	for i, s := range members {
		if needed := r.neededBytes(s.Node); needed > 0 {
			needs = append(needs, fmt.Sprintf("%d:%d", i+1, max(needed>>20, 64)))
		}
	}
	if len(needs) > 0 && !inPods(members) {
		fmt.Fprintf(b, "needed_space='%s' # NODE:MIB, for its state transfer\n", strings.Join(needs, " "))
	}
	if r.limitsMembers() {
		fmt.Fprintf(b, "most_members=%d # one more would be a lost host\n", len(members))
	}
}
