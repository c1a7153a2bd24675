package recovery

import (
	"cmp"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/statetable"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// StopServing returns the stop of a server that may commit until then. The plan must not depend on its analyzed files,
// or its first edit must test that the log has not grown.
func (h *Host) StopServing(why string) Action {
	return Action{Op: Stop, Host: h, InTurn: true, Why: why}.WithTraits(step.StopsServing)
}

// StopsServing reports whether commands are meant for a cluster that is up.
func StopsServing(commands []analyze.Command) bool {
	return slices.ContainsFunc(commands, func(c analyze.Command) bool { return c.Work != nil && c.Spec.Traits.Has(step.StopsServing) })
}

// checksums runs CHECKSUM TABLE on all tables of applications. CHAR(96) is the backtick.
const checksums = `SET sql_mode = "", group_concat_max_len = 16777216, @q = CHAR(96); ` +
	`SELECT CONCAT("CHECKSUM TABLE ", GROUP_CONCAT(@q, REPLACE(table_schema, @q, REPEAT(@q, 2)), @q, ".", ` +
	`@q, REPLACE(table_name, @q, REPEAT(@q, 2)), @q ORDER BY table_schema, table_name)) INTO @s FROM information_schema.tables ` +
	`WHERE table_type RLIKE "BASE|VERSIONED" AND table_schema NOT IN ("mysql", "sys", "performance_schema"); PREPARE s FROM @s; EXECUTE s`

// CompareRows returns the check whose output a person compares between the members of a Galera cluster.
func (h *Host) CompareRows(why string) Action {
	return Action{Op: Query, Host: h, Text: checksums, Decides: true, IsHarmless: true, Does: "compare the rows", Why: why}.WithTraits(step.ComparesRows)
}

// A stopping Incus or LXD overwrites db.bin and its WAL with the database that it has in memory, whatever that is worth
// (lxc/incus internal/server/cluster/gateway.go Shutdown, Sync). The old file can be the last good copy. No analysis rules
// that out, because any client can start the daemon through its socket afterwards. So the copy is part of every stop.

// SavedDumpPrefix begins the name of a copy of db.bin in the raft directory. A checksum in decimal digits follows.
const SavedDumpPrefix = "db.bin.before-stop-"

const copyDumpFirst = "First copy the database directory: a stop overwrites db.bin"

// StopAdvice continues a sentence that advises a stop or restart of these nodes, if that needs a precaution.
func StopAdvice(nodes ...*analyze.Node) string {
	writesDump := func(n *analyze.Node) bool { return Programs(n.Product).writesDump }
	return prose.If(slices.ContainsFunc(nodes, writesDump), ". "+copyDumpFirst)
}

func (h *Host) overwritesDump(op Op) bool {
	return (op == Stop || op == Disable || op == Restart) && h.Program().writesDump
}

// savesDump reports whether the command of an operation begins with the copy.
func (h *Host) savesDump(op Op) bool { return h.overwritesDump(op) && h.seesFiles() }

// dumpWarning explains the copy, or asks for it where the shell cannot reach the file.
func (h *Host) dumpWarning(op Op) string {
	if h.savesDump(op) {
		return "A stop overwrites db.bin, so this copies it first"
	}
	return prose.If(h.overwritesDump(op), copyDumpFirst)
}

// saveDump copies db.bin and its WAL, unless the daemon is known to be down. The name depends on the content, so a
// repetition replaces no other state and needs no more space. The copy gets that name only when it is complete.
func (h *Host) saveDump() shell.Code {
	return h.saveDumpIn(Quote(h.dumpDirectory()), Quote(path.Dir(h.dumpDirectory())))
}

func (h *Host) dumpDirectory() string {
	return path.Clean(cmp.Or(h.Live, path.Join(h.Data, "database/global")))
}

// saveDumpIn takes words of the shell.
func (h *Host) saveDumpIn(dir, parent string) shell.Code {
	// Without access to the parent, a missing directory proves nothing.
	isMissing := shell.Cmd("[ -x " + parent + " ] && [ ! -e " + dir + "/db.bin ]")
	save := shell.And(
		shell.Cmd("cd "+dir),
		shell.Cmd("c="+SavedDumpPrefix+"$(cat db.bin db.bin-wal 2>/dev/null | cksum | tr -cd 0-9)"),
		shell.Cmd(`[ "$c" != `+SavedDumpPrefix+" ]"), // without a checksum, any earlier copy would pass for this one
		shell.Cmd(`if [ -e "$c" ]; then exit; elif [ -e db.bin-wal ]; then cp -p db.bin-wal "$c-wal"; fi`),
		shell.Cmd(`cp -p db.bin "$c.part" && sync "$c"?* && mv "$c.part" "$c" && sync .`))
	return shell.Or(h.Environment().Stopped(h).Test(), shell.Group(isMissing), shell.Compact(save))
}

// AfterSavingDump lets a stop depend on the copy. A lost host that returns is stopped even without it, or it could split the cluster.
func (h *Host) AfterSavingDump(a Action, stop shell.Code) shell.Code {
	if a.Op == Disable && a.Later {
		return shell.Seq(h.saveDump(), stop)
	}
	refuse := shell.SayWords("! echo", "'STOP: db.bin was not copied. Check the path, the free space, and that you are root'")
	f := shell.Func{Name: "copy_db_bin", Body: func(dir ...string) shell.Code { return shell.Or(h.saveDumpIn(dir[0], `"${1%/*}"`), refuse) }}
	return shell.And(shell.Or(h.saveDump(), refuse).CalledAs(f, Quote(h.dumpDirectory())), stop)
}

// StopStuck returns the stop of a server whose start has failed or hangs, and whose unit is still busy with it.
func StopStuck(h *Host) Action {
	return Action{Op: Stop, Host: h, Force: true, Why: "do this on no other node. A start that is stuck may ignore the stop, and is then killed"}
}

// UnlessJoining makes the stop of a Galera unit fail if the server has joined, or receives a transfer, since it was observed.
// The unit becomes active once the server has joined (MariaDB support-files/mariadb.service.in, Type=notify).
func UnlessJoining(stop Action, seen *analyze.Observation) Action {
	if !stop.Host.HasUnit() {
		return stop
	}

	unit, facts := stop.Host.Service.Unit, cmp.Or(seen.Facts, &nodestate.Facts{})
	tests := map[statetable.State]shell.Code{statetable.Receiving: shell.Cmd(transferTest(facts))}
	if facts.Transfer.IsConnected() { // that of the failed start; only a new start counts
		isStarting := shell.Cmd(Line("! systemctl is-active %s | grep -qxE 'active|inactive|failed|deactivating'", unit))
		tests[statetable.Receiving] = shell.Group(shell.And(isStarting, tests[statetable.Receiving]))
	}
	if facts.Manager == nil || facts.Manager.State != nodestate.Active {
		tests[statetable.Serving] = shell.Cmd(Line("! systemctl is-active %s | grep -qxE 'inactive|failed|(de)?activating'", unit))
	}

	stop.Code = shell.Code{}
	for _, state := range statetable.States() {
		if test, isKnown := tests[state]; isKnown && statetable.StopRunning.Forbids(state) {
			stop.Code = shell.Or(test, stop.Code)
		}
	}
	return stop
}

// NewTransferTest returns a line that succeeds while a Galera host receives a transfer that the analysis did not see, "" if no line can tell.
// It also succeeds if ss does not answer.
func (r Role) NewTransferTest() string {
	facts := cmp.Or(r.Observed.Facts, &nodestate.Facts{})
	if r.System != "galera" || facts.Transfer.IsConnected() {
		return ""
	}
	return transferTest(facts)
}

func transferTest(facts *nodestate.Facts) string {
	ports := "sport = :4444"
	if awaitsSST := facts.Transfer != nil; !awaitsSST { // the donor connects for the IST even if the SST is stuck
		ports += " or sport = :4568"
	}

	// Only the heading may remain. A connection that no process has accepted has no pid.
	return "! ss -tnp " + ports + " | grep -E '^St|ESTAB.*pid=' | tail -1 | grep -q ^St"
}

// stopLine completes the command that stops a unit.
func (s Service) stopLine(a Instruction, stop string) shell.Code {
	line := shell.And(shell.Cmd(stop), shell.Cmd(s.StopBootstrap))
	if a.Force {
		line = s.forcedStop(stop)
	}
	if a.Code.IsEmpty() {
		return line
	}
	return UnlessRefused(line, Refusal{when: a.Code, message: "STOP: it has joined or receives data, or a test failed; analyze again"})
}

// forcedStop kills a server that does not react to a stop. The instances of Incus and LXD must survive that.
func (s Service) forcedStop(stop string) shell.Code {
	kill := shell.Cmd("systemctl kill " + prose.If(s.Waits, "--kill-who=main ") + "-s KILL " + s.Unit)
	return shell.Or(shell.Cmd("timeout 20 "+stop), shell.Group(shell.Seq(kill, shell.Cmd(stop))))
}
