package recovery

import (
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/format/serverstart"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
)

// bootstrapUnit runs the server of the Percona node that has formed the cluster, in the place of mysql.service.
const bootstrapUnit = "mysql@bootstrap"

// afterBootRefusal makes a start wait until the unit's own check passes, if it has one. The start reports a refusal that remains.
//
// For five minutes after a boot, "mysql-systemd check-grastate" of Percona XtraDB Cluster fails for a node without a saved seqno
// (PXC-2985; its function check_grastate_dat is quoted in https://forums.percona.com/t/40217).
// No evidence rules that out: a host can boot after it was read, and the steps can remove the seqno.
func (h *Host) afterBootRefusal(op Op, lines []command) []command {
	if h.product != "percona-xtradb-cluster" || op != Start && op != Bootstrap {
		return lines
	}

	unit := prose.Either(op == Bootstrap, bootstrapUnit, h.Service.Unit)
	wait := shell.Loop(shell.Cmd("for i in $(seq 20)"), shell.Seq(
		shell.Cmd("systemctl cat "+unit+" 2>&1 | grep -q '^Exec.*check-grastate' || break"),
		shell.Cmd("mysql-systemd check-grastate && break"),
		shell.Say("echo", "Waiting until the host has been up for five minutes."),
		shell.Cmd("sleep 15")))
	start := allOf(lines)
	if op == Bootstrap {
		start = guarded(start, h.requireBootstrapArguments()...)
	}
	return only(shell.And(wait, start))
}

// requireBootstrapArguments lets Percona's bootstrap run only on the files of the ordinary unit. mysql@bootstrap gets no drop-in of
// mysql.service: it has a command of its own, with EXTRA_ARGS (percona/percona-xtradb-cluster build-ps/debian/extra/mysql@.service).
func (h *Host) requireBootstrapArguments() (refusals []refusal) {
	if h.unitArguments == nil || !strings.Contains(h.Service.Sockets, bootstrapUnit) {
		return nil
	}

	definition := shell.Cmd("{ systemctl cat " + bootstrapUnit + "; cat /etc/*/mysql.bootstrap; }")
	for _, word := range *h.unitArguments {
		if !serverstart.ParseCommand([]string{word}).RedirectsRecovery() {
			continue
		}

		hasWord := shell.Cmd(Line("grep -qE %s", "^[^#]*"+regexp.QuoteMeta(word)+`/?([^[:alnum:]_./-]|$)`))
		refusals = append(refusals, refusal{
			when: negated(shell.Pipe(definition, hasWord)),
			message: "STOP: mysql@bootstrap would open other files than mysql.service. Put " + printable(word) + " first in EXTRA_ARGS. " +
				"That is in mysql.bootstrap, in /etc/default or /etc/sysconfig. Then repeat this step.",
		})
	}
	return refusals
}
