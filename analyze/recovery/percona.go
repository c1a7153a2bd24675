package recovery

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// perconaOperator is percona/percona-xtradb-cluster-operator. Its pods start one after
// the other, and each that finds no Primary Component waits for a signal, but only if it
// has a gvwstate.dat or a grastate.dat (build/pxc-entrypoint.sh). Pod 0 starts alone, so
// its cluster address is empty (build/pxc-configure-pxc.sh): without these files, or with
// safe_to_bootstrap: 1, it bootstraps at once, whatever autoRecovery says.
type perconaOperator struct{}

func (perconaOperator) title() string          { return "Percona's operator" }
func (perconaOperator) container() string      { return "pxc" }
func (perconaOperator) recoversPosition() bool { return true }

func (perconaOperator) resource(h *Host) string { return strings.TrimSuffix(h.claim().set, "-pxc") }

// autoRecoveryNote is the annotation that records that pause switched autoRecovery off.
const autoRecoveryNote = "lastwrite-restores-auto-recovery"

// field is a word of a shell with the value of a field of the cluster's resource.
func (o perconaOperator) field(h *Host, name string) shell.Code {
	return shell.Cmd(h.kubectl()+Line(" get pxc %s", o.resource(h)), Line("-o jsonpath=%s", "{."+name+"}")).Between(`"$(`, `)"`)
}

// Pause also switches autoRecovery off. It would signal the pod with the highest seqno as
// soon as all wait, whatever their histories are: pkg/controller/pxc/full_crash_recovery.go.
func (o perconaOperator) Pause(h *Host, s *Session) shell.Code {
	s.leaves(o.paused(h).leftover(), o.manualRecovery(h).leftover())

	remember := shell.Or(o.field(h, "spec.pxc.autoRecovery").Between("[ ", " = false ]"),
		shell.Cmd(h.kubectl()+Line(" annotate --overwrite pxc %s %s", o.resource(h), autoRecoveryNote+"=yes")))
	return shell.And(remember, h.patch("pxc", o.resource(h), Object{"pause": true, "pxc": Object{"autoRecovery": false}}), h.scaledToZero())
}

// bootstrap signals the pod once it waits. Pod 0 may have bootstrapped without a signal:
// its entrypoint has become the server then.
func (o perconaOperator) bootstrap(h *Host, s *Session) []command {
	signal := "test -e /tmp/recovery-case && kill -s USR1 1"
	if h.Ordinal() == 0 {
		signal = "grep -qx mysqld /proc/1/comm || { " + signal + "; }"
	}
	out := only(Patiently(shell.Cmd(h.inServer("exec")+" --", Line("sh -c %s", signal)), h.inServer("logs")))
	if _, paused := s.running[h.claim().set]; paused {
		s.removes(o.paused(h).leftover())
		return append(only(o.paused(h).remedy), out...)
	}
	return out
}

func (o perconaOperator) settle(h *Host, s *Session) []command {
	s.removes(o.manualRecovery(h).leftover())
	return only(o.manualRecovery(h).remedy)
}

// manualRecovery has a remedy that switches autoRecovery on again, if it was on.
func (o perconaOperator) manualRecovery(h *Host) operatorSetting {
	const field = "metadata.annotations." + autoRecoveryNote
	patch := Object{"metadata": Object{"annotations": Object{autoRecoveryNote: nil}}, "spec": Object{"pxc": Object{"autoRecovery": true}}}
	return operatorSetting{
		resource: o.resource(h), field: field, risk: "autoRecovery is off", advice: "Switch it on once all pods serve",
		remedy: shell.Or(o.field(h, field).Between("[ -z ", " ]"), shell.Via(h.kubectl()+Line(" patch pxc %s --type=merge -p", o.resource(h)), patch.word())),
	}
}

func (o perconaOperator) paused(h *Host) operatorSetting {
	return operatorSetting{
		resource: o.resource(h), field: "spec.pause",
		risk: "The operator starts no pod", advice: "If no script is to finish the recovery, let it start them",
		remedy: h.patch("pxc", o.resource(h), Object{"pause": false}),
	}
}

func (perconaOperator) statement(h *Host, option, text string) shell.Code {
	return h.statement(option, text)
}

// holdFile keeps the entrypoint of a pod from starting the server. The pod counts as ready,
// so the next one starts (build/readiness-check.sh). Without the file the container restarts.
const holdFile = "sleep-forever"

// maxHeldPods bounds the pods that are held: an ordinal comes from the name of an input.
const maxHeldPods = 16

// Hold returns the actions that keep other pods from starting before h has bootstrapped,
// and those that release them afterwards. There are none unless pods start in a fixed order
// that lets an earlier one bootstrap, or block the later ones.
//
// prepared are the hosts whose grastate.dat will forbid a bootstrap, others the remaining
// hosts of the plan. Pods in neither list are held too: their volume may be empty.
func (h *Host) Hold(prepared, others []*Host) (hold, release []Action) {
	if _, ordered := h.operator().(perconaOperator); !ordered {
		return nil, nil
	}
	for n := range min(h.Ordinal(), maxHeldPods) {
		c := h.claim().numbered(n)
		isPod := func(o *Host) bool { return o.Kind == h.Kind && o.claim().pod == c.pod }
		if slices.ContainsFunc(prepared, isPod) {
			continue
		}
		held := *h
		held.Node, held.Object = c.volume(), c.qualified()
		why := "this pod starts first, and its volume was not analyzed: without this file it could bootstrap an empty or older cluster. If its claim was deleted, create it first"
		if i := slices.IndexFunc(others, isPod); i >= 0 {
			held, why = *others[i], "this pod starts first. Without this file it could bootstrap from its own data and overwrite the others"
		}

		file := step.Leftover{Setting: holdFile, Owner: c.pod, Remedy: held.inServer("exec") + " -- rm -f /var/lib/mysql/" + holdFile}
		write := Action{Op: Write, Host: &held, Path: path.Join(held.Data, holdFile), Why: why}
		write.Stated = step.Step{Leaves: []step.Leftover{file}}

		remove := Action{
			Host: &held, Later: true, Why: "release the pod. It restarts and joins the cluster",
			Text: file.Remedy,
		}.RunWith(step.Starts)
		remove.Stated.Removes = []step.Leftover{file}
		hold, release = append(hold, write), append(release, remove)
	}
	return hold, release
}

// UseInitScript adapts the commands to Percona XtraDB Cluster 5.x, whose packages for Debian
// and Ubuntu have an init script and no unit mysql@.service (percona/percona-xtradb-cluster
// build-ps/ubuntu/percona-xtradb-cluster-server-5.7.install and .mysql.init). A server that
// the script has bootstrapped runs outside of any unit. If the distribution is not certain,
// the commands work with the unit of the RPMs too.
func (s *Service) UseInitScript(certain bool) {
	const script = "/etc/init.d/mysql"
	s.Sockets, s.Bootstrap, s.StopBootstrap = "", script+" bootstrap-pxc", script+" bootstrap-stop"
	if !certain {
		either := func(with, without string) string {
			return "if [ -x " + script + " ]; then " + with + "; else " + without + "; fi"
		}
		s.Bootstrap, s.StopBootstrap = either(s.Bootstrap, "systemctl start mysql@bootstrap.service"), either(s.StopBootstrap, "systemctl stop mysql@bootstrap.service")
	}
	s.Settle = s.StopBootstrap + " && systemctl start mysql"
}

// bootstrapUnit runs the server of the Percona node that has formed the cluster, in the place of mysql.service.
const bootstrapUnit = "mysql@bootstrap"

// afterBootRefusal makes a start wait until the unit's own check passes, if it has one. The start reports a refusal that remains.
//
// For five minutes after a boot, "mysql-systemd check-grastate" of Percona XtraDB Cluster fails for a node without a saved seqno
// (PXC-2985; its function check_grastate_dat is quoted in https://forums.percona.com/t/40217).
// No evidence rules that out: a host can boot after it was read, and the steps can remove the seqno.
func (h *Host) afterBootRefusal(op Op, lines []command) []command {
	if h.Product != "percona-xtradb-cluster" || op != Start && op != Bootstrap {
		return lines
	}

	unit := prose.Either(op == Bootstrap, bootstrapUnit, h.Service.Unit)
	wait := shell.Loop(shell.Cmd("for i in $(seq 20)"), shell.Seq(
		shell.Cmd("systemctl cat "+unit+" 2>&1 | grep -q '^Exec.*check-grastate' || break"),
		shell.Cmd("mysql-systemd check-grastate && break"),
		shell.Say("echo", "Waiting until the host has been up for five minutes."),
		shell.Cmd("sleep 15")))
	start := AllOf(lines)
	if op == Bootstrap {
		start = UnlessRefused(start, h.RequireBootstrapArguments()...)
	}
	return only(shell.And(wait, start))
}

// RequireBootstrapArguments lets Percona's bootstrap run only on the files of the ordinary unit. mysql@bootstrap gets no drop-in of
// mysql.service: it has a command of its own, with EXTRA_ARGS (percona/percona-xtradb-cluster build-ps/debian/extra/mysql@.service).
func (h *Host) RequireBootstrapArguments() (refusals []Refusal) {
	if h.unitArguments == nil || !strings.Contains(h.Service.Sockets, bootstrapUnit) {
		return nil
	}

	definition := shell.Cmd("{ systemctl cat " + bootstrapUnit + "; cat /etc/*/mysql.bootstrap; }")
	for _, word := range *h.unitArguments {
		if !serverstart.ParseCommand([]string{word}).RedirectsRecovery() {
			continue
		}

		hasWord := shell.Cmd(Line("grep -qE %s", "^[^#]*"+regexp.QuoteMeta(word)+`/?([^[:alnum:]_./-]|$)`))
		refusals = append(refusals, Refusal{
			when: negated(shell.Pipe(definition, hasWord)),
			message: "STOP: mysql@bootstrap would open other files than mysql.service. Put " + Printable(word) + " first in EXTRA_ARGS. " +
				"That is in mysql.bootstrap, in /etc/default or /etc/sysconfig. Then repeat this step.",
		})
	}
	return refusals
}
